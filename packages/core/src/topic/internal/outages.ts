/**
 * Notices that this node has been out of reach for longer than the _retention_, which is the time for which nodes keep
 * the messages of topics. The subscribers then get a _gap_, which tells them that they have missed messages.
 *
 * For example, the retention is one minute, and this node is cut off for five minutes. In the first minute, another
 * node publishes a message and ends. When the link returns, all nodes have dropped that message, and no later sequence
 * number of its publisher will ever reveal the loss. So after a long outage, the node assumes that it has missed
 * messages.
 *
 * There are three kinds of outages:
 *
 * - **Silence**: no message of any member has arrived. The node was cut off, or its process was paused or suspended.
 * - **A split**: two or more members have become unreachable at the same time. They may still be running on the other
 *   side of a partition. The loss of a single member is no split, because the crash of one node must not cause a gap at
 *   all others.
 * - **An overload**: the node stays behind with its inputs. A comparison of anti-entropy then waits in the queue several
 *   times, and can end after the lost message has expired. A running publisher reveals such a loss itself. So an
 *   overload causes a gap only if a member has changed, because that member may be a publisher that has ended.
 *
 * The node does not know exactly when a member became unreachable. It was between the last message from the member and
 * its death. So any two members form a split if these periods overlap. For example, A was last heard at 10 s and
 * declared dead at 18 s. If B was last heard at 12 s, one partition may hide both. If B was heard at 19 s, it cannot.
 *
 * A suspicion does not end this period, because other nodes may still reach the member, and pass on its messages. For
 * example, `ClusterBus` suspects a member for as long as the one link to that member is down.
 *
 * A silence or a split causes two gaps. The first comes when the outage has lasted for the retention, because the
 * outage may never end. The second comes when the outage ends, because a subscriber typically reacts to a gap by reading
 * the current state again, and only now can it do so.
 *
 * A node cannot tell a partition from a crash of the members behind it. So such a crash can cause a needless gap.
 */
import { maxCatchUpTime } from "../../broadcast/upperLayer.ts"
import { RecentMap } from "../../internal/recentMap.ts"
import type { MemberChange } from "../../node/Protocol.ts"
import type { Options } from "./environment.ts"

/** Time between two calls of `check`, in milliseconds. */
export const checkInterval = 1000

/**
 * An idle node can go for some seconds without a message. So a shorter silence is no outage, even with a short
 * retention.
 */
const minOutage = 5000

/** Maximum number of unreachable members that the node remembers. */
const maxLosses = 256

/** A member that is suspected or dead. It has become unreachable between `earliest` and `latest`. */
interface Loss {
  readonly earliest: number
  /** The time at which the member was declared dead, or `Infinity` while it is only suspected. */
  latest: number
  readonly noticedAt: number
  /**
   * - `Lost` becomes `Split` when this member and another one have been unreachable together for too long.
   * - `Split` becomes `Replaced` when a new member appears, which may have taken the place of this one.
   */
  state: "Lost" | "Split" | "Replaced"
}

const areSimultaneous = (a: Loss, b: Loss): boolean => a.earliest <= b.latest && b.earliest <= a.latest

/**
 * All times are in milliseconds, on the clock of `Rumor.localPublishTime`. That clock also counts the time of a
 * suspension.
 */
export class Outages {
  readonly #options: Pick<Options, "retention" | "maxDetectionTime">
  readonly #maxOutage: number
  /** Whether each member is reachable, which means that it is neither suspected nor dead. */
  readonly #isReachable = new Map<string, boolean>()
  /**
   * Whether the last member that departed was declared dead, as opposed to leaving deliberately. This matters when no
   * members remain. After a leave, the node is really alone, and silence is normal. After a death, the node itself may
   * be the one that is cut off, so silence counts as an outage.
   */
  #wasLastDepartureDeath = false
  /** Whether the node has any reason to expect a message. */
  #expectedContact = false
  /**
   * The times of the last two contacts that `check` has seen. A silence counts from the earlier one, because a single
   * contact does not prove that the node has caught up.
   */
  #lastContact = -Infinity
  #previousContact = -Infinity
  #hasReportedSilence = false
  /** The unreachable members, by name. */
  readonly #losses = new RecentMap<string, Loss>(maxLosses)
  #lastLossAt = -Infinity
  #lastCheckAt = Infinity
  /** The last period in which this process did not run. */
  #lastPause = { from: -Infinity, to: -Infinity }
  #lastGapAt = -Infinity
  /** The last time at which the end of a split has caused a gap. */
  #lastSplitEndAt = -Infinity
  /** Whether a split has become long, or a long split has ended, since the last check. */
  #isSplitGapDue = false
  /** The last overload that was long enough for a message to expire. */
  #lastOverload = { from: Infinity, to: -Infinity }
  /** The time of the last change of a known member, unless a gap for an overload has covered that change. */
  #memberChangedAt = -Infinity

  constructor(options: Pick<Options, "retention" | "maxDetectionTime">) {
    this.#options = options
    this.#maxOutage = Math.max(minOutage, options.retention - maxCatchUpTime)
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

    // Expect messages from the first member on, because the process may be paused before the next check.
    const hasChecked = this.#lastCheckAt !== Infinity
    if (isReachable && hasChecked && !this.#expectedContact) {
      this.#endSilence(now)
      this.#expectedContact = true
    }

    if (status === "Forgotten") return
    // Each change counts, because a quick restart looks like any other update of a member.
    if (wasReachable !== undefined) this.#memberChangedAt = now
    if (status === "Left" || isReachable) this.#onReturn(id, now)
    else if (wasReachable === true) this.#onLoss(id, now, lastContact)
    if (status === "Dead") this.#onDeath(id, now)
    if (isReachable && wasReachable === undefined) this.#onNewMember(now)
  }

  #onLoss(id: string, now: number, lastContact: number): void {
    // The last contact can be much older than the failure, because in a large cluster two healthy members rarely talk
    // to each other. So the time of a detection is a second limit.
    const nodes = this.#isReachable.size + 1
    let earliest = Math.max(lastContact, now - this.#options.maxDetectionTime(nodes))
    // Both limits fail after a pause: the process has detected nothing meanwhile, and then reads old datagrams.
    this.#noticePause(now)
    if (earliest < this.#lastPause.to + checkInterval) earliest = Math.min(earliest, this.#lastPause.from)
    this.#losses.set(id, { earliest, latest: Infinity, noticedAt: now, state: "Lost" })
    this.#lastLossAt = now
  }

  #onDeath(id: string, now: number): void {
    const loss = this.#losses.get(id)
    if (loss?.latest === Infinity) loss.latest = now
  }

  /** Records a pause of this process if a check is overdue. */
  #noticePause(now: number): void {
    if (now - this.#lastCheckAt > 2 * checkInterval) this.#lastPause = { from: this.#lastCheckAt, to: now }
  }

  /** Handles a member that answers again, or whose leave this node has learned of. */
  #onReturn(id: string, now: number): void {
    const loss = this.#losses.get(id)
    if (loss === undefined) return
    this.#findLongSplits(now)
    this.#losses.delete(id)
    // The members of a split return one after the other, and share one gap.
    if (loss.state !== "Lost" && now - this.#lastSplitEndAt > maxCatchUpTime) this.#endSplit(now)
  }

  /**
   * Treats a new member as the end of a long split. A deploy on the other side of the partition may have replaced the
   * lost members, so that they never return under their own names.
   *
   * Each lost member is replaced only once. Otherwise, two crashes would cause gaps in all later deploys.
   */
  #onNewMember(now: number): void {
    const loss = [...this.#losses.values()].find(({ state }) => state === "Split")
    if (loss === undefined) return
    loss.state = "Replaced"
    if (now - this.#lastSplitEndAt > this.#maxOutage) this.#endSplit(now)
  }

  #endSplit(now: number): void {
    this.#lastSplitEndAt = now
    this.#isSplitGapDue = true
  }

  #findLongSplits(now: number): void {
    const longLosses = [...this.#losses.values()].filter(({ earliest }) => now - earliest > this.#maxOutage)
    for (const loss of longLosses) {
      if (loss.state !== "Lost" || !longLosses.some((other) => other !== loss && areSimultaneous(loss, other))) continue
      loss.state = "Split"
      const isReported = this.#hasReportedSilence || this.#lastGapAt > loss.noticedAt
      if (!isReported) this.#isSplitGapDue = true
    }
  }

  /**
   * Call this function regularly. If a gap is due, it returns a time, and the subscribers that have started by that
   * time must get the gap.
   *
   * @param lastContact the time of the last message from any member
   * @param hasMembers whether the node has any member that is not dead
   */
  check(now: number, lastContact: number, hasMembers: boolean): number | undefined {
    this.#noticePause(now)
    this.#lastCheckAt = now
    if (!this.#expectedContact) this.#endSilence(now)
    this.#expectedContact = hasMembers || this.#wasLastDepartureDeath
    const isSilenceGapDue = this.checkSilence(now, lastContact)
    const isSplitGapDue = this.checkSplits(now)
    if (!isSilenceGapDue && !isSplitGapDue) return undefined
    this.#lastGapAt = now
    // A subscriber that is younger than the retention needs no gap yet, because peers still store all its messages. If
    // it has started before the outage, it gets the gap anyway, because no second gap follows if the outage never ends.
    return Math.max(now - this.#options.retention + maxCatchUpTime, this.#lastLossAt)
  }

  /**
   * Call this function regularly. It returns whether all subscribers must get a gap because of an overload.
   *
   * @param timeBehind for how long the node has been behind with its inputs
   */
  checkOverload(now: number, timeBehind: number): boolean {
    if (timeBehind > this.#maxOutage) this.#lastOverload = { from: now - timeBehind, to: now }
    // The node may notice a crash only after the overload has ended.
    const noticedBy = this.#lastOverload.to + this.#options.maxDetectionTime(this.#isReachable.size + 1)
    const caughtUpUntil = this.#lastOverload.from - maxCatchUpTime
    if (this.#memberChangedAt < caughtUpUntil || this.#memberChangedAt > noticedBy) return false
    this.#memberChangedAt = -Infinity
    return true
  }

  /** The part of `check` that returns whether the subscribers must get a gap because of a split. */
  checkSplits(now: number): boolean {
    this.#findLongSplits(now)
    const isDue = this.#isSplitGapDue
    this.#isSplitGapDue = false
    return isDue
  }

  /**
   * The part of `check` that returns whether the subscribers must get a gap because of a silence.
   *
   * A silence counts from the contact before the last one, because one contact does not prove that the node has caught
   * up. For example, a paused process first reads the old datagrams in its socket, even if the network has failed
   * since.
   *
   * Once a silence is long, a single contact does end it. The node then need not catch up, because the gap covers all
   * that it has missed.
   */
  checkSilence(now: number, lastContact: number): boolean {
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
    // the node may already have reported the same outage as a split
    return this.#lastGapAt <= this.#lastContact
  }

  #endSilence(now: number): void {
    this.#previousContact = now
    this.#lastContact = now
    this.#hasReportedSilence = false
  }
}
