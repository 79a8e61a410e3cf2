/** Measures for how long this node's copy of a collection has differed from its peers, as seen by anti-entropy. */

/**
 * A difference counts as ended if no comparison has shown it again for this many milliseconds. For example, the peer
 * with the different entries may have stopped.
 */
const validity = 20_000

export class Lag {
  #since = 0
  #confirmedAt = -Infinity

  /** Records that a peer has other entries. */
  differs(now: number): void {
    if (now - this.#confirmedAt >= validity) this.#since = now
    this.#confirmedAt = now
  }

  /** Records that a peer has the same entries, or that a session has repaired all differences. */
  caughtUp(): void {
    this.#confirmedAt = -Infinity
  }

  /** Returns the lag in milliseconds. */
  at(now: number): number {
    return now - this.#confirmedAt < validity ? Math.round(now - this.#since) : 0
  }
}
