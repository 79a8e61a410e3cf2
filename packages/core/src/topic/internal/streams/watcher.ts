import * as Effect from "effect/Effect"

/** A subscriber waits for something else than the CPU if it takes no batch in this many turns of the event loop. */
const maxIdleTurns = 1024

/**
 * Slows publishers down while a subscriber is behind only because it needs the CPU. A node accepts a batch much faster
 * than a subscriber handles it, so a flood would otherwise fill the buffer of a healthy subscriber.
 *
 * A subscriber that waits for I/O or a timer delays nobody. The watcher counts turns, so it needs no clock.
 */
export class Watcher {
  readonly #holdBack: (effect: Effect.Effect<void>) => void
  #isWatching = false
  /** The value of `takes` at which the subscriber was last found waiting. */
  #waitsAt = -1

  /** @param holdBack runs an effect, and makes publishers wait until it has ended */
  constructor(holdBack: (effect: Effect.Effect<void>) => void) {
    this.#holdBack = holdBack
  }

  /** Call this function when the inbox has got a batch. */
  check(inbox: { readonly isBehind: boolean; readonly takes: number }): void {
    if (this.#isWatching || !inbox.isBehind || inbox.takes === this.#waitsAt) return
    this.#isWatching = true
    this.#holdBack(Effect.gen({ self: this }, function*() {
      for (let idleTurns = 0; inbox.isBehind && idleTurns < maxIdleTurns;) {
        const { takes } = inbox
        yield* Effect.yieldNow
        idleTurns = inbox.takes === takes ? idleTurns + 1 : 0
      }
      if (inbox.isBehind) this.#waitsAt = inbox.takes
      this.#isWatching = false
    }))
  }
}
