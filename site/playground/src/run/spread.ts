/** Follows one message through the cluster. It only watches, so it does not change the run. */
import type { Address } from "@effect-gossip/core/Address"
import type * as Wire from "@effect-gossip/core/internal/testing"
import { roundMillis } from "../../../../lab/src/epidemics/strategies.ts"
import { FlightLog, type OnEnd, type Sent } from "./flights.ts"
import { hopMillis } from "./scenario.ts"

export interface Spread {
  /** Messages count from 1. */
  readonly number: number
  readonly origin: number
  /** Number of nodes that were running when the message was published. */
  readonly nodes: number
  /** Number of running nodes with the message after each round, from round 0 on. The last round may be incomplete. */
  readonly curve: ReadonlyArray<number>
  readonly state: "Spreading" | "Complete" | "Stopped"
  /** The last round of the curve before the visitor has started anti-entropy. */
  readonly repairedFrom: number | undefined
  /** The latest cut during which the message was published or sent, as the index of the first node on its second side. */
  readonly cut: number | undefined
  /** Whether a node on the other side of that cut has had the message, even if it was killed later. */
  readonly hasCrossedCut: boolean
  /** The running nodes that have started after the publication, and lack the message. They do not delay `Complete`. */
  readonly restarted: ReadonlyArray<number>
  readonly copies: number
  readonly requests: number
  readonly announcements: number
}

/** The last point of a curve stands for all later rounds. */
export const maxRounds = 300

const requests: ReadonlySet<Wire.Tag> = new Set(["Pull", "RumorDigest", "IWant"])

const rumorsOf = (message: Wire.Message) =>
  message._tag === "Rumor" ? [message] : message._tag === "PullResponse" ? message.rumors : []

export interface Options extends Pick<Spread, "number" | "origin" | "nodes"> {
  /** The time of publication in milliseconds: since the start of the simulation, and as a Unix time. */
  readonly at: number
  readonly unixTime: number
  /** Without common rounds, the curve has a point for each {@link hopMillis}. */
  readonly hasRounds: boolean
  readonly quietRounds: number
  readonly currentCut: () => number | undefined
  readonly indexes: ReadonlyMap<Address, number>
}

export class SpreadWatcher {
  /** The running nodes that have the message. */
  readonly heard = new Set<number>()
  readonly flights: FlightLog
  readonly #options: Options
  /** The nodes to which a copy was delivered. Their subscribers get it a moment later. */
  readonly #reached = new Set<number>()
  readonly #killedWithMessage = new Set<number>()
  readonly #started = new Set<number>()
  #curve = [1]
  #state: Spread["state"] = "Spreading"
  #copies = 0
  #requests = 0
  #announcements = 0
  #lastCopy = 0
  #cut: number | undefined
  #repairedFrom: number | undefined
  /** The rounds between the end of the spread and the start of the repair. The curve leaves them out. */
  #idleRounds = 0

  constructor(options: Options) {
    this.#options = options
    this.#cut = options.currentCut()
    this.#reached.add(options.origin)
    this.flights = new FlightLog(options.indexes, (sent) => this.#onSent(sent))
  }

  #roundAt(at: number): number {
    const { at: start, hasRounds } = this.#options
    return hasRounds
      ? Math.floor(at / roundMillis) - Math.floor(start / roundMillis) - this.#idleRounds
      : Math.ceil((at - start) / hopMillis)
  }

  #onSent({ at, messages, to }: Sent): OnEnd | undefined {
    if (messages.flatMap(rumorsOf).some(({ publishedAt }) => publishedAt >= this.#options.unixTime)) {
      this.#copies++
      this.#cut = this.#options.currentCut() ?? this.#cut
      this.#lastCopy = this.#roundAt(at)
      return (isLost) => {
        if (isLost) return "Lost"
        if (this.#reached.has(to)) return "Known"
        this.#reached.add(to)
        return "New"
      }
    }
    if (this.#state === "Spreading" && messages.some(({ _tag }) => requests.has(_tag))) {
      this.#requests++
      return (isLost) => isLost ? undefined : "Request"
    }
    if (!this.#options.hasRounds && messages.some(({ _tag }) => _tag === "IHave")) {
      this.#announcements++
      return (isLost) => isLost ? undefined : "Announcement"
    }
    return undefined
  }

  /** A killed node loses its messages. */
  forget(node: number): void {
    if (this.heard.has(node)) this.#killedWithMessage.add(node)
    this.heard.delete(node)
    this.#reached.delete(node)
    this.#started.delete(node)
  }

  /** A topic gives a node no message that was published before its start. */
  noteStart(node: number): void {
    this.#started.add(node)
  }

  get #restarted(): ReadonlyArray<number> {
    return [...this.#started.difference(this.heard)]
  }

  get #hasCrossedCut(): boolean {
    const cut = this.#cut
    if (cut === undefined) return false
    const isBehindCut = (node: number): boolean => (node < cut) !== (this.#options.origin < cut)
    return [...this.heard, ...this.#killedWithMessage].some(isBehindCut)
  }

  get isRepairing(): boolean {
    return this.#repairedFrom !== undefined
  }

  /** Continues the curve of a stopped message with the next round. */
  startRepair(now: number): void {
    if (this.#state !== "Stopped" || this.heard.size === 0) return
    this.#curve = [...this.spread.curve]
    this.#repairedFrom = this.#curve.length - 1
    this.#idleRounds = this.#roundAt(now) - this.#repairedFrom
    this.#state = "Spreading"
  }

  /** Updates the curve at the end of a tick. */
  sample(now: number, running: number): void {
    const round = this.#roundAt(now - 1)
    const { size } = this.heard
    const wasSpreading = this.#state === "Spreading"
    const isStopped = size === 0 || !this.isRepairing && round - this.#lastCopy > this.#options.quietRounds
    const isComplete = size > 0 && size === running - this.#restarted.length
    this.#state = isComplete ? "Complete" : isStopped ? "Stopped" : "Spreading"
    if (!wasSpreading && this.#state !== "Spreading" || round < 1 && size <= 1) return
    // direct mail does not wait for a round, so its copies count for round 1
    const index = Math.min(Math.max(round, 1), maxRounds)
    while (this.#curve.length < index) this.#curve.push(this.#curve.at(-1)!)
    this.#curve[index] = size
  }

  get spread(): Spread {
    const { nodes, number, origin } = this.#options
    const curve = [...this.#curve]
    while (this.#state === "Stopped" && curve.length > 2 && curve.at(-1) === curve.at(-2)) curve.pop()
    return {
      number,
      origin,
      nodes,
      curve,
      state: this.#state,
      repairedFrom: this.#repairedFrom,
      cut: this.#cut,
      hasCrossedCut: this.#hasCrossedCut,
      restarted: this.#restarted,
      copies: this.#copies,
      requests: this.#requests,
      announcements: this.#announcements
    }
  }
}
