/** Distinguishes the answers of handlers (a reply, or an error of the RPC) from the errors of the cluster. */
import * as Cause from "effect/Cause"
import * as ClusterError from "effect/cluster/ClusterError"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Option from "effect/Option"
import { type Reason, reasonOf } from "./errors.ts"

const clusterErrors = [
  ClusterError.PersistenceError,
  ClusterError.MailboxFull,
  ClusterError.AlreadyProcessingMessage,
  ClusterError.EntityNotAssignedToRunner
]

/** Whether an error comes from the cluster, for example because of an outage, and not from a handler. */
export const isClusterError = (error: unknown): boolean => clusterErrors.some((type) => error instanceof type)

/** Whether a call has ended with a reply or an error of its handler. */
export const isAnswer = (exit: Exit.Exit<unknown, unknown>): boolean =>
  Exit.isSuccess(exit) ||
  exit.cause.reasons.every((reason) => Cause.isFailReason(reason) && !isClusterError(reason.error))

/** Fails with a `PersistenceError` that has the given reason. */
export const fail = (reason: Reason): Effect.Effect<never, ClusterError.PersistenceError> =>
  Effect.fail(new ClusterError.PersistenceError({ cause: reason }))

/**
 * Returns the reason of the `PersistenceError` in a cause, if there is one. Defects are ignored, because such a defect
 * can be the `PersistenceError` of another entity that the handler has called.
 */
export const reasonIn = (cause: Cause.Cause<unknown>): Reason | undefined =>
  reasonOf(Option.getOrUndefined(Cause.findErrorOption(cause)))

/** Turns an error of the cluster into a defect, so that a timer or a task cannot mistake it for a refusal. */
export const dieOnClusterError = <A, E>(call: Effect.Effect<A, E>): Effect.Effect<A, E> =>
  Effect.catchIf(call, (error) => isClusterError(error), Effect.die)
