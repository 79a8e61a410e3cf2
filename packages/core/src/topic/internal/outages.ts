/**
 * Notices that this node has been out of reach for longer than the _retention_, which is the time for which nodes keep
 * the messages of topics. The subscribers then get a _gap_, which tells them that they have missed messages.
 *
 * For example, the retention is one minute, and this node is cut off for five minutes. In the first minute, another
 * node publishes a message and ends. When the link returns, all nodes have dropped that message, and no later sequence
 * number of its publisher will ever reveal the loss. So after a long outage, the node assumes that it has missed
 * messages.
 *
 * There are two kinds of outages:
 *
 * - **Silence**: no message of any member has arrived. The node was cut off, or its process was paused or suspended.
 * - **A split**: two or more members have become unreachable at the same time. They may still be running on the other
 *   side of a partition. The loss of a single member is no split, because the crash of one node must not cause a gap at
 *   all others.
 *
 * The subscribers get a gap at two moments. The first is when the outage has lasted for the retention, because the
 * outage may never end. The second is when the outage ends, because a subscriber typically reacts to a gap by reading
 * the current state again, and only now can it do so.
 *
 * A node cannot tell a partition from a crash of the members behind it. So such a crash can cause a needless gap.
 */
import type { MemberChange } from "../../node/Protocol.ts"

/** Time between two calls of `check`, in milliseconds. */
export const checkInterval = 1000

/**
 * An idle node can go for some seconds without a message. So a shorter silence is no outage, even with a short
 * retention.
 */
const minOutage = 5000

/**
 * An outage is assumed to have begun at most this many milliseconds before a member was suspected. The last contact
 * with the member can be much older, because in a large cluster two healthy members rarely talk to each other.
 */
const maxDetectionTime = 30_000

/** Maximum number of splits that the node remembers. */
const maxSplits = 8

/** Members that have become unreachable at the same time. With two or more members, it is a split. */
interface LostGroup {
  /** The time at which the first of them was suspected or declared dead. */
  readonly noticedAt: number
  readonly members: Set<string>
  /**
   * The time from which the length of the split counts. At first, this is the last contact with any of the members.
   * When one of them returns and causes a gap, the count starts again.
   */
  since: number
  /** Whether the subscribers have got a gap because the split has become long. */
  isReported: boolean
  /** Whether the subscribers have got a gap because one of the members has returned, or was replaced. */
  hasBegunToEnd: boolean
}

/**
 * All times are in milliseconds, on the clock of `Rumor.localPublishTime`. That clock also counts the time of a
 * suspension.
 */
export class Outages {
  readonly #maxOutage: number
  /** Whether each member is reachable, which means that it is neither suspected nor dead. */
  readonly #isReachable = new Map<string, boolean>()
  /**
   * Whether the last member that departed was declared dead, as opposed to leaving deliberately. This matters when no
   * members remain. After a leave, the node is really alone, and silence is normal. After a death, the node itself may
   * be the one that is cut off, so silence counts as an outage.
   */
  #wasLastDepartureDeath = false
  /** Whether the node had any reason to expect a message at the last check. */
  #expectedContact = false
  /**
   * The times of the last two contacts that `check` has seen. A silence counts from the earlier one, because a single
   * contact does not prove that the node has caught up.
   */
  #lastContact = -Infinity
  #previousContact = -Infinity
  #hasReportedSilence = false
  /** The splits that have not ended, and the latest group, which can still become a split. */
  #groups: Array<LostGroup> = []
  /** Whether a member has appeared after a long split, since the last check. */
  #hasLongSplitEnded = false

  constructor(retention: number) {
    this.#maxOutage = Math.max(minOutage, retention)
  }

  /** @param lastContact the time of the last message from this member */
  onMember({ id, isSuspect, status }: MemberChange, now: number, lastContact: number): void {
    const wasReachable = this.#isReachable.get(id)
    const isReachable = status === "Alive" && isSuspect !== true
    if (status === "Left" || status === "Forgotten") this.#isReachable.delete(id)
    else this.#isReachable.set(id, isReachable)
    // ignore a departed member that this node has never seen alive
    if (wasReachable !== undefined && (status === "Dead" || status === "Left")) {
      this.#wasLastDepartureDeath = status === "Dead"
    }

    if (status === "Forgotten") return
    if (status === "Left" || isReachable) this.#onReturn(id, now)
    else if (wasReachable === true) this.#onLoss(id, now, Math.max(lastContact, now - maxDetectionTime))
    if (isReachable && wasReachable === undefined) this.#onNewMember(now)
  }

  #onLoss(id: string, now: number, lastContact: number): void {
    const latest = this.#groups.at(-1)
    // Add the member to the latest group, unless a message from the member has arrived after that group was lost. Such
    // a message shows that the member is not behind the same partition.
    if (latest !== undefined && lastContact < latest.noticedAt) {
      latest.members.add(id)
      latest.since = Math.max(latest.since, lastContact)
      return
    }
    const splits = this.#groups.filter(({ members }) => members.size >= 2).slice(-maxSplits)
    this.#groups = [...splits, {
      noticedAt: now,
      members: new Set([id]),
      since: lastContact,
      isReported: false,
      hasBegunToEnd: false
    }]
  }

  /** Handles a member that answers again, or whose leave this node has learned of. */
  #onReturn(id: string, now: number): void {
    for (const group of this.#groups) if (group.members.has(id)) this.#endFor(group, id, now)
  }

  /**
   * Removes one lost member from a group when a new member appears. A deploy on the other side of the partition may
   * have replaced the lost members, so that they never return under their own names.
   *
   * The function leaves a split alone that has not become long yet, because the new member may just as well have
   * started on this side.
   */
  #onNewMember(now: number): void {
    for (const group of this.#groups) {
      const [id] = group.members
      const mayEnd = group.members.size === 1 || group.hasBegunToEnd || this.#isLongSplit(group, now)
      if (id !== undefined && mayEnd) this.#endFor(group, id, now)
    }
  }

  #isLongSplit({ members, since }: LostGroup, now: number): boolean {
    return members.size >= 2 && now - since > this.#maxOutage
  }

  /** Removes a member from its group. If the group was a long split, the subscribers get a gap at the next check. */
  #endFor(group: LostGroup, id: string, now: number): void {
    if (this.#isLongSplit(group, now)) {
      this.#hasLongSplitEnded = true
      group.hasBegunToEnd = true
      group.since = now
    }
    group.members.delete(id)
  }

  /**
   * Returns whether the subscribers must get a gap now. Call this function regularly.
   *
   * @param lastContact the time of the last message from any member
   * @param hasMembers whether the node has any member that is not dead
   */
  check(now: number, lastContact: number, hasMembers: boolean): boolean {
    if (!this.#expectedContact) this.#endSilence(now)
    this.#expectedContact = hasMembers || this.#wasLastDepartureDeath
    const hasLongSilence = this.#checkSilence(now, lastContact)
    let hasLongSplit = this.#hasLongSplitEnded
    this.#hasLongSplitEnded = false
    for (const group of this.#groups) {
      if (group.isReported || !this.#isLongSplit(group, now)) continue
      group.isReported = true
      // a node that has lost all its members has already reported the same outage as a silence
      hasLongSplit ||= !this.#hasReportedSilence
    }
    return hasLongSilence || hasLongSplit
  }

  /**
   * Returns whether the subscribers must get a gap because of a silence.
   *
   * A silence counts from the contact before the last one, because one contact does not prove that the node has caught
   * up. For example, a paused process first reads the old datagrams in its socket, even if the network has failed
   * since.
   *
   * Once a silence is long, a single contact does end it. The node then need not catch up, because the gap covers all
   * that it has missed.
   */
  #checkSilence(now: number, lastContact: number): boolean {
    const isLong = now - this.#previousContact > this.#maxOutage
    const hasNewContact = lastContact > this.#lastContact
    if (isLong && hasNewContact) {
      this.#endSilence(now)
      return true
    }
    if (hasNewContact) {
      this.#previousContact = this.#lastContact
      this.#lastContact = lastContact
    }
    if (!isLong || this.#hasReportedSilence) return false
    this.#hasReportedSilence = true
    return true
  }

  #endSilence(now: number): void {
    this.#previousContact = now
    this.#lastContact = now
    this.#hasReportedSilence = false
  }
}
