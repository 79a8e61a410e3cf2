/** Bugs that are planted in the code, to test that the search in `search.ts` finds them. */
import { Session } from "../../../src/replication/internal/antiEntropy/session.ts"
import { CollectionState } from "../../../src/replication/internal/collection/collectionState.ts"
import { StoredEntry } from "../../../src/replication/internal/collection/entries.ts"
import { RememberedDeletes } from "../../../src/replication/internal/deletes/rememberedDeletes.ts"
import { TombstoneCollector } from "../../../src/replication/internal/deletes/tombstoneCollector.ts"
import { AwaitedWrites } from "../../../src/replication/internal/stability/awaitedWrites.ts"
import { ObservedWrites } from "../../../src/replication/internal/versions/observedWrites.ts"
import { all, during, method, type Plant } from "../../planted/plant.ts"

export interface Bug {
  readonly name: string
  readonly plant: Plant
  readonly finds: RegExp
  /** First seed of the search. To save time, this seed is slightly lower than the first seed that finds the bug. */
  readonly from?: number
}

/** A time after all writes. */
const never = { millis: Infinity, counter: 0 }

const returns = /again|is back|no agreement|shows/

export const bugs: ReadonlyArray<Bug> = [
  {
    name: "a node collects a tombstone that other members lack",
    plant: all(
      method(TombstoneCollector.prototype, "cutoff", () => {
        let sweeps = 0
        return () => never.millis + sweeps++
      }),
      method(TombstoneCollector.prototype, "isDeleted", () => () => false)
    ),
    finds: returns
  },
  {
    name: "a node accepts an entry that it has deleted",
    plant: method(TombstoneCollector.prototype, "isDeleted", () => () => false),
    finds: returns
  },
  {
    // This was a real bug: see "Evidence" in `docs/decisions/0002-tombstones-by-age.md`.
    name: "a node forgets a covered delete, although it may never have received the deleted write",
    plant: method(
      TombstoneCollector.prototype,
      "collect",
      (collect) =>
        function(this: TombstoneCollector, occasion, limit) {
          const forgetCovered = method(RememberedDeletes.prototype, "add", (add) => (encodedKey, tombstone) => {
            const isCovered = tombstone instanceof StoredEntry && this.isCovered(tombstone)
            if (!isCovered) add.call(this.remembered, encodedKey, tombstone)
          })
          return during(forgetCovered, () => collect.call(this, occasion, limit))
        }
    ),
    finds: /knew of a later delete/
  },
  {
    name: "a member without a report counts as if it had all writes",
    plant: method(AwaitedWrites.prototype, "acknowledgedUntil", () => () => never),
    finds: /as stable/
  },
  {
    name: "a rumor counts for all earlier writes of its replica",
    plant: method(ObservedWrites.prototype, "record", () =>
      function(this: ObservedWrites, replica, _, to) {
        this.observed.raise(replica, to)
      }),
    finds: /as stable|lost|again|no agreement/
  },
  {
    name: "a node adopts the version vector of a peer although it refused an entry",
    plant: method(CollectionState.prototype, "receiveEntry", (sound) => {
      let entries = 0
      return function(this: CollectionState, bytes, from) {
        return ++entries % 5 === 0 ? { _tag: "Known" } : sound.call(this, bytes, from)
      }
    }),
    finds: /as stable|lost/
  },
  {
    name: "a node adopts the version vector of a peer before it has the entries",
    plant: method(Session.prototype, "chooseMode", (sound) =>
      function(this: Session, theirs) {
        this.collection.adopt(this.peer, theirs.versions, theirs.watermark)
        return sound.call(this, theirs)
      }),
    finds: /as stable|lost|again|no agreement|shows/
  }
]
