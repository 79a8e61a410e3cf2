/**
 * Orders the entries of a map by the time at which they expire, so that one timer of the node serves all of them.
 * `lifetime.ts` computes these times.
 */
import { type TimerHandle, Timers } from "../../../internal/time/timers.ts"
import type { Lifetime } from "./lifetime.ts"

/** An entry that may expire. */
export interface Expiring {
  readonly lifetime: Lifetime | undefined
  readonly isTombstone: boolean
}

export class ExpiryQueue<A extends Expiring> {
  readonly #timers = new Timers<A>()
  readonly #timerOf = new Map<A, TimerHandle>()

  /** The time at which the next entry expires, or `Infinity`. */
  get next(): number {
    return this.#timers.next
  }

  /** Call this method after each write to an entry. A permanent entry and a tombstone leave the queue. */
  update(entry: A): void {
    const { lifetime } = entry
    if (lifetime === undefined || entry.isTombstone) return this.remove(entry)
    this.#timerOf.get(entry)?.cancel()
    this.#timerOf.set(entry, this.#timers.set(lifetime.expiresAt, entry))
  }

  remove(entry: A): void {
    this.#timerOf.get(entry)?.cancel()
    this.#timerOf.delete(entry)
  }

  /** Removes and returns an entry that has expired. */
  take(now: number): A | undefined {
    const entry = this.#timers.take(now)
    if (entry !== undefined) this.#timerOf.delete(entry)
    return entry
  }
}
