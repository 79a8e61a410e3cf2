/** Counts the calls for which a stopping server waits. */
import * as Latch from "effect/Latch"

export class RunningCalls {
  #count = 0
  readonly #idle = Latch.makeUnsafe(true)

  /** Waits until no call runs. */
  readonly awaitIdle = this.#idle.await

  get count(): number {
    return this.#count
  }

  /** Counts one more call. Call the returned function once, when that call has ended. */
  add(): () => void {
    this.#count++
    this.#idle.closeUnsafe()
    return () => {
      this.#count--
      if (this.#count === 0) this.#idle.openUnsafe()
    }
  }
}
