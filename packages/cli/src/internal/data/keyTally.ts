/** Counts the keys and the bytes of one map over the batches of an import. A key counts once, even if several lines have it. */
import type { DataRequests } from "@effect-gossip/core/internal"
import { hash } from "node:crypto"

type LineOutcome = DataRequests.LineOutcome

/** The length of SHA-256 in base64. A longer key is remembered by this digest. */
const digestLength = 44

export class KeyTally {
  readonly counts: Record<LineOutcome["counter"], number> = { added: 0, overwritten: 0, deleted: 0, kept: 0, merged: 0 }
  /** What fitted into the map before the first batch. */
  readonly free: { readonly keys: number; readonly bytes: number }
  /** The most bytes by which the map has grown after a batch. */
  mostGrowth = 0
  #growth = 0
  /** The size of each key's entry. Has only keys that fit into the map, so `maxKeys` limits it, however long the file is. */
  readonly #sizes = new Map<string, number>()

  constructor({ free = { keys: Infinity, bytes: Infinity } }: DataRequests.Outcome) {
    this.free = { keys: Math.max(free.keys, 0), bytes: Math.max(free.bytes, 0) }
  }

  /** Counts a batch, and returns the lines that write. With `ifAbsent`, only the first line of a key does. */
  add(lines: ReadonlyArray<LineOutcome>, ifAbsent: boolean): ReadonlyArray<LineOutcome> {
    const writing: Array<LineOutcome> = []
    for (const line of lines) {
      const { counter, formerSize, key, size } = line
      const id = key.length > digestLength ? hash("sha256", key, "base64") : key
      const earlierSize = this.#sizes.get(id)
      if (earlierSize === undefined) this.counts[counter]++
      else if (ifAbsent && counter !== "merged") continue
      if (counter !== "added" || this.counts.added <= this.free.keys) this.#sizes.set(id, size)
      this.#growth += size - (earlierSize ?? formerSize)
      if (counter !== "kept") writing.push(line)
    }
    this.mostGrowth = Math.max(this.mostGrowth, this.#growth)
    return writing
  }
}
