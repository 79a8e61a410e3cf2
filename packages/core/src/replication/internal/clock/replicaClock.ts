/**
 * The hybrid logical clock of a node's replicas. The clock follows this node's wall clock, or the median of the
 * members' clocks if those show that the wall clock is wrong (`memberClocks.ts`).
 */
import { ahead, maxCounter, next } from "../../../internal/time/hybridLogicalClock.ts"
import type { ProtocolContext } from "../../../node/Protocol.ts"
import type { Members } from "../members.ts"
import type { Message } from "../messages.ts"
import { MemberClocks } from "./memberClocks.ts"
import { atMillis, isAfter, type Time, timeOf } from "./timestamp.ts"

export class ReplicaClock {
  readonly members: MemberClocks
  /** The latest time that this node has given to a write, or has received. */
  last: Time
  readonly #node: ProtocolContext<Message>
  readonly #maxSkew: number

  constructor(node: ProtocolContext<Message>, members: Members, maxSkew: number, last: Time) {
    this.#node = node
    this.#maxSkew = maxSkew
    this.members = new MemberClocks(members, node.wallClock - node.now, node.now, maxSkew)
    this.last = last
  }

  /** Difference between Unix time and the monotonic clock of this node, in milliseconds. */
  get offset(): number {
    return this.members.latest
  }

  /** Unix time in milliseconds. */
  get now(): number {
    return this.offset + this.#node.now
  }

  /**
   * Returns the time `millis` milliseconds ago. If the clocks of the members are split evenly between two times, the
   * function counts from the earlier one, so that no data is removed too early.
   */
  ago(millis: number): Time {
    return atMillis(this.members.earliest + this.#node.now - millis)
  }

  /** Returns the time that {@link tick} would return now, but leaves the clock unchanged. */
  peek(): Time {
    return next(this.last, this.now)
  }

  /** Returns the time for a new write, which is later than all previous times. */
  tick(): Time {
    this.last = this.peek()
    return this.last
  }

  /** Moves the clock past the time of a received write. */
  follow(time: Time): void {
    if (isAfter(time, this.last)) this.last = timeOf(time)
  }

  /**
   * Returns how many milliseconds `time` is ahead of this clock, or 0 if it is ahead by no more than `maxClockSkew`.
   */
  tooFarAhead(time: Time): number {
    const skew = ahead(time, this.now)
    return skew > this.#maxSkew ? skew : 0
  }

  /** The latest time that this node accepts. */
  get maxTime(): Time {
    return { millis: atMillis(this.now + this.#maxSkew).millis, counter: maxCounter }
  }

  /**
   * Returns whether a time is more than twice `maxClockSkew` ahead, so that it must come from a wrong clock. Smaller
   * differences can be legitimate. For example, with a `maxClockSkew` of one minute, a member's wall clock may be a
   * minute ahead of this node. That member accepts and follows times that are another minute ahead of its own clock.
   */
  isWrong(time: Time): boolean {
    return ahead(time, this.now) > 2 * this.#maxSkew
  }

  /** Whether this clock is so far ahead that the members refuse the writes of this node. */
  get isRefused(): boolean {
    return this.members.isKnown && this.isWrong(this.last)
  }
}
