/**
 * Decides when this process renews its lease session, and how long it waits for the store to confirm a renewal.
 * `storeSession.ts` writes the session. `../../README.md` defines the term _lease session_.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { LeaseError, LeaseStoreFailed } from "../../errors.ts"
import type { LeaseStore } from "../../LeaseStore.ts"
import type { Moment, SessionLeases } from "./sessionLeases.ts"
import { withDeadline } from "./storeDeadline.ts"
import * as StoreSession from "./storeSession.ts"
import { timesOf } from "./times.ts"

interface Options {
  readonly store: LeaseStore["Service"]
  readonly leases: SessionLeases
  readonly timing: { readonly duration: number; readonly now: () => Moment }
  readonly warn: (error: LeaseError<LeaseStoreFailed>) => Effect.Effect<void>
}

export const make = Effect.fnUntraced(function*({ leases, store, timing, warn }: Options) {
  const times = timesOf(timing.duration)
  const now = () => timing.now().monotonic
  /** Opens after the first attempt to create the session, even if that attempt has failed. */
  const firstRenewalEnded = Latch.makeUnsafe()
  let hasRenewalFailed = false
  /** How long the store took to confirm the last renewal, in milliseconds. */
  let latency = 0
  /**
   * Returns the timeout for the next renewal. If the last one has failed and the session is about to expire, the
   * timeout is shortened, to leave time for another attempt. It is not shortened below twice the `latency`, because a
   * slow store could otherwise never answer in time.
   */
  const renewalTimeout = () => {
    const left = leases.timeLeft
    const isUrgent = hasRenewalFailed && left > 0 && left < times.callTimeout
    return isUrgent ? Math.min(Math.max(times.minRetryTimeout, 2 * latency), times.callTimeout) : times.callTimeout
  }
  const session = yield* StoreSession.make(withDeadline(store, renewalTimeout), leases, timing)

  /**
   * Renews the session, and sleeps until the next renewal is due.
   *
   * @param isStarving whether this process keeps losing conflicts for the lease table. The session then asks the other
   * processes to pause their writes
   */
  const renewAndPause = Effect.fnUntraced(function*(isStarving: () => boolean) {
    const startedAt = now()
    const isRenewed = yield* Effect.catch(session.renew(isStarving()), (error) => Effect.as(warn(error), false))
    hasRenewalFailed = !isRenewed
    // The session lasts for `duration` from the sending of the renewal, so the part that is used up is the latency.
    if (isRenewed) latency = timing.duration - leases.timeLeft
    yield* firstRenewalEnded.open
    const interval = isRenewed ? times.renewalInterval : times.retryInterval
    yield* Effect.sleep(Math.max(1, startedAt + interval - now()))
  })

  return { renewAndPause, firstRenewalEnded, letExpire: session.letExpire }
})
