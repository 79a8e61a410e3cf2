import * as Context from "effect/Context"

/**
 * A defence that a node has without keys. `docs/security.md` describes each one.
 *
 * - `admission`: a node becomes a member only after it has answered.
 * - `names`: a name moves to another address only if the old address does not answer.
 * - `responses`: only members get responses that are larger than their requests, within a quota.
 */
export type Defence = "admission" | "names" | "responses"

/** The defences that a node does not use. The attack suite uses it to show that each attack succeeds without them. */
export const DisabledDefences = Context.Reference<ReadonlyArray<Defence>>("@effect-gossip/core/DisabledDefences", {
  defaultValue: () => []
})
