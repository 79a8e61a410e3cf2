/**
 * Notices that this node has been out of reach for longer than the retention, and gives the subscribers a gap.
 * `../../README.md` defines the terms _retention_ and _gap_.
 *
 * For example, the retention is one minute, and this node is cut off for five minutes. In the first minute, another
 * node publishes a message and ends. When the link returns, all nodes have dropped that message, and no later sequence
 * number of its publisher will ever reveal the loss. So after a long outage, the node assumes that it has missed
 * messages.
 *
 * There are three kinds of outages, and each has its own detector:
 *
 * - **A silence** (`silence.ts`): no message of any member has arrived.
 * - **A split** (`splits.ts`): two or more members have become unreachable at the same time.
 * - **An overload** (`overload.ts`): the node stays behind with its inputs.
 *
 * A silence or a split causes two gaps. The first comes when the outage has lasted for the retention, because the
 * outage may never end. The second comes when the outage ends, because a subscriber typically reacts to a gap by reading
 * the current state again, and only now can it do so.
 *
 * This file passes the changes of members to the detectors, and turns their findings into gaps. A node that is cut off
 * from all members sees both a silence and a split. Only the one that becomes long first causes the first gap.
 */
import { maxCatchUpTime } from "../../../broadcast/upperLayer.ts"
import type { MemberChange } from "../../../node/Protocol.ts"
import type { Options } from "../environment.ts"
import { OverloadDetector } from "./overload.ts"
import { SilenceDetector } from "./silence.ts"
import { SplitDetector } from "./splits.ts"

/** Time between two calls of `check`, in milliseconds. */
export const checkInterval = 1000

/**
 * An idle node can go for some seconds without a message. So a shorter silence is no outage, even with a short
 * retention.
 */
const minOutage = 5000

/**
 * All times are in milliseconds, on the clock of `Rumor.localPublishTime`. That clock also counts the time of a
 * suspension.
 */
export class Outages {
  readonly #options: Pick<Options, "retention" | "maxDetectionTime">
  readonly #silence: SilenceDetector
  readonly #splits: SplitDetector
  readonly #overload: OverloadDetector
  /** Whether each member is reachable, which means that it is neither suspected nor dead. */
  readonly #isReachable = new Map<string, boolean>()
  /** The last time at which a member became unreachable. */
  #lastLossAt = -Infinity
  /** The last time at which a silence or a split has caused a gap. */
  #lastGapAt = -Infinity
  /** Whether a split has become long, or a long split has ended, since the last check. */
  #isSplitGapDue = false

  constructor(options: Pick<Options, "retention" | "maxDetectionTime">) {
    this.#options = options
    const maxOutage = Math.max(minOutage, options.retention - maxCatchUpTime)
    this.#silence = new SilenceDetector(maxOutage)
    this.#overload = new OverloadDetector(maxOutage)
    this.#splits = new SplitDetector(
      { maxOutage, checkInterval },
      {
        onLong: (noticedAt) => this.#onLongSplit(noticedAt),
        onEnd: () => {
          this.#isSplitGapDue = true
        }
      }
    )
  }

  /** The longest time until this node suspects a failed member. The cluster consists of the members and this node. */
  get #detectionTime(): number {
    return this.#options.maxDetectionTime(this.#isReachable.size + 1)
  }

  /** @param lastContact the time of the last message from this member */
  onMember({ id, isSuspect, status }: MemberChange, now: number, lastContact: number): void {
    if (status === "Reaped") {
      this.#isReachable.delete(id)
      return
    }
    const isKnown = this.#isReachable.has(id)
    const wasReachable = this.#isReachable.get(id) === true
    const isReachable = status === "Alive" && isSuspect !== true
    if (status === "Left") this.#isReachable.delete(id)
    else this.#isReachable.set(id, isReachable)

    if (isReachable) this.#silence.onReachable(now)
    // Ignore the departure of a member that this node has never seen alive.
    if (isKnown && status !== "Alive") this.#silence.onDeparture(status)

    // Each change counts, because a quick restart of its process looks like any other update of a member.
    if (isKnown) this.#overload.onMemberChange(now)

    if (isReachable || status === "Left") {
      this.#splits.onReturn(id, now)
    } else if (wasReachable) {
      this.#splits.onLoss(id, now, lastContact, this.#detectionTime)
      this.#lastLossAt = now
    }
    if (status === "Dead") this.#splits.onDeath(id, now)
    if (isReachable && !isKnown) this.#splits.onNewMember(now)
  }

  /**
   * Call this function regularly. If a gap is due, it returns a time, and the subscribers that have started by that
   * time must get the gap.
   *
   * @param lastContact the time of the last message from any member
   * @param hasMembers whether the node has any member that is not dead
   */
  check(now: number, lastContact: number, hasMembers: boolean): number | undefined {
    const isSilenceGapDue = this.checkSilence(now, lastContact, hasMembers)
    const isSplitGapDue = this.checkSplits(now)
    if (!isSilenceGapDue && !isSplitGapDue) return undefined
    this.#lastGapAt = now
    // A subscriber that is younger than the retention needs no gap yet, because peers still store all its messages. If
    // it has started before the outage, it gets the gap anyway, because no second gap follows if the outage never ends.
    return Math.max(now - this.#options.retention + maxCatchUpTime, this.#lastLossAt)
  }

  /** The part of `check` that returns whether the subscribers must get a gap because of a silence. */
  checkSilence(now: number, lastContact: number, hasMembers: boolean): boolean {
    switch (this.#silence.check(now, lastContact, hasMembers)) {
      case "Unchanged":
        return false
      case "BecameLong": {
        // The node may already have reported the same outage as a split.
        const isReported = this.#lastGapAt > this.#silence.lastContact
        return !isReported
      }
      case "Ended":
        return true
    }
  }

  /** The part of `check` that returns whether the subscribers must get a gap because of a split. */
  checkSplits(now: number): boolean {
    this.#splits.check(now)
    const isDue = this.#isSplitGapDue
    this.#isSplitGapDue = false
    return isDue
  }

  #onLongSplit(noticedAt: number): void {
    // The node may already have reported the same outage as a silence, or for other members of the split.
    const isReported = this.#silence.isLong || this.#lastGapAt > noticedAt
    if (!isReported) this.#isSplitGapDue = true
  }

  /**
   * Call this function regularly. It returns whether all subscribers must get a gap because of an overload.
   *
   * @param timeBehind for how long the node has been behind with its inputs
   */
  checkOverload(now: number, timeBehind: number): boolean {
    return this.#overload.check(now, timeBehind, this.#detectionTime)
  }
}
