/**
 * Tells the caller of `Lease.cron` that its job was accepted.
 *
 * `Lease.cron` runs until it is interrupted or fails, for example because the lease store has no room for the job. So
 * its result never shows that the job was accepted. The API with promises (`add-ons/promises`) waits for this callback
 * instead.
 */
import * as Context from "effect/Context"
import { constVoid } from "effect/Function"

/**
 * `Lease.cron` calls this function when the store has a record of the job. It also calls the function if the store
 * fails, or if the job waits for the node's maps, because the caller would otherwise wait as long. It can call it twice.
 */
export const OnJobAccepted: Context.Reference<() => void> = Context.Reference<() => void>(
  "@effect-gossip/lease/internal/onJobAccepted/OnJobAccepted",
  { defaultValue: () => constVoid }
)
