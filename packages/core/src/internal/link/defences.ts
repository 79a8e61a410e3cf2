import * as Context from "effect/Context"

/**
 * A defence that protects a node even without cluster keys. `docs/security.md` describes each one.
 *
 * - `admission`: a node becomes a member only after it has answered.
 * - `names`: a name moves to another address only if the old address does not answer.
 * - `responses`: only members get responses that are larger than their requests, and only up to a quota.
 */
export type Defence = "admission" | "names" | "responses"

/**
 * The defences that are turned off. The attack tests use this setting to show that each attack succeeds without its
 * defence.
 */
export const DisabledDefences = Context.Reference<ReadonlyArray<Defence>>("@effect-gossip/core/DisabledDefences", {
  defaultValue: () => []
})
