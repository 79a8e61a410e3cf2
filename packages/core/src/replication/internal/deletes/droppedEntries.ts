/**
 * Entries that were dropped because other members reported them as deleted. The application can restore them for
 * `maxOfflineTime`, or until the key is written again.
 */
import { isAfter, type Time } from "../clock/timestamp.ts"
import type { VersionedValue } from "../collection/encoding.ts"
import type { CollectionLimits } from "../model.ts"

export interface Dropped {
  readonly encodedKey: string
  /** The dropped entry, which always has a value. */
  readonly entry: VersionedValue
  /** The time at which the entry was dropped. */
  readonly at: Time
}

const sizeOf = ({ encodedKey, entry }: Dropped): number => encodedKey.length + entry.value!.length

/**
 * The dropped entries of a collection, with the same limits as the collection. When a limit is reached, new entries
 * replace the oldest ones.
 */
export class DroppedEntries {
  readonly #limits: CollectionLimits
  readonly #entries = new Map<string, Dropped>()
  #bytes = 0

  constructor(limits: CollectionLimits) {
    this.#limits = limits
  }

  get(encodedKey: string): Dropped | undefined {
    return this.#entries.get(encodedKey)
  }

  all(): IterableIterator<Dropped> {
    return this.#entries.values()
  }

  /** Adds an entry. Returns the entries that it has replaced. */
  add(dropped: Dropped): ReadonlyArray<Dropped> {
    this.remove(dropped.encodedKey)
    this.#entries.set(dropped.encodedKey, dropped)
    this.#bytes += sizeOf(dropped)
    const removed: Array<Dropped> = []
    for (const oldest of this.#entries.values()) {
      if (this.#entries.size <= this.#limits.maxKeys && this.#bytes <= this.#limits.maxBytes) break
      this.remove(oldest.encodedKey)
      removed.push(oldest)
    }
    return removed
  }

  remove(encodedKey: string): void {
    const dropped = this.#entries.get(encodedKey)
    if (dropped === undefined) return
    this.#entries.delete(encodedKey)
    this.#bytes -= sizeOf(dropped)
  }

  /** Removes and returns the entries that were dropped before a time, or have expired. */
  expire(cutoff: Time, now: number): ReadonlyArray<Dropped> {
    const expired: Array<Dropped> = []
    for (const dropped of this.#entries.values()) {
      if (!isAfter(cutoff, dropped.at) && (dropped.entry.lifetime?.expiresAt ?? Infinity) > now) continue
      this.remove(dropped.encodedKey)
      expired.push(dropped)
    }
    return expired
  }
}
