/**
 * Detects a _silence_: no message of any member has arrived, although the node expects messages. The node was cut off,
 * or its process was paused or suspended. A _contact_ is the arrival of a message from any member.
 *
 * A silence counts from the contact before the last one, because one contact does not prove that the node has caught
 * up. For example, a paused process first reads the old datagrams in its socket, even if the network has failed since.
 *
 * Once a silence is long, a single contact does end it. The node then need not catch up, because the gap covers all
 * that it has missed.
 */

/** What a check has found. A silence that both becomes long and ends between two checks is only `Ended`. */
export type Finding = "Unchanged" | "BecameLong" | "Ended"

/** All times are in milliseconds. */
export class SilenceDetector {
  readonly #maxOutage: number
  /** Whether the node has any reason to expect a message. This is `Unknown` before the first check. */
  #expectation: "Unknown" | "Nothing" | "Messages" = "Unknown"
  /**
   * How the last member has departed. This matters when no members remain. After a leave, the node is really alone,
   * and silence is normal. After a death, the node itself may be the one that is cut off, so silence counts as an outage.
   */
  #lastDeparture: "Dead" | "Left" | undefined
  /** The times of the last two contacts that `check` has seen. */
  #lastContact = -Infinity
  #previousContact = -Infinity
  #isLong = false

  /** @param maxOutage a silence is long if it lasts for longer than this */
  constructor(maxOutage: number) {
    this.#maxOutage = maxOutage
  }

  get lastContact(): number {
    return this.#lastContact
  }

  /** Whether a check has found a long silence, which has not ended yet. */
  get isLong(): boolean {
    return this.#isLong
  }

  /**
   * Called when a member is alive and not suspected. A node that was alone expects messages from now on, because its
   * process may be paused before the next check.
   */
  onReachable(now: number): void {
    if (this.#expectation !== "Nothing") return
    this.#expectation = "Messages"
    this.#countFrom(now)
  }

  onDeparture(status: "Dead" | "Left"): void {
    this.#lastDeparture = status
  }

  /**
   * @param lastContact the time of the last message from any member
   * @param hasMembers whether the node has any member that is not dead
   */
  check(now: number, lastContact: number, hasMembers: boolean): Finding {
    // The time since the last check counts only if the node has expected messages in that time.
    if (this.#expectation !== "Messages") this.#countFrom(now)
    const expectsMessages = hasMembers || this.#lastDeparture === "Dead"
    this.#expectation = expectsMessages ? "Messages" : "Nothing"

    const isTooLong = now - this.#previousContact > this.#maxOutage
    const hasNewContact = lastContact > this.#lastContact
    if (isTooLong && hasNewContact) {
      this.#countFrom(now)
      return "Ended"
    }
    if (hasNewContact) {
      this.#previousContact = this.#lastContact
      this.#lastContact = lastContact
    }
    if (!isTooLong || this.#isLong) return "Unchanged"
    this.#isLong = true
    return "BecameLong"
  }

  /** Lets the next silence count from now. */
  #countFrom(now: number): void {
    this.#previousContact = now
    this.#lastContact = now
    this.#isLong = false
  }
}
