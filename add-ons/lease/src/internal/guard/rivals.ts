/**
 * Decides from the answers of other nodes whether a starting node may use its lease store. A rival is a node that uses
 * another store. Two rivals must not both be active, because each store could grant the same lease.
 *
 * Each node publishes its state: `Checking`, `Waiting` or `Active`. In a "check", a node asks the others for their
 * stores and states. If it finds an active rival, it publishes `Waiting`, and checks again later.
 *
 * Two rivals can also start at the same time. Each publishes `Checking` before it asks, so at least one of them sees
 * the other. A node that sees a `Checking` rival compares the text `<store> <address>` of both nodes. If its own text
 * sorts later, it yields by publishing `Waiting`. Otherwise it stays `Checking` and asks again, until the rival has
 * yielded or is active. This is Burns's algorithm for mutual exclusion.
 */
import type { Address } from "@effect-gossip/core/Address"
import type { Answer } from "@effect-gossip/core/LocalNode"
import { type Claim, claimOf } from "./claim.ts"

/**
 * After this number of checks, a node stops waiting for a possible rival that does not answer. The limit counts checks
 * and not time, because a time limit could pass while this process is frozen.
 */
const maxUnansweredChecks = 4

/** An active rival, which usually remains until an operator stops it. */
interface ActiveRival {
  readonly _tag: "ActiveRival"
  readonly reason: string
  /** How long the oldest active rival has been active, in milliseconds. */
  readonly age: number
}

/** The reason why this node must not take leases yet. */
export type Obstacle =
  | ActiveRival
  | { readonly _tag: "StartingRival"; readonly reason: string; readonly rivalHasPriority: boolean }
  | { readonly _tag: "NoAnswer"; readonly reason: string }
  | { readonly _tag: "NotJoined"; readonly reason: string }

/** Whether this node must publish `Waiting` until its next check. Otherwise it publishes `Checking`. */
export const mustWait = (obstacle: Obstacle): boolean => {
  switch (obstacle._tag) {
    case "ActiveRival":
    case "NotJoined":
      return true
    case "StartingRival":
      return obstacle.rivalHasPriority
    case "NoAnswer":
      return false
  }
}

/** This node. `source` is the text that names its store. */
export type Self = Pick<Claim, "address" | "source">

export const isActive = (answer: Answer): boolean => claimOf(answer)?.state === "Active"

const rankOf = ({ address, source }: Self): string => `${source} ${address}`

export class Rivals {
  readonly #self: Self
  /** The addresses of the active rivals in the last check that found any. */
  known: ReadonlyArray<Address> = []
  #unansweredChecks = 0

  constructor(self: Self) {
    this.#self = self
  }

  /**
   * Evaluates the answers of one check. Returns `undefined` if this node may take leases.
   *
   * @param mustAnswer whether the node at an address may be a rival, so that this node has to wait for its answer
   */
  evaluate(
    answers: ReadonlyMap<Address, Answer>,
    mustAnswer: (address: Address) => boolean
  ): Obstacle | undefined {
    const rivals = [...answers].flatMap(([at, answer]) => this.#rivalOf(at, answer) ?? [])
    const active = rivals.filter(({ state }) => state === "Active")
    if (active.length > 0) {
      this.known = active.map(({ at }) => at)
      this.#unansweredChecks = 0
      // A rival that reports no age counts as the oldest one.
      const age = Math.max(...active.map(({ age = Infinity }) => age))
      return { _tag: "ActiveRival", reason: active[0]!.reason, age }
    }
    if (rivals.length > 0) {
      const isFirst = rivals.every((rival) => rankOf(this.#self) < rankOf(rival))
      return { _tag: "StartingRival", rivalHasPriority: !isFirst, reason: rivals[0]!.reason }
    }
    return this.#checkMissingAnswers(answers, mustAnswer)
  }

  /** Returns an obstacle if a possible rival has not answered, but only in `maxUnansweredChecks` checks. */
  #checkMissingAnswers(
    answers: ReadonlyMap<Address, Answer>,
    mustAnswer: (address: Address) => boolean
  ): Obstacle | undefined {
    const mayBeRival = (at: Address) => this.known.includes(at) || mustAnswer(at)
    const unanswered = [...answers].find(([at, answer]) => answer._tag === "TimedOut" && mayBeRival(at))
    if (unanswered === undefined) return undefined
    this.#unansweredChecks++
    if (this.#unansweredChecks > maxUnansweredChecks) return undefined
    const [address] = unanswered
    return { _tag: "NoAnswer", reason: `the node at ${address} does not answer, and may grant leases` }
  }

  #rivalOf(at: Address, answer: Answer) {
    const claim = claimOf(answer)
    if (answer._tag !== "Accepted" || claim === undefined) return undefined
    const { address, source } = this.#self
    const isOwnClaim = claim.address === address
    const usesSameStore = claim.source === source
    if (claim.state === "Waiting" || isOwnClaim || usesSameStore) return undefined
    return { ...claim, at, reason: `${answer.id} at ${at} uses ${claim.source}, but this node uses ${source}` }
  }
}
