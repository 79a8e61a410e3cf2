import type { Environment } from "./environment.ts"

/**
 * Calls a function at the start of each round. Rounds have a fixed interval. The function is called only in rounds that
 * were requested.
 */
export class Rounds {
  readonly #environment: Environment
  readonly #interval: number
  readonly #onRound: () => boolean
  /** A round begins this number of milliseconds after each multiple of the interval. */
  readonly #offset: number
  readonly #first: number
  #index: number
  #isRequested = false
  #hasEnded = false

  /** @param onRound called in each requested round. Returns whether to request the next round as well */
  constructor(environment: Environment, interval: number, onRound: () => boolean) {
    const { context, options } = environment
    this.#environment = environment
    this.#interval = interval
    this.#onRound = onRound
    this.#offset = (options.pacing?.phase ?? context.random.nextDoubleUnsafe()) * interval
    this.#first = this.#indexNow()
    this.#index = this.#first
  }

  /** Number of rounds that have begun, whether or not they were requested. */
  get current(): number {
    return Math.max(this.#index, this.#indexNow()) - this.#first
  }

  #indexNow(): number {
    return Math.floor((this.#environment.clock.now - this.#offset) / this.#interval)
  }

  /** Requests the next round. */
  request(): void {
    if (this.#isRequested || this.#hasEnded) return
    this.#isRequested = true
    const { clock, context } = this.#environment
    const index = Math.max(this.#index, this.#indexNow()) + 1
    context.setTimer(this.#offset + index * this.#interval - clock.now, () => {
      this.#isRequested = false
      // set the index here, because rounding errors can make the timer expire just before the round begins
      this.#index = Math.max(this.#index, index)
      if (!this.#hasEnded && this.#onRound()) this.request()
    })
  }

  /** Stops all further rounds. */
  end(): void {
    this.#hasEnded = true
  }
}
