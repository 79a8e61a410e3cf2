/** A timer of virtual time. The heap is the one that each node uses for its own timers. */
import type { TimerHandle, Timers } from "@effect-gossip/core/internal/testing"
import * as Effect from "effect/Effect"
import * as Effectable from "effect/Effectable"
import type * as Latch from "effect/Latch"

/** It takes an argument, so that a sleep can pass the function `resume` of `Effect.callback` without a closure. */
export type Task = (argument: Effect.Effect<void>) => void

/** The object is also an effect, which cancels the timer. A sleep can therefore return the timer as its finalizer. */
export class Timer extends Effectable.Class<void> {
  readonly task: Task
  isPending = true
  /** The latch by which `TestClock.stateUnsafe` identifies a sleeping fiber. Other timers have none. */
  latch: Latch.Latch | undefined = undefined
  readonly #handle: TimerHandle

  constructor(timers: Timers<Timer>, time: number, task: Task) {
    super()
    this.task = task
    this.#handle = timers.set(time, this)
  }

  asEffect(): Effect.Effect<void> {
    this.cancel()
    return Effect.void
  }

  cancel(): void {
    this.isPending = false
    this.#handle.cancel()
  }
}
