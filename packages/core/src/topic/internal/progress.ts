/**
 * Tracks how far one member has got on one topic of this publisher. The name comes from the progress tracker of Raft.
 *
 * This file turns acks, new batches and the ticks of a timer into facts. `flowControl.ts` defines these facts, and
 * decides from them which state the member has, and whether `publish` waits for it.
 */
import type { Peer } from "../../node/Protocol.ts"
import {
  holdsUpPublisher,
  isFarBehind,
  isStalled,
  isTooSlow,
  type MemberFacts,
  silenceTimeout,
  type State,
  stateOf,
  wasOutpaced
} from "./flowControl.ts"
import { type Log, type Logs, windowsPerAck } from "./log.ts"

/** Time between two checks of a member that owes an ack, in milliseconds. */
export const tickInterval = 200

/**
 * The node reports a member as a problem when it has been far behind for this many milliseconds, although it answers.
 */
const problemAfter = 5000

/** The facts that the publisher passes to each `Progress` at a tick. */
export interface Tick {
  readonly now: number
  /** Whether calls of `publish` wait on this topic. */
  readonly isPublisherWaiting: boolean
  /** Whether any member is in the state `InSync` on this topic. */
  readonly hasInSyncMember: boolean
  /**
   * Whether the member has sent an ack since the last tick, and whether that ack had a higher number. Acks on all
   * topics count, because the topics share a link. On a slow link, the window of one topic can delay another one for
   * seconds.
   */
  readonly isAnswering: boolean
  readonly isAdvancing: boolean
}

export class Progress implements MemberFacts {
  readonly member: Peer
  readonly log: Log
  readonly #logs: Logs
  state: State = "InSync"
  silentFor = 0
  stuckFor = 0
  heldUpFor = 0
  tooSlowAt = -Infinity
  outpacedAt = -Infinity
  /** The highest number that the member has acknowledged. */
  acknowledged = 0
  /**
   * The number of the latest batch at the time when the member appeared. The member's lag includes only later batches.
   */
  readonly #firstNumber: number
  #hasAnsweredSinceTick = false
  /** Milliseconds for which the member has been far behind. Time in which it did not answer is not counted. */
  #behindFor = 0

  constructor(member: Peer, log: Log, logs: Logs) {
    this.member = member
    this.log = log
    this.#logs = logs
    this.#firstNumber = log.last.number
  }

  /** The lag of the member consists of the batches after this number. */
  get #position(): number {
    return Math.max(this.acknowledged, this.#firstNumber, this.log.lastEvicted.number)
  }

  get missingWindows(): number {
    return this.log.windowsAfter(this.#position)
  }

  get missingShare(): number {
    return this.log.shareAfter(this.#position)
  }

  get logCapacity(): number {
    return this.#logs.capacity
  }

  get oldestMissingAt(): number {
    return this.log.get(this.#position + 1).publishedAt
  }

  /**
   * Whether the member should have sent an ack by now. A member that is `InSync` owes one after a quarter of a window.
   * Any other member owes one until it has acknowledged the latest batch.
   */
  get owesAck(): boolean {
    if (this.state !== "InSync") return this.#position < this.log.last.number
    return this.missingWindows >= windowsPerAck
  }

  get isProblem(): boolean {
    return this.#behindFor >= problemAfter
  }

  /** Call this function when the log has got a new batch. */
  onPublished(now: number): void {
    if (this.state === "InSync") this.#updateState(now)
  }

  onAck(number: number, now: number): void {
    const acknowledged = Math.min(number, this.log.last.number)
    const hasAdvanced = acknowledged > this.acknowledged
    if (hasAdvanced) this.acknowledged = acknowledged
    if (hasAdvanced || !this.owesAck) this.stuckFor = 0
    this.silentFor = 0
    this.#hasAnsweredSinceTick = true
    this.#updateState(now)
  }

  /** Call this function at each tick. Returns whether the publisher should ask the member for an ack. */
  onTick({ hasInSyncMember, isAdvancing, isAnswering, isPublisherWaiting, now }: Tick): boolean {
    const hasAnswered = this.#hasAnsweredSinceTick
    this.#hasAnsweredSinceTick = false
    if (!this.owesAck) {
      this.#behindFor = 0
      return false
    }
    this.stuckFor = isAdvancing ? 0 : this.stuckFor + tickInterval
    this.silentFor = hasAnswered || isAnswering ? 0 : this.silentFor + tickInterval
    if (this.silentFor < silenceTimeout) this.#behindFor = isFarBehind(this, now) ? this.#behindFor + tickInterval : 0
    if (this.state === "Lagging") {
      const change = isPublisherWaiting && holdsUpPublisher(this) ? tickInterval : -tickInterval
      this.heldUpFor = Math.max(0, this.heldUpFor + change)
    }
    this.#updateState(now)
    if (isTooSlow(this.state) && (hasInSyncMember || wasOutpaced(this, now))) this.outpacedAt = now
    // Ask a stalled member only once per `silenceTimeout`.
    return isStalled(this.state) ? this.stuckFor % silenceTimeout === 0 : !hasAnswered
  }

  #updateState(now: number): void {
    this.state = stateOf(this, now)
    if (isTooSlow(this.state)) this.tooSlowAt = now
    if (this.state === "InSync") {
      this.heldUpFor = 0
      this.#behindFor = 0
    }
  }
}
