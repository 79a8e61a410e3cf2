/** Protects the lease service from a store that hangs or has defects. */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import { fail, type LeaseError, LeaseStoreFailed } from "../../errors.ts"
import type { LeaseStore } from "../../LeaseStore.ts"

/** Maximum number of calls that have not ended, including those that ignore their interruption. */
const maxOpenCalls = 64

/**
 * Returns a store whose calls fail after `timeout` milliseconds, and whose defects become `LeaseStoreFailed`. If
 * `timeout` is a function, it is evaluated for each call.
 */
export const withDeadline = (store: LeaseStore["Service"], timeout: number | (() => number)): LeaseStore["Service"] => {
  let openCalls = 0
  const call = <A>(
    operation: LeaseStoreFailed["operation"],
    run: () => Effect.Effect<A, LeaseError<LeaseStoreFailed>>
  ) => {
    const failed = (cause: unknown) => fail(new LeaseStoreFailed({ operation, cause }))
    const start = Effect.map(Effect.forkDetach(Effect.suspend(run), { startImmediately: true }), (fiber) => {
      openCalls++
      fiber.addObserver(() => openCalls--)
      return fiber
    })
    const awaitAnswer = (fiber: Fiber.Fiber<A, LeaseError<LeaseStoreFailed>>) => {
      const duration = typeof timeout === "number" ? timeout : timeout()
      return Fiber.await(fiber).pipe(
        Effect.timeoutOrElse({ duration, orElse: () => failed(`no answer within ${Math.round(duration)} ms`) }),
        Effect.flatMap((exit) => {
          const isResultOrTypedError = Exit.isSuccess(exit) || Exit.hasFails(exit)
          return isResultOrTypedError ? exit : failed(Cause.squash(exit.cause))
        })
      )
    }
    // Interrupt the call, but do not wait until it has ended. To cancel a query, a driver may need an answer from the
    // server that hangs.
    const abandon = (fiber: Fiber.Fiber<A, LeaseError<LeaseStoreFailed>>) => Effect.sync(() => fiber.interruptUnsafe())
    return Effect.suspend(() =>
      openCalls < maxOpenCalls
        ? Effect.acquireUseRelease(start, awaitAnswer, abandon)
        : failed(`${openCalls} earlier calls to the lease store have not returned yet`)
    )
  }
  return {
    read: (key) => call("read", () => store.read(key)),
    list: call("list", () => store.list),
    compareAndSet: (key, expected, value) => call("compareAndSet", () => store.compareAndSet(key, expected, value)),
    delete: (key, expected) => call("delete", () => store.delete(key, expected))
  }
}
