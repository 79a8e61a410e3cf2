/**
 * Finds out whether a timer that is not running at the moment still computes, or waits for something.
 *
 * Effect **pauses** a fiber after 2,048 steps, so that other work can run, such as the renewal of a lease. From the
 * outside, a pause looks like a wait, but the two need different handling. A timer that waits gives up the mutex of its entity.
 * A timer that is paused must keep the mutex, because a call could otherwise change the state between the timer's read and its update.
 */
import * as Context from "effect/Context"
import type { Fiber } from "effect/Fiber"
import { Scheduler, type SchedulerDispatcher } from "effect/Scheduler"

/** A scheduler that leaves all decisions to the `original` scheduler, and counts the fibers that are paused. */
export class PauseWatcher implements Scheduler {
  readonly original: Scheduler
  readonly executionMode: Scheduler["executionMode"]
  #pausedFibers = 0
  /** Whether a fiber has just been told to yield. The next task is then the one that resumes this fiber. */
  #isPausing = false

  constructor(scheduler: Scheduler) {
    this.original = scheduler instanceof PauseWatcher ? scheduler.original : scheduler
    this.executionMode = scheduler.executionMode
  }

  get hasPausedFibers(): boolean {
    return this.#pausedFibers > 0
  }

  shouldYield(fiber: Fiber<unknown, unknown>): boolean {
    this.#isPausing = this.original.shouldYield(fiber)
    return this.#isPausing
  }

  makeDispatcher(): SchedulerDispatcher {
    const dispatcher = this.original.makeDispatcher()
    return {
      scheduleTask: (task, priority) => dispatcher.scheduleTask(this.#isPausing ? this.#pause(task) : task, priority),
      flush: () => dispatcher.flush()
    }
  }

  /** Counts a fiber as paused until the returned task has resumed it. */
  #pause(resume: () => void): () => void {
    this.#isPausing = false
    this.#pausedFibers++
    return () => {
      this.#pausedFibers--
      resume()
    }
  }
}

/** Restores the original scheduler, for work that inherits the context of a timer, but is not part of that timer. */
export const withoutPauseWatcher = (context: Context.Context<never>): Context.Context<never> => {
  const scheduler = Context.get(context, Scheduler)
  return scheduler instanceof PauseWatcher ? Context.add(context, Scheduler, scheduler.original) : context
}
