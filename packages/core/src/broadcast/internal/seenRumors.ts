import { DuplicateFilter } from "../../internal/collections/duplicateFilter.ts"

/**
 * Upper bound for the time that a rumor spends in transit, in milliseconds. A rumor's reported age excludes transit
 * time, so it can be too low by this much.
 */
const maxTransit = 2000

/**
 * Recognizes rumors that have arrived before, by their ids.
 *
 * The filter normally remembers an id for at least the `dedupWindow`. It stores the ids in two _generations_. When the
 * newer one is full, or older than that window, the filter forgets the older one and starts a new one. So in a flood,
 * it forgets ids before the window has passed.
 *
 * A rumor whose id may have been forgotten could be a duplicate, so the node refuses it (`isTooOld`). For example, the
 * filter forgets the generation of the ids that arrived until 12:00:00. From then on, the node refuses all rumors that
 * were published before that time, even those that it has never seen.
 */
export class SeenRumors {
  readonly #window: number
  #ids: DuplicateFilter
  /** The time at which the newer generation began. */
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
      // Starting a generation forgets the ids that arrived before `#since`. Also refuse the rumors that seem to be up
      // to `maxTransit` newer, because a copy of a forgotten rumor can seem that much younger than it is. In a flood, a
      // generation lasts only a short time (`span`). The margin is then half of that time, because the full margin
      // would make the node refuse new rumors too.
      if (this.#ids.startGeneration()) this.#forgottenUntil = this.#since + Math.min(maxTransit, span / 2)
      this.#since = now
    }
    this.#ids.add(id)
  }

  /**
   * Moves the times of the filter along with a forward jump of the rumor clock, so that the jump does not count as time
   * that has passed. Otherwise the filter would forget ids early, and the node would deliver their rumors again.
   *
   * `isTooOld` would not prevent that. For example, the clock jumps by 10 minutes, and a peer then sends a copy with an
   * age of 5 s. That copy seems to have been published after the jump, and so later than all forgotten rumors.
   */
  onClockJump(millis: number): void {
    this.#since += millis
    this.#forgottenUntil += millis
  }

  /** Takes over the state of another instance. */
  inherit(other: SeenRumors): void {
    this.#ids = other.#ids
    this.#since = other.#since
    this.#forgottenUntil = other.#forgottenUntil
  }
}
