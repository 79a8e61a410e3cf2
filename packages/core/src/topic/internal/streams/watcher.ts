import * as Effect from "effect/Effect"

/**
 * If a subscriber takes no batch of messages in this many turns of the event loop, the watcher concludes that it waits
 * for I/O or a timer, and not for the CPU.
 */
const maxIdleTurns = 1024

/**
 * Applies back-pressure: slows the publishers of a topic down while a subscriber is behind only because it needs the
 * CPU. A node accepts a batch of messages much faster than a subscriber handles it, so a flood would otherwise fill the
 * buffer (the _inbox_) of a healthy subscriber.
 *
 * A subscriber that waits for I/O or a timer delays nobody. The watcher counts turns of the event loop, so it needs no
 * clock.
 */
export class Watcher {
  readonly #holdBack: (effect: Effect.Effect<void>) => void
  #isWatching = false
  /**
   * `takes` counts how often the subscriber has read from its inbox. This is its value when the subscriber was last
   * found waiting for I/O or a timer. The watcher ignores the subscriber until it has read again.
   */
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
