/** Tells the caller of `Lease.cron`, which never succeeds, when it can stop waiting for a refusal of its job. */
import * as Context from "effect/Context"
import { constVoid } from "effect/Function"

/**
 * `Lease.cron` calls this function when the lease table has a record of the job. It also calls it if the store has
 * failed, because no decision is near then.
 */
export const OnJobAccepted: Context.Reference<() => void> = Context.Reference<() => void>(
  "@effect-gossip/lease/internal/onJobAccepted/OnJobAccepted",
  { defaultValue: () => constVoid }
)
