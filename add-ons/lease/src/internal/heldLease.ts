/** Converts a lease to its public form, whose expiry is a time on the wall clock. */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import type * as Clock from "effect/Clock"
import * as DateTime from "effect/DateTime"
import type { HeldLease } from "../service.ts"
import type { Holding } from "./store/sessionLeases.ts"

/** Returns the Unix time at which the monotonic clock was 0, in milliseconds. */
export const clockOffset = (clock: Clock.Clock): number => clock.currentTimeMillisUnsafe() - monotonicMillis(clock)

/**
 * A holding has two expiry times: `expiresAtUnix` on the wall clock, and `expiresAt` on the monotonic clock. The lease
 * ends when either time is reached, so the result has the earlier one. For example, that is the monotonic one if the
 * wall clock was set back.
 *
 * @param offset the result of `clockOffset`
 */
export const toHeldLease = ({ expiresAt, expiresAtUnix, name, token }: Holding, offset: number): HeldLease => ({
  name,
  token,
  expiresAt: DateTime.makeUnsafe(Math.min(expiresAtUnix, Math.ceil(offset + expiresAt)))
})
