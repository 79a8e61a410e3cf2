/**
 * Keeps an attempt of a timer or a task from calling entities once the library has ended it. The next attempt goes on
 * from the same replies, so a finalizer of this one must not undo them, for example by a refund.
 *
 * An attempt is **abandoned** when a move or its timeout interrupts it, or when the stop of its process ends a call.
 */
import type * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Stream from "effect/Stream"
import { isAnswer } from "./answers.ts"

interface Attempt {
  isAbandoned: boolean
}

const CurrentAttempt = Context.Reference<Attempt | undefined>("@effect-gossip/cluster/CurrentAttempt", {
  defaultValue: () => undefined
})

/** Runs a handler in a fiber of its own, so that its calls are refused before an interruption reaches it. */
export const supervise = <A>(handler: Effect.Effect<A>): Effect.Effect<A> =>
  Effect.suspend(() => {
    const attempt: Attempt = { isAbandoned: false }
    const run = Effect.interruptible(Effect.provideService(handler, CurrentAttempt, attempt))
    return Effect.acquireUseRelease(
      Effect.forkChild(run, { startImmediately: true }),
      // A handler that has caught the stop has a result that rests on a fault that did not happen.
      (fiber) => Effect.tap(Fiber.join(fiber), () => attempt.isAbandoned ? Effect.interrupt : Effect.void),
      (fiber, exit) => {
        attempt.isAbandoned ||= Exit.hasInterrupts(exit)
        return Fiber.interrupt(fiber)
      }
    )
  })

const abandonIfStopping = <E>(
  isStopping: Effect.Effect<boolean>,
  attempt: Attempt,
  cause: Cause.Cause<E>
): Effect.Effect<never, E> =>
  Effect.flatMap(isStopping, (isShutdown) => {
    if (!isShutdown || isAnswer(Exit.failCause(cause))) return Effect.failCause(cause)
    attempt.isAbandoned = true
    return Effect.interrupt
  })

/**
 * Wraps a call of a client. It hides the attempt from the call, because a local handler inherits its context.
 * `onRefused` runs if the call is not sent.
 */
export const guardCall = <A, E>(
  isStopping: Effect.Effect<boolean>,
  call: Effect.Effect<A, E>,
  onRefused: Effect.Effect<void>
): Effect.Effect<A, E> =>
  CurrentAttempt.use((attempt) => {
    if (attempt === undefined) return call
    if (attempt.isAbandoned) return Effect.andThen(onRefused, Effect.interrupt)
    return call.pipe(
      Effect.provideService(CurrentAttempt, undefined),
      Effect.catchCause((cause) => abandonIfStopping(isStopping, attempt, cause))
    )
  })

export const guardStream = <A, E, R>(
  isStopping: Effect.Effect<boolean>,
  stream: Stream.Stream<A, E, R>,
  onRefused: Effect.Effect<void>
): Stream.Stream<A, E, R> =>
  Stream.unwrap(CurrentAttempt.use((attempt) => {
    if (attempt === undefined) return Effect.succeed(stream)
    if (attempt.isAbandoned) return Effect.andThen(onRefused, Effect.interrupt)
    return Effect.succeed(stream.pipe(
      Stream.provideService(CurrentAttempt, undefined),
      Stream.catchCause((cause) => Stream.fromEffect(abandonIfStopping(isStopping, attempt, cause)))
    ))
  }))
