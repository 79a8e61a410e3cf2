/**
 * Orders the entries of a map by the time at which they expire, so that one timer of the node serves all of them.
 * `lifetime.ts` computes these times.
 */
import { Timers } from "../../../internal/time/timers.ts"
import type { Lifetime } from "./lifetime.ts"

/** An entry that may expire. */
export interface Expiring {
  readonly lifetime: Lifetime | undefined
  readonly isGone: boolean
  readonly isTombstone: boolean
}

/** Number of outdated timers that may accumulate before they are cleaned up. */
const spareTimers = 1024

export class ExpiryQueue<A extends Expiring> {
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
