/** Follows how the other nodes detect one crash. It only watches, so it does not change the run. */
import type { Address } from "@effect-gossip/core/Address"
import type * as Wire from "@effect-gossip/core/internal/testing"
import { FlightLog, type OnEnd, type Sent } from "./flights.ts"
import { nameOf } from "./scenario.ts"

/** The status of the crashed node in the member list of another node. */
export type Opinion = "Alive" | "Suspect" | "Dead"

export interface Observation {
  readonly opinion: Opinion
  /** Only `Heartbeat` has a φ, and only for a live member. */
  readonly phi: number | undefined
}

/** The first time that something has happened, in milliseconds since the crash. */
export interface Milestone {
  readonly after: number
  readonly node: number
}

export interface Crash {
  readonly node: number
  /** By node. It has the nodes that have been running since the crash. */
  readonly observations: ReadonlyMap<number, Observation>
  /** The first datagram to the crashed node that asks for an answer, and the first suspicion and verdict. */
  readonly milestones: { readonly [Name in "asked" | "suspected" | "declared" | "known"]?: Milestone }
  /** A point for each {@link pointMillis}. `noticed` counts the nodes that suspect the node or list it as dead. */
  readonly curve: ReadonlyArray<{ readonly noticed: number; readonly dead: number }>
}

export const pointMillis = 250

/** The last point of a curve stands for all later times. */
const maxPoints = 120_000 / pointMillis

const questions: ReadonlySet<Wire.Tag> = new Set(["Ping", "HeartbeatRequest", "BusPing"])

export interface Options {
  readonly node: number
  /** The time of the crash, in milliseconds since the start of the simulation. */
  readonly at: number
  readonly indexes: ReadonlyMap<Address, number>
}

export class CrashWatcher {
  readonly node: number
  readonly flights: FlightLog
  readonly #at: number
  readonly #milestones: { -readonly [Name in keyof Crash["milestones"]]: Milestone } = {}
  readonly #curve = [{ noticed: 0, dead: 0 }]
  #observations: Crash["observations"] = new Map()

  constructor({ at, indexes, node }: Options) {
    this.node = node
    this.#at = at
    this.flights = new FlightLog(indexes, (sent) => this.#onSent(sent))
  }

  /** Returns what a message says about the crashed node. */
  #claimOf(message: Wire.Message): Opinion | undefined {
    const name = nameOf(this.node)
    switch (message._tag) {
      case "Suspect":
      case "Dead":
        return message.id === name ? message._tag : undefined
      case "Fail":
        return message.update.id === name ? "Dead" : undefined
      case "BusPing":
      case "BusPong":
        return message.gossip.some(({ id, pong }) => id === name && pong === undefined) ? "Suspect" : undefined
      default:
        return undefined
    }
  }

  #onSent({ at, from, messages, to }: Sent): OnEnd | undefined {
    if (this.#milestones.known !== undefined) return undefined
    if (to === this.node) {
      if (!messages.some(({ _tag }) => questions.has(_tag))) return undefined
      this.#milestones.asked ??= { after: at - this.#at, node: from }
      return () => "Unanswered"
    }
    const claims = messages.map((message) => this.#claimOf(message))
    const opinion = this.#observations.get(to)?.opinion
    // most of the gossip repeats what its receiver knows, and would hide the picture
    const kind = claims.includes("Dead") && opinion !== "Dead"
      ? "Verdict"
      : claims.includes("Suspect") && opinion === "Alive"
      ? "Suspicion"
      : messages.some((message) => message._tag === "PingRequest" && message.target === nameOf(this.node))
      ? "Request"
      : undefined
    return kind && ((isLost) => isLost ? undefined : kind)
  }

  /** Records the member lists at the end of a tick. */
  sample(now: number, observations: Crash["observations"]): void {
    const before = this.#observations
    this.#observations = observations
    if (this.#milestones.known !== undefined) return
    const after = now - this.#at
    const having = (opinion: Opinion) =>
      [...observations.keys()].filter((n) => observations.get(n)!.opinion === opinion)
    const [suspecting, dead] = [having("Suspect"), having("Dead")]
    const noticed = [...suspecting, ...dead]
    if (noticed.length > 0) this.#milestones.suspected ??= { after, node: noticed[0]! }
    if (dead.length > 0) this.#milestones.declared ??= { after, node: dead[0]! }
    if (dead.length > 0 && dead.length === observations.size) {
      this.#milestones.known = { after, node: dead.find((node) => before.get(node)?.opinion !== "Dead") ?? dead[0]! }
    }
    this.#curve[Math.min(Math.ceil(after / pointMillis), maxPoints)] = { noticed: noticed.length, dead: dead.length }
  }

  get crash(): Crash {
    const { node } = this
    return { node, observations: this.#observations, milestones: { ...this.#milestones }, curve: [...this.#curve] }
  }
}
