import { makeLogLimit } from "@effect-gossip/core/AddOn"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"

/**
 * Returns a function that logs the failure of an effect as a warning with this text, and then fails with it. The lines
 * have a rate limit, because work that is repeated in the background can fail several times per second in an outage.
 */
export const makeWarnOnFailure = (text: string) => {
  const limit = makeLogLimit()
  const warn = (cause: Cause.Cause<unknown>) =>
    Cause.hasInterruptsOnly(cause) ? Effect.void : limit(Effect.logWarning(text, cause))
  return <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> => Effect.tapCause(effect, warn)
}
