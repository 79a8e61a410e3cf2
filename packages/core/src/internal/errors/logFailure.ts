/** Logs failures of an application's code, which can fail with any value. */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import { describe } from "./describeCause.ts"

/**
 * Logs an error with its cause. Effect's loggers throw if they cannot read the cause, for example because its getter
 * `message` throws. This function then logs only a description, so that the calling fiber survives.
 */
export const logFailure = (text: string, cause: Cause.Cause<unknown>): Effect.Effect<void> =>
  Effect.catchDefect(Effect.logError(text, cause), () => Effect.logError(text, describe(Cause.squash(cause))))
