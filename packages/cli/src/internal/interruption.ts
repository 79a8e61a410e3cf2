/**
 * Records whether Ctrl-C is the normal end of the running command, as it is for `watch`. The process then exits with
 * the code 0, so that a shell or a package manager does not report an error.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"

let isInterruptionNormal = false

/**
 * Declares that an interruption from now on ends the process with the exit code 0. This sets a global flag, because an
 * interrupted fiber cannot return a result.
 */
export const treatAsNormalEnd: Effect.Effect<void> = Effect.sync(() => {
  isInterruptionNormal = true
})

export const isNormalEnd = (exit: Exit.Exit<unknown, unknown>): boolean =>
  isInterruptionNormal && Exit.isFailure(exit) && Cause.hasInterruptsOnly(exit.cause)
