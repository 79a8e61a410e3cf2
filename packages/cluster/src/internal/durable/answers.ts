import * as Cause from "effect/Cause"
import * as ClusterError from "effect/cluster/ClusterError"
import * as Exit from "effect/Exit"

const clusterErrors = [
  ClusterError.PersistenceError,
  ClusterError.MailboxFull,
  ClusterError.AlreadyProcessingMessage,
  ClusterError.EntityNotAssignedToRunner
]

/** Whether a call has ended with a reply or an error of its handler. */
export const isAnswer = (exit: Exit.Exit<unknown, unknown>): boolean =>
  Exit.isSuccess(exit) ||
  exit.cause.reasons.every((reason) =>
    Cause.isFailReason(reason) && !clusterErrors.some((type) => reason.error instanceof type)
  )
