import { DuplicateFilter } from "../../internal/duplicateFilter.ts"

/**
 * Upper bound for the time that a rumor spends in transit, in milliseconds. A rumor's reported age excludes transit
 * time, so it can be too low by this much.
 */
const maxTransit = 2000

/**
 * Recognizes rumors that have arrived before.
 *
 * The filter remembers each id for the `dedupWindow`. If too many ids arrive, it forgets the oldest ones earlier. The
 * filter tracks a cutoff time: ids from before the cutoff may have been forgotten. The node refuses rumors published
 * before the cutoff, because they could be duplicates.
 */
export class SeenRumors {
  readonly #window: number
  #ids: DuplicateFilter
  /**
   * The filter holds two generations of ids, and forgets the older one when it starts a new one. This is the time at
   * which the newer generation began.
   */
  #since: number
  /** The filter may have forgotten rumors that were published before this time. */
  #forgottenUntil = -Infinity

  /** @param capacity maximum number of ids */
  constructor(window: number, capacity: number, now: number) {
    this.#window = window
    this.#ids = new DuplicateFilter(Math.max(1, Math.floor(capacity / 2)))
    this.#since = now
  }

  get size(): number {
    return this.#ids.size
  }

  has(id: number): boolean {
    return this.#ids.has(id)
  }

  /** Returns whether a rumor is so old that the filter may have forgotten its id. */
  isTooOld(localPublishTime: number, now: number): boolean {
    return localPublishTime <= this.#forgottenUntil || now - localPublishTime >= this.#window
  }

  add(id: number, now: number): void {
    const span = now - this.#since
    if (this.#ids.isFull || span >= this.#window + maxTransit) {
      // Starting a generation forgets the ids of rumors that were published before `#since`. Set the cutoff a little
      // later than that, because a copy of such a rumor can seem younger: its age does not include the time in transit.
      // When many rumors arrive, this margin is shorter, so that the node still accepts new rumors.
      if (this.#ids.startGeneration()) this.#forgottenUntil = this.#since + Math.min(maxTransit, span / 2)
      this.#since = now
    }
    this.#ids.add(id)
  }

  /** Takes over the state of another instance. */
  inherit(other: SeenRumors): void {
    this.#ids = other.#ids
    this.#since = other.#since
    this.#forgottenUntil = other.#forgottenUntil
  }
}
