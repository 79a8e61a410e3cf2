/**
 * Returns the intervals and timeouts of `storeClient.ts` for a lease duration, in milliseconds.
 *
 * `../../README.md` defines the terms _lease session_, _lease table_ and _round_. After too many conflicts with the
 * writes of other processes, a process is **starving**: it sets the flag `isStarving` in its lease session, so that the
 * others pause and let it write.
 *
 * For example, with leases of 3 s, a process renews its session every 600 ms, and pauses at most 300 ms between rounds.
 * It gives up a call of the store after 1.5 s, and tries a failed call again after 150 ms.
 */
export const timesOf = (duration: number) => ({
  /** The time between two renewals of the session. */
  renewalInterval: duration / 5,
  /**
   * The longest pause between two rounds. It adds to the failover time, because this process measures the age of
   * another session from the round in which it first sees that session's last renewal.
   */
  pollInterval: duration / 10,
  /** The time between two attempts after a failure of the store. */
  retryInterval: duration / 20,
  /**
   * The timeout for one call of the store. A longer one would not help: a session is valid for `duration` from the
   * sending of a renewal, and both that renewal and the next one must be confirmed in this time.
   */
  callTimeout: duration / 2,
  /**
   * After a failed renewal, the next one can get a shorter timeout, so that a third attempt is possible before the
   * session expires. This is the lower limit of that timeout.
   */
  minRetryTimeout: duration / 6,
  /** How long a caller waits for a round. It is long, because each conflict costs several calls of a slow store. */
  roundTimeout: 10 * duration,
  /**
   * How long this process delays its rounds after it has seen that another process is starving. Each renewal with the
   * flag starts a new pause. The pause is shorter than `renewalInterval`, so that some time without a pause remains.
   */
  starvationPause: duration / 7,
  /** The operation `holders` answers from the last known table only if that table is younger than this. */
  maxTableAge: duration / 2
})
