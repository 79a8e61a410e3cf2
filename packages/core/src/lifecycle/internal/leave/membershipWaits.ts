/** The questions about the membership that the steps of a leave share. */
import * as Effect from "effect/Effect"
import type { Membership } from "../../../membership/Membership.ts"

/** Maximum time for which a leaving node waits for its join, or announces its leave, in milliseconds. */
export const maxMembershipWait = 5000

/** Caches the result of an effect, so that a leave waits for it only once, and not once per handoff. */
export const once = <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.cachedWithTTL(effect, maxMembershipWait)

/** An unknown member counts as one that has left. */
export const hasLeft = (membership: Membership["Service"], id: string): boolean =>
  (membership.getUnsafe(id)?.status ?? "Left") === "Left"
