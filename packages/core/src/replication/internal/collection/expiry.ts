/**
 * Expiry of entries with a time to live.
 *
 * Expiry needs no messages. An entry is always sent with its remaining time to live, which each node counts down on its
 * own clock. An expired entry becomes a tombstone with the same version. Expiry does not change the hash that
 * reconciliation compares, so replicas count as equal even if one expires the entry slightly earlier. An expired entry
 * follows the usual rules for tombstones.
 */
import { Timers } from "../../../internal/timers.ts"

/** The lifetime of a write. Times are in milliseconds. */
export interface Lifetime {
  readonly timeToLive: number
  /** The time at which the write expires, on this node's monotonic clock. */
  readonly expiresAt: number
  /**
   * The time by which the write has certainly expired on all nodes. Default: `expiresAt`. After a restart, this time is
   * later than `expiresAt`, because the remaining lifetime was derived from the wall clock, which may be wrong.
   */
  readonly settledAt?: number | undefined
  /**
   * Whether the write has replaced an entry that had no time to live. Members that were absent may still have the
   * replaced entry.
   */
  readonly shadowsPermanent?: boolean | undefined
}

/** An entry that may expire. */
export interface Expiring {
  readonly lifetime: Lifetime | undefined
  readonly isGone: boolean
  readonly isTombstone: boolean
}

/** Number of outdated timers that may accumulate before they are cleaned up. */
const spareTimers = 1024

export class Expiry<A extends Expiring> {
  readonly #timers = new Timers<A>()
  /** The earliest timer of each entry. */
  readonly #earliest = new Map<A, number>()

  /** The time at which the next entry may expire. */
  get next(): number {
    return this.#timers.next
  }

  /**
   * Adds an entry. Sets no new timer if the entry already has an earlier one, so that frequent writes to a key do not
   * pile up timers.
   */
  add(entry: A): void {
    const { lifetime } = entry
    if (lifetime === undefined || entry.isTombstone) return
    if ((this.#earliest.get(entry) ?? Infinity) <= lifetime.expiresAt) return
    this.#earliest.set(entry, lifetime.expiresAt)
    this.#timers.set(lifetime.expiresAt, entry)
  }

  /** Removes outdated timers if there are many of them. */
  trim(entries: { readonly size: number; readonly values: () => Iterable<A> }): void {
    if (this.#timers.size <= 2 * entries.size + spareTimers) return
    this.#timers.clear()
    this.#earliest.clear()
    for (const entry of entries.values()) this.add(entry)
  }

  /** Removes and returns an entry that has expired. */
  take(now: number): A | undefined {
    for (let entry = this.#timers.take(now); entry !== undefined; entry = this.#timers.take(now)) {
      this.#earliest.delete(entry)
      if (entry.isGone || entry.lifetime === undefined || entry.isTombstone) continue
      if (entry.lifetime.expiresAt <= now) return entry
      // The entry was written again and now expires later, so set a new timer.
      this.add(entry)
    }
    return undefined
  }
}
