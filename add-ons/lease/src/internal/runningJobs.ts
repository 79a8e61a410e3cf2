/**
 * Keeps a lease until its job has really ended, and limits how long a shutdown waits for that.
 *
 * A job does not always stop when it is told to. A promise can ignore its signal, and an effect can have a slow
 * finalizer. So each call of `withLease` gets a detached fiber, the **keeper**, which takes the lease, runs the job,
 * and releases the lease. The caller only waits for its keeper. If the caller is interrupted, or the lease service
 * closes:
 *
 * 1. The node aborts the job's signal, and interrupts the keeper.
 * 2. The node waits for the job to end, and extends the lease meanwhile. The keeper then releases the lease.
 * 3. If the job still runs after `leaveTimeout`, it is **overdue**. The node logs an error and stops waiting. The
 *    keeper still has the lease, until the job ends or the lease service closes. If the service closes first, nobody
 *    releases the lease, so the lease expires.
 *
 * The time limit applies to every interruption of a caller, because the node cannot tell whether the interruption is
 * the beginning of a shutdown. For example, `ManagedRuntime.dispose` waits for its interrupted fibers before it closes
 * any layer.
 */
import { makeTimeBudget } from "@effect-gossip/core/AddOn"
import { Lifecycle } from "@effect-gossip/core/Lifecycle"
import { LocalNode } from "@effect-gossip/core/LocalNode"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"

/** The state of one call of `withLease`. */
export class JobCall {
  readonly name: string
  /**
   * This latch is closed while the job runs. The latch is open while the keeper waits for the lease, or releases it.
   */
  readonly idle = Latch.makeUnsafe(true)
  /** Opens when the signal aborts. */
  readonly aborted = Latch.makeUnsafe()
  isOverdue = false
  readonly #controller = new AbortController()
  readonly signal: AbortSignal = this.#controller.signal

  constructor(name: string) {
    this.name = name
  }

  isRunning(): boolean {
    return !this.idle.isOpen()
  }

  /** Aborts the signal. Only the first reason counts. */
  abort(reason: string): Effect.Effect<void> {
    return Effect.sync(() => {
      const error = new Error(`the job ${this.name} must stop: ${reason}`)
      // By convention, code recognizes an aborted operation by this name.
      error.name = "AbortError"
      this.#controller.abort(error)
      this.aborted.openUnsafe()
    })
  }

  /** Marks the job as running until the effect has ended, including its finalizers. */
  track<A, E, R>(job: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    return Effect.acquireUseRelease(this.idle.close, () => job, () => this.idle.open)
  }
}

const describeOverdue = (name: string, leaveTimeout: number): string =>
  `the job ${name} has not stopped within \`leaveTimeout\` (${leaveTimeout / 1000} s), so this node no longer waits `
  + "for it, and does not release its lease. At a shutdown, the lease expires, and another node may start the job "
  + "while it still runs here. Make the job stop when its signal aborts, or raise `leaveTimeout`"

export const make = Effect.gen(function*() {
  const node = yield* LocalNode
  const { leaveTimeout } = yield* Lifecycle
  // All jobs together get `leaveTimeout`, because the layers of an application stop their jobs one after another. A
  // leaving node also hands its data to other nodes, and has a separate time budget for that. Otherwise one job that
  // hangs would leave no time for the handoff, and data could be lost.
  const inBudget = makeTimeBudget(yield* Clock.Clock, leaveTimeout)
  const keepers = new Map<JobCall, Fiber.Fiber<unknown, unknown>>()

  const stop = Effect.fnUntraced(function*(call: JobCall, reason: string) {
    const keeper = keepers.get(call)
    if (keeper === undefined || call.isOverdue) return
    yield* call.abort(reason)
    keeper.interruptUnsafe()
    if (call.isRunning()) yield* inBudget(call.idle.await)
    if (!call.isRunning()) {
      // Wait for the release of the lease, which has its own time limit.
      yield* Fiber.await(keeper)
    } else if (!call.isOverdue) {
      // The caller and `stopAll` can both wait for the same job. Only the first of them logs the error.
      call.isOverdue = true
      yield* Effect.annotateLogs(Effect.logError(describeOverdue(call.name, leaveTimeout)), { node: node.id })
    }
  })

  return {
    /** Runs `keep` as the keeper of a call, and returns its result. An interruption stops the job. */
    run: <A, E, R>(call: JobCall, keep: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> => {
      const start = Effect.map(Effect.forkDetach(keep), (keeper) => {
        keepers.set(call, keeper)
        keeper.addObserver(() => keepers.delete(call))
        return keeper
      })
      return Effect.acquireUseRelease(
        start,
        Fiber.join,
        (keeper) =>
          keeper.pollUnsafe() === undefined
            ? stop(call, "its caller was interrupted, for example by a shutdown")
            : Effect.void
      )
    },

    /** Stops all jobs. Returns the names of those that still run, because they are overdue. */
    stopAll: Effect.gen(function*() {
      yield* Effect.forEach([...keepers.keys()], (call) => stop(call, "the node shuts down"), {
        concurrency: "unbounded"
      })
      return [...keepers.keys()].filter((call) => call.isRunning()).map(({ name }) => name)
    })
  }
})
