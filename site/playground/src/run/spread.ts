/** Follows one message through the cluster. It only watches, so it does not change the run. */
import type { Address } from "@effect-gossip/core/Address"
import type * as Wire from "@effect-gossip/core/internal/testing"
import { roundMillis } from "../../../../lab/src/epidemics/strategies.ts"
import { FlightLog, type OnEnd, type Sent } from "./flights.ts"
import { hopMillis } from "./scenario.ts"

/**
 * The state of a running node. A `Restarted` node has started after the publication, so it does not count as reached.
 * A node that lacks the message is `Missed` once the method itself has given up.
 */
export type RunningState = "Waiting" | "Informed" | "Missed" | "Restarted"

export interface Spread {
  /** Messages count from 1. */
  readonly number: number
  readonly origin: number
  /** Number of nodes that were running when the message was published. */
  readonly nodes: number
  /**
   * Number of running nodes with the message after each round, from round 0 on. Only the current round can change, so
   * after the end of the spread, each kill of such a node adds a point.
   */
  readonly curve: ReadonlyArray<number>
  /** A `Stopped` message can be repaired. A `Lost` one is at no running node, apart from restarted ones. */
  readonly state: "Spreading" | "Repairing" | "Complete" | "Stopped" | "Lost"
  /** The round of the curve in which the message has last reached a new node. */
  readonly lastArrival: number
  /** The last round of the curve before the visitor has started anti-entropy. */
  readonly repairedFrom: number | undefined
  /** Whether the current cut keeps the message from a node that lacks it. */
  readonly isBlocked: boolean
  /** Number of nodes that lack the message behind a cut which it has never crossed. That cut may have healed since. */
  readonly cutOff: number
  readonly copies: number
  readonly requests: number
  readonly announcements: number
}

/** The last point of a curve stands for all later rounds. */
export const maxRounds = 300

const requests: ReadonlySet<Wire.Tag> = new Set(["Pull", "RumorDigest", "IWant"])

const rumorsOf = (message: Wire.Message) =>
  message._tag === "Rumor" ? [message] : message._tag === "PullResponse" ? message.rumors : []

export interface Options extends Pick<Spread, "number" | "origin"> {
  readonly running: ReadonlyArray<number>
  /** The time of publication in milliseconds: since the start of the simulation, and as a Unix time. */
  readonly at: number
  readonly unixTime: number
  /** Without common rounds, the curve has a point for each {@link hopMillis}. */
  readonly hasRounds: boolean
  /** Returns whether the method will still send the message from this node, without a repair. */
  readonly isSending: (node: number) => boolean
  /** Returns the index of the first node on the second side, while the network is cut. */
  readonly currentCut: () => number | undefined
  readonly indexes: ReadonlyMap<Address, number>
}

export class SpreadWatcher {
  readonly flights: FlightLog
  readonly #options: Options
  /** The running nodes whose subscribers have the message. */
  readonly #informed = new Set<number>()
  /** The nodes that have run since the publication, and lack the message. */
  readonly #lacking: Set<number>
  /** The running nodes to which a copy was delivered. A restarted node can be among them, and pass the message on. */
  readonly #carriers = new Set<number>()
  /** All nodes that have ever had a copy. */
  readonly #everReached = new Set<number>()
  #curve = [1]
  #lastArrival = 0
  #hasNewArrival = false
  #copies = 0
  #copiesUnderWay = 0
  #requests = 0
  #announcements = 0
  /** The latest cut during which the message was published or sent. */
  #cut: number | undefined
  #repairedFrom: number | undefined
  /** The rounds between the end of the spread and the start of the repair. The curve leaves them out. */
  #idleRounds = 0

  constructor(options: Options) {
    this.#options = options
    this.#lacking = new Set(options.running)
    this.#cut = options.currentCut()
    this.#carriers.add(options.origin)
    this.#everReached.add(options.origin)
    this.flights = new FlightLog(options.indexes, (sent) => this.#onSent(sent))
  }

  #roundAt(at: number): number {
    const { at: start, hasRounds } = this.#options
    return hasRounds
      ? Math.floor(at / roundMillis) - Math.floor(start / roundMillis) - this.#idleRounds
      : Math.ceil((at - start) / hopMillis)
  }

  #onSent({ messages, to }: Sent): OnEnd | undefined {
    if (messages.flatMap(rumorsOf).some(({ publishedAt }) => publishedAt >= this.#options.unixTime)) {
      this.#copies++
      this.#cut = this.#options.currentCut() ?? this.#cut
      this.#copiesUnderWay++
      return (isLost) => {
        this.#copiesUnderWay--
        if (isLost) return "Lost"
        if (this.#carriers.has(to)) return "Known"
        this.#carriers.add(to)
        this.#everReached.add(to)
        return "New"
      }
    }
    if (messages.some(({ _tag }) => requests.has(_tag)) && this.#isUnderWay) {
      this.#requests++
      return (isLost) => isLost ? undefined : "Request"
    }
    if (!this.#options.hasRounds && messages.some(({ _tag }) => _tag === "IHave")) {
      this.#announcements++
      return (isLost) => isLost ? undefined : "Announcement"
    }
    return undefined
  }

  /** Records that the subscriber of a node has got the message. */
  noteArrival(node: number): void {
    // Ages are approximate, so a node that restarts just after the publication can still deliver the message.
    if (!this.#lacking.has(node)) return
    this.#informed.add(node)
    this.#lacking.delete(node)
    if (node !== this.#options.origin) this.#hasNewArrival = true
  }

  /** A killed node loses its messages. */
  forget(node: number, now: number): void {
    const { curve } = this.spread
    const wasUnderWay = this.#isUnderWay
    const wasInformed = this.#informed.delete(node)
    this.#lacking.delete(node)
    this.#carriers.delete(node)
    if (!wasInformed) return
    if (wasUnderWay) this.#record(now)
    else this.#curve = [...curve, this.#informed.size]
  }

  stateOf(node: number): RunningState {
    if (this.#informed.has(node)) return "Informed"
    if (!this.#lacking.has(node)) return "Restarted"
    return this.#state === "Spreading" ? "Waiting" : "Missed"
  }

  get #state(): Spread["state"] {
    if (this.#lacking.size === 0) return this.#informed.size > 0 ? "Complete" : "Lost"
    const isInFlight = this.#copiesUnderWay > 0
    if (this.#carriers.size === 0 && !isInFlight) return "Lost"
    if (this.isRepairing) return "Repairing"
    // A publisher without members keeps the message, and gives it to its strategy when the first one appears.
    if (this.#copies === 0) return "Spreading"
    return isInFlight || this.#carriers.values().some(this.#options.isSending) ? "Spreading" : "Stopped"
  }

  get #isUnderWay(): boolean {
    const state = this.#state
    return state === "Spreading" || state === "Repairing"
  }

  /** Counts the nodes that lack the message, on a side of the cut without any of the `holders`. */
  #countBehind(cut: number | undefined, holders: ReadonlySet<number>): number {
    if (cut === undefined) return 0
    const hasHolderBeside = (node: number): boolean =>
      holders.values().some((holder) => (holder < cut) === (node < cut))
    return [...this.#lacking].filter((node) => !hasHolderBeside(node)).length
  }

  get isRepairing(): boolean {
    return this.#repairedFrom !== undefined
  }

  /** Continues the curve of a stopped message with the next round. */
  startRepair(now: number): void {
    if (this.#state !== "Stopped") return
    this.#curve = [...this.spread.curve]
    this.#repairedFrom = this.#curve.length - 1
    this.#idleRounds = this.#roundAt(now) - this.#repairedFrom
  }

  /** Updates the current round of the curve, at the end of a tick. */
  sample(now: number): void {
    const hasNewArrival = this.#hasNewArrival
    this.#hasNewArrival = false
    if (!hasNewArrival && (!this.#isUnderWay || this.#roundAt(now - 1) < 1)) return
    this.#record(now)
    if (hasNewArrival) this.#lastArrival = this.#curve.length - 1
  }

  /** Writes the number of informed nodes into the round of the tick that has just ended. */
  #record(now: number): void {
    // Direct mail does not wait for a round, so its copies count for round 1. Likewise, a repair begins a new round.
    const round = Math.max(this.#roundAt(now - 1), (this.#repairedFrom ?? 0) + 1)
    // the points of kills can have taken the curve beyond that round
    const index = Math.max(Math.min(round, maxRounds), this.#curve.length - 1)
    while (this.#curve.length < index) this.#curve.push(this.#curve.at(-1)!)
    this.#curve[index] = this.#informed.size
  }

  get spread(): Spread {
    const { currentCut, number, origin, running } = this.#options
    const curve = [...this.#curve]
    const shortest = this.#isUnderWay ? curve.length : Math.max(2, this.#lastArrival + 1)
    while (curve.length > shortest && curve.at(-1) === curve.at(-2)) curve.pop()
    return {
      number,
      origin,
      nodes: running.length,
      curve,
      state: this.#state,
      lastArrival: this.#lastArrival,
      repairedFrom: this.#repairedFrom,
      isBlocked: this.#countBehind(currentCut(), this.#carriers) > 0,
      cutOff: this.#countBehind(this.#cut, this.#everReached),
      copies: this.#copies,
      requests: this.#requests,
      announcements: this.#announcements
    }
  }
}
