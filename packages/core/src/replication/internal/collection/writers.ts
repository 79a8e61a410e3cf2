/**
 * The replicas that have written the entries of a map. All entries of a replica share one id, because an id for each
 * entry would double the memory.
 *
 * The version vector cannot provide the ids. It lacks a writer during a first sync, while a store is loaded, and after
 * the floor has replaced its row.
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

  /** Forgets a replica with its last entry. */
  remove({ key }: ReplicaId): void {
    if (--this.#rows.get(key)!.entries === 0) this.#rows.delete(key)
  }
}
