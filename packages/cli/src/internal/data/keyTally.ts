/** Counts the keys of one map over the batches of an import. A key counts once, even if several lines have it. */
import type { DataRequests } from "@effect-gossip/core/internal"
import { hash } from "node:crypto"

const counters = ["added", "overwritten", "kept"] as const

/** The length of SHA-256 in base64. A longer key is remembered by this digest. */
const digestLength = 44

export class KeyTally {
  readonly counts: Record<typeof counters[number], number> = { added: 0, overwritten: 0, kept: 0 }
  /** The number of further keys that fitted into the map before the first batch. */
  readonly room: number
  /** Has only keys that fit into the map, so `maxKeys` limits its size, however long the file is. */
  readonly #seen = new Set<string>()

  constructor(room: number) {
    this.room = room
  }

  add(outcome: DataRequests.Outcome): void {
    for (const counter of counters) {
      // A node of an older release sends only the counts.
      if (outcome.keys === undefined) this.counts[counter] += outcome[counter]
      for (const key of outcome.keys?.[counter] ?? []) {
        const id = key.length > digestLength ? hash("sha256", key, "base64") : key
        if (this.#seen.has(id)) continue
        this.counts[counter]++
        if (counter !== "added" || this.counts.added <= this.room) this.#seen.add(id)
      }
    }
  }
}
