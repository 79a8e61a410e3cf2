/**
 * The deletes that a node remembers after it has removed their tombstones. With them, the node can still reject an
 * earlier write to a deleted key. Unlike tombstones, they do not count towards the limits of the map, and peers do not
 * compare them. A durable collection stores them.
 */
import { RecentMap } from "../../../internal/collections/recentMap.ts"
import { compareTimes } from "../../../internal/time/hybridLogicalClock.ts"
import type { VersionedValue } from "../collection/encoding.ts"
import type { Persistence } from "../store/persistence.ts"
import type { Dot, ReplicaId } from "../versions/versionVector.ts"

/** Maximum number of remembered deletes. At this limit, a new delete replaces the oldest one. */
export const maxRemembered = 65_536

/** A tombstone with its key. */
export interface RememberedDelete extends VersionedValue {
  readonly encodedKey: string
}

const deleteOf = (encodedKey: string, { counter, millis }: Dot, replica: ReplicaId): RememberedDelete => ({
  encodedKey,
  millis,
  counter,
  replica,
  value: undefined
})

export class RememberedDeletes {
  readonly #persistence: Persistence | undefined
  readonly #deletes = new RecentMap<string, RememberedDelete>(
    maxRemembered,
    ({ encodedKey }) => this.#persistence?.note(encodedKey)
  )
  /**
   * The deletes that were read from the store so far. To save memory, all deletes of one replica share one id object
   * from `#replicas`.
   */
  readonly #restored: Array<RememberedDelete> = []
  readonly #replicas = new Map<string, ReplicaId>()

  constructor(persistence: Persistence | undefined) {
    this.#persistence = persistence
  }

  get(encodedKey: string): RememberedDelete | undefined {
    return this.#deletes.get(encodedKey)
  }

  all(): IterableIterator<RememberedDelete> {
    return this.#deletes.values()
  }

  /** Remembers that all writes to a key are deleted, up to and including `version`. */
  add(encodedKey: string, version: Dot): void {
    this.#deletes.set(encodedKey, deleteOf(encodedKey, version, version.replica))
    this.#persistence?.note(encodedKey)
  }

  /** Adds a delete from the store. It takes effect in {@link RememberedDeletes.finishRestore}. */
  restore(encodedKey: string, version: Dot): void {
    const replica = this.#replicas.get(version.replica.key) ?? version.replica
    this.#replicas.set(replica.key, replica)
    this.#restored.push(deleteOf(encodedKey, version, replica))
  }

  /**
   * Adds the restored deletes, the oldest first, so that the latest ones remain if there are too many. A store returns
   * its records in any order, and a store that was merged with another one can exceed the limit.
   */
  finishRestore(): void {
    for (const restored of this.#restored.splice(0).sort(compareTimes)) this.#deletes.set(restored.encodedKey, restored)
    this.#replicas.clear()
  }
}
