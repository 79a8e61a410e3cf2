/**
 * The event loop of virtual time. It is synchronous and uses no API of the host (the JavaScript runtime).
 *
 * An "instant" is one point in virtual time. In each instant, the loop first runs all ready tasks, then the timers, and
 * then resumes the fibers that wait for the end of the instant. When nothing is left to do, it advances the time to the
 * next timer or waiting fiber.
 *
 * For example, a fiber sleeps for 1 s, and a test calls `TestClock.adjust("5 seconds")`. The test now waits for the end
 * of the instant at 5 s. The loop jumps to 1 s, fires the timer of the sleep, and runs the tasks that result. It then
 * jumps to 5 s, and resumes the test.
 *
 * Time is counted in whole microseconds since the start. A JavaScript number can represent such times exactly for up to
 * 285 years.
 */
import { Timers } from "@effect-gossip/core/internal/testing"
import * as Effect from "effect/Effect"
import type * as Scheduler from "effect/Scheduler"
import { TraceHash } from "../traceHash.ts"
import { RunQueue } from "./runQueue.ts"
import { type Task, Timer } from "./timers.ts"

/**
 * A fiber that waits for the end of an instant. The fiber resumes at the end of the first instant in which `condition`
 * holds, or at `time` at the latest.
 */
export interface Waiter {
  readonly time: number
  readonly condition: (() => boolean) | undefined
  /** Resumes the fiber. `reached` tells whether the condition holds. */
  readonly resume: (reached: boolean) => void
  readonly fail: (defect: unknown) => void
}

/** The reason why the loop ended. */
export type Stopped = "Done" | "Idle" | "Limit"

export class EventLoop implements Scheduler.Scheduler {
  readonly executionMode = "sync"
  now = 0
  #isRunning = false
  tasks = 0
  timersFired = 0
  /**
   * Hash of all timers that have fired. For each timer, the hash includes its time and the number of tasks that ran
   * before it.
   */
  readonly trace = new TraceHash()
  readonly timers = new Timers<Timer>()

  readonly #queue = new RunQueue()
  readonly #waiters: Array<Waiter> = []
  #tasksThisInstant = 0
  #isRunRequested = false
  readonly #maxTasksPerInstant: number
  readonly #onLivelock: () => Error
  readonly #host: Scheduler.SchedulerDispatcher | undefined
  readonly #dispatcher: Scheduler.SchedulerDispatcher = {
    scheduleTask: (task, priority) => {
      this.#queue.push(task, priority)
      if (!this.#isRunning) this.#requestRun()
    },
    flush: () => this.#drain()
  }

  constructor(options: {
    readonly maxTasksPerInstant: number
    readonly onLivelock: (loop: EventLoop) => Error
    /**
     * The scheduler of the host. If work is added while the loop is not running, this scheduler starts the loop.
     * Without this option, the loop runs only when `run` is called.
     */
    readonly host: Scheduler.SchedulerDispatcher | undefined
  }) {
    this.#maxTasksPerInstant = options.maxTasksPerInstant
    this.#onLivelock = () => options.onLivelock(this)
    this.#host = options.host
  }

  // ---------------------------------------------------------------------------
  // Scheduler
  // ---------------------------------------------------------------------------

  shouldYield(fiber: Parameters<Scheduler.Scheduler["shouldYield"]>[0]): boolean {
    return fiber.currentOpCount >= fiber.cache.maxOpsBeforeYield
  }

  makeDispatcher(): Scheduler.SchedulerDispatcher {
    return this.#dispatcher
  }

  // ---------------------------------------------------------------------------
  // timers and waiters
  // ---------------------------------------------------------------------------

  schedule(delay: number, task: Task): Timer {
    const timer = new Timer(this.timers, this.now + delay, task)
    if (delay === 0 && !this.#isRunning) this.#requestRun()
    return timer
  }

  addWaiter(waiter: Waiter): void {
    let index = this.#waiters.length
    while (index > 0 && this.#waiters[index - 1]!.time > waiter.time) index--
    this.#waiters.splice(index, 0, waiter)
    if (!this.#isRunning) this.#requestRun()
  }

  removeWaiter(waiter: Waiter): void {
    const index = this.#waiters.indexOf(waiter)
    if (index >= 0) this.#waiters.splice(index, 1)
  }

  // ---------------------------------------------------------------------------
  // the loop
  // ---------------------------------------------------------------------------

  /**
   * Runs the loop in one of two ways:
   *
   * - With `done`, time advances by itself. The loop ends when `done` returns true (`Done`), when no task and no timer
   *   is left (`Idle`), or when the next timer is later than `limit` (`Limit`).
   * - Without `done`, time advances only as long as there is a `Waiter`, such as a fiber that has called
   *   `TestClock.adjust`.
   *
   * In both cases, an exception in a task ends the loop and fails the waiting fibers.
   */
  run(done?: () => boolean, limit: number = Infinity): Stopped {
    if (this.#isRunning) throw new Error("virtual time is already running")
    this.#isRunning = true
    this.#tasksThisInstant = 0
    try {
      while (true) {
        this.#drain()
        if (done !== undefined && done()) return "Done"
        const nextTimer = this.timers.next
        const isInstantOver = nextTimer > this.now
        if (isInstantOver && this.#waiters.length > 0) {
          const hasResumed = this.#resumeOneWaiter()
          if (hasResumed) continue
        }
        const hasWaiter = this.#waiters.length > 0
        const target = hasWaiter ? Math.min(nextTimer, this.#waiters[0]!.time) : nextTimer
        if (target === Infinity) return "Idle"
        const mayAdvance = done === undefined ? hasWaiter || target <= this.now : target <= limit
        if (!mayAdvance) return "Limit"
        if (target > this.now) {
          this.now = target
          this.#tasksThisInstant = 0
        }
        if (target === nextTimer) this.#fire()
      }
    } catch (defect) {
      const waiters = this.#waiters.splice(0)
      for (const waiter of waiters) waiter.fail(defect)
      if (waiters.length > 0 && done === undefined) return "Idle"
      throw defect
    } finally {
      this.#isRunning = false
    }
  }

  #drain(): void {
    for (let task = this.#queue.shift(); task !== undefined; task = this.#queue.shift()) {
      this.#countTask()
      this.tasks++
      task()
    }
  }

  #fire(): void {
    this.#countTask()
    this.timersFired++
    this.trace.int(this.now | 0)
    this.trace.int(this.tasks)
    const timer = this.timers.take(this.now)!
    timer.isPending = false
    timer.task(Effect.void)
  }

  /**
   * Resumes one fiber that waits for the end of this instant. The loop then runs all tasks before it resumes the next
   * fiber, because a task may affect the condition that this next fiber waits for. Returns false if no fiber is due.
   */
  #resumeOneWaiter(): boolean {
    for (const waiter of this.#waiters) {
      let reached = false
      try {
        reached = waiter.condition !== undefined && waiter.condition()
      } catch (defect) {
        this.removeWaiter(waiter)
        waiter.fail(defect)
        return true
      }
      if (!reached && waiter.time > this.now) continue
      this.#countTask()
      this.removeWaiter(waiter)
      waiter.resume(reached)
      return true
    }
    return false
  }

  /** Throws if tasks keep creating further tasks, so that the instant would never end. */
  #countTask(): void {
    this.#tasksThisInstant++
    if (this.#tasksThisInstant > this.#maxTasksPerInstant) throw this.#onLivelock()
  }

  /** Asks the host's scheduler, if there is one, to run the loop. At most one such request is pending. */
  #requestRun(): void {
    if (this.#host === undefined || this.#isRunRequested) return
    this.#isRunRequested = true
    this.#host.scheduleTask(() => {
      this.#isRunRequested = false
      if (!this.#isRunning) this.run()
    }, 0)
  }
}
