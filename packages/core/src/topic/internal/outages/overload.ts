/**
 * Detects an _overload_ that may have cost a message. In an overload, the node stays behind with its inputs. A
 * comparison of anti-entropy then waits in the queue several times, and can end after a lost message has expired.
 *
 * A running publisher reveals such a loss itself. So a long overload causes a gap only if a member has changed at about
 * that time, because that member may be a publisher that has ended. For example, the node is behind from 100 s to 170 s,
 * and needs up to 30 s to detect a crash. Then each change of a member from 95 s to 200 s causes a gap.
 */
import { maxCatchUpTime } from "../../../broadcast/upperLayer.ts"

/** All times are in milliseconds. */
export class OverloadDetector {
  readonly #maxOutage: number
  /** The last overload that was long enough for a message to expire. */
  #lastOverload: { readonly from: number; readonly to: number } | undefined
  /** The time of the last change of a known member, unless a gap has covered that change. */
  #memberChangedAt = -Infinity

  /** @param maxOutage an overload is long if it lasts for longer than this */
  constructor(maxOutage: number) {
    this.#maxOutage = maxOutage
  }

  onMemberChange(now: number): void {
    this.#memberChangedAt = now
  }

  /**
   * Call this function regularly. It returns whether a gap is due.
   *
   * @param timeBehind for how long the node has been behind with its inputs
   * @param detectionTime the longest time until this node suspects a failed member
   */
  check(now: number, timeBehind: number, detectionTime: number): boolean {
    if (timeBehind > this.#maxOutage) this.#lastOverload = { from: now - timeBehind, to: now }
    if (this.#lastOverload === undefined) return false
    // If a publisher has ended before this time, the node has fetched its messages before the overload.
    const caughtUpUntil = this.#lastOverload.from - maxCatchUpTime
    // The node may notice a crash only after the overload has ended.
    const noticedBy = this.#lastOverload.to + detectionTime
    if (this.#memberChangedAt < caughtUpUntil || this.#memberChangedAt > noticedBy) return false
    this.#memberChangedAt = -Infinity
    return true
  }
}
