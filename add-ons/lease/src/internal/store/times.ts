/** Returns the intervals and timeouts of `storeClient.ts` for a lease duration, in milliseconds. */
export const timesOf = (duration: number) => ({
  /** The time between two renewals of the session. */
  renewal: duration / 5,
  /**
   * The longest pause between two rounds. It adds to the failover time, because this process measures the age of
   * another session from the round in which it first sees that session's last renewal.
   */
  poll: duration / 10,
  /** The time between two attempts after a failure of the store. */
  retry: duration / 20,
  /**
   * The timeout for one call of the store. A longer one would not help: a session is valid for `duration` from the
   * sending of a renewal, and both that renewal and the next one must be confirmed in this time.
   */
  timeout: duration / 2,
  /**
   * After a failed renewal, the next one can get a shorter timeout, so that a third attempt is possible before the
   * session expires. This is the lower limit of that timeout.
   */
  minRetryTimeout: duration / 6,
  /** How long a caller waits for a round. It is long, because each conflict costs several calls of a slow store. */
  round: 10 * duration,
  /**
   * How long this process delays its rounds after it has seen the flag `isStarving` in a renewed session. Each renewal
   * with the flag starts a new pause. The pause is shorter than `renewal`, so that some time without a pause remains.
   */
  pause: duration / 7,
  /** The operation `holders` answers from the last known table only if that table is younger than this. */
  stale: duration / 2
})
