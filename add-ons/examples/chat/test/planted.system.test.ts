/** Plants bugs in the library, and checks that the search of the chat finds each of them. */
import { type Fault, type Invariant, Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Array } from "effect"
import { RumorHandoff } from "../../../../packages/core/src/broadcast/internal/handoff.ts"
import { List } from "../../../../packages/core/src/presence/internal/list.ts"
import { OwnEntries } from "../../../../packages/core/src/presence/internal/ownEntries.ts"
import { free } from "../../../../packages/core/src/presence/internal/slot.ts"
import { PresenceTable } from "../../../../packages/core/src/presence/internal/table.ts"
import { SyncGate } from "../../../../packages/core/src/replication/firstSync/syncGate.ts"
import { CollectionHandle } from "../../../../packages/core/src/replication/internal/collection/collectionHandle.ts"
import * as Plant from "../../../../packages/core/test/planted/plant.ts"
import { invariants } from "./invariants.ts"
import { program } from "./program.ts"
import { cluster, faults } from "./search.ts"

interface Bug {
  readonly plant: Plant.Plant
  readonly breaks: Pick<Invariant.Invariant, "name">
  /** Narrows the search, so that the test needs few seeds. */
  readonly bounds?: Fault.Bounds
  /** A seed that is known to show the bug. The search tries it first, which saves time. Default: 0. */
  readonly seed?: number
}

const bugs: Record<string, Bug> = {
  "reads do not wait for the first sync": {
    plant: Plant.method(SyncGate.prototype, "guards", (sound) =>
      function(this: SyncGate, collection) {
        return sound.call(this, { ...collection, waitForSync: false })
      }),
    breaks: invariants.keptSubject
  },
  "a leaving node does not hand its data over": {
    // the node concludes that it has nothing to give
    plant: Plant.all(
      Plant.getter(RumorHandoff.prototype, "isEmpty", () => true),
      Plant.method(CollectionHandle.prototype, "isEmpty", () => () => true)
    ),
    breaks: invariants.keptRooms,
    seed: 3,
    bounds: {
      operations: ["Scale"],
      kinds: ["Partition"],
      minFaults: 2,
      maxFaults: 3,
      within: "22 seconds",
      shortest: "5 seconds",
      longest: "15 seconds"
    }
  },
  "presence keeps users who left during a long partition": {
    plant: Plant.all(
      Plant.method(PresenceTable.prototype, "setOwner", (sound) =>
        function(this: PresenceTable, owner, id) {
          if (id !== undefined) sound.call(this, owner, id)
        }),
      Plant.method(List.prototype, "after", (sound) =>
        function(this: List, version) {
          return sound.call(this, version).filter(({ service }) => service !== free.service)
        })
    ),
    breaks: invariants.presence,
    seed: 4,
    bounds: { operations: [], kinds: ["Partition"] }
  },
  "closing one of two tabs marks the user as offline": {
    plant: Plant.method(OwnEntries.prototype, "track", () =>
      function(this: OwnEntries, key, value) {
        this.set(key, value)
        return () => this.delete(key)
      }),
    breaks: invariants.presence
  }
}

/** A search can need about ten seeds, and each takes several seconds. */
const timeout = 360_000

it.each(Object.entries(bugs))("the search finds that %s", (_, { bounds, breaks, plant, seed = 0 }) => {
  const seeds = new Set([seed, ...Array.range(0, 59)])
  const options = { ...cluster, invariants: cluster.invariants?.filter(({ name }) => name === breaks.name) }
  const search = { ...options, program, faults: { ...faults, ...bounds }, seeds, maxShrinks: 0 }
  const found = Plant.during(plant, () => Simulation.explore(search))
  assert(found._tag === "Failed")
  assert.include(found.problem, breaks.name)
  assert.strictEqual(Simulation.replay(options, found.replay, program)._tag, "Success", "the run fails without the bug")
}, timeout)
