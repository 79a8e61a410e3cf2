/** Reads the failure that a test expects. */
import { Cause, Effect, Exit } from "effect"

interface ErrorWithReason {
  readonly reason: { readonly _tag: string }
}

const unexpectedSuccess = () => new Error("expected a failure, but the effect has succeeded")

/** Returns the reason of the error with which an effect fails. Dies if the effect succeeds. */
export const reasonOf = <A, E extends ErrorWithReason, R>(
  effect: Effect.Effect<A, E, R>
): Effect.Effect<E["reason"], never, R> => Effect.matchEffect(effect, {
  onFailure: (error) => Effect.succeed(error.reason),
  onSuccess: () => Effect.die(unexpectedSuccess())
})

/** Like `reasonOf`, but returns only the tag of the reason, such as `"InvalidKey"`. */
export const reasonTagOf = <A, E extends ErrorWithReason, R>(
  effect: Effect.Effect<A, E, R>
): Effect.Effect<E["reason"]["_tag"], never, R> => Effect.map(reasonOf(effect), (reason) => reason._tag)

/** Returns the error or the defect of an exit. Throws if the exit is a success. */
export const failureOf = (exit: Exit.Exit<unknown, unknown>): unknown => {
  if (Exit.isSuccess(exit)) throw unexpectedSuccess()
  return Cause.squash(exit.cause)
}
