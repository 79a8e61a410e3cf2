/**
 * Some code relies on internal details of Effect, and `docs/effect-internals.md` lists these places. Such code uses the
 * message in this file when it finds that the installed version of Effect behaves differently.
 */
import * as Effect from "effect/Effect"

/** The versions of `effect` that the peer dependency allows. */
const testedVersions = "~4.2.3"

/** Returns the message for a change. `change` says which detail of Effect has changed, and names the consequence. */
export const describeEffectChange = (change: string): string =>
  `this version of Effect has changed ${change}. Install Effect ${testedVersions}, with which effect-gossip is tested`

/**
 * Makes an effect that logs a warning the first time that it runs. `change` says which detail of Effect has changed,
 * and names the consequence.
 */
export const warnOnceOfEffectChange = (change: string): Effect.Effect<void> => {
  let hasWarned = false
  return Effect.suspend(() => {
    if (hasWarned) return Effect.void
    hasWarned = true
    return Effect.logWarning(describeEffectChange(change))
  })
}
