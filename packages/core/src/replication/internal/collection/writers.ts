/**
 * Interns the ids of the replicas that have written the entries of a map. All entries of a replica share one id object,
 * because a separate object for each entry would double the memory.
 *
 * The version vector also has such objects, but it does not contain every writer. A writer can be missing while the
 * node loads entries from a peer or from its store, and after the vector has pruned the writer's row.
 */
import type { ReplicaId } from "../versions/versionVector.ts"

export class Writers {
  /** Each id, with the number of entries that refer to it. */
  readonly #rows = new Map<string, { readonly replica: ReplicaId; entries: number }>()

  get(key: string): ReplicaId | undefined {
    return this.#rows.get(key)?.replica
  }

  /** Counts an entry of a replica. Returns the id that the entry must use. */
  add(replica: ReplicaId): ReplicaId {
    let row = this.#rows.get(replica.key)
    if (row === undefined) this.#rows.set(replica.key, row = { replica, entries: 0 })
    row.entries++
    return row.replica
  }

  /** Subtracts one entry from the count of a replica. Forgets the replica if that was its last entry. */
  remove({ key }: ReplicaId): void {
    if (--this.#rows.get(key)!.entries === 0) this.#rows.delete(key)
  }
}
