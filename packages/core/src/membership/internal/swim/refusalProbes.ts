/**
 * Probes a member whose port has refused a connection, directly and through other members at the same time.
 * `watching.ts` detects such a port.
 *
 * The node whose connection the port has refused is called a witness. The times below are for a `probeTimeout` of
 * 500 ms:
 *
 * ```text
 * time     witness                              other nodes
 * 0 ms     starts to ping the member
 * 125 ms   gossips a suspicion           ->     start their own probes, which run in parallel
 * 500 ms   declares the member dead      ->     accept the death once their own probe has failed too
 * ```
 *
 * An ack from the member ends the probe of the node that receives it.
 */
import * as MembershipMetrics from "../../metrics.ts"
import type { DetectorListener } from "../detection/failureDetector.ts"
import type { MembershipState } from "../membershipState.ts"
import type { Entry } from "../table/memberTable.ts"
import type { LocalHealth } from "./localHealth.ts"
import { sendPing } from "./pings.ts"
import type { SwimSettings } from "./settings.ts"

/**
 * The timeout of a probe is divided into this many steps, and each step repeats the ping. A few lost datagrams must not
 * make the probe fail, because the member is then declared dead without a suspicion timeout.
 *
 * The probe counts steps instead of reading the clock, so that a pause of this process does not use up the timeout.
 */
const steps = 20

/** The step in which a witness suspects the member. */
const suspicionStep = steps / 4

interface Probe {
  readonly target: Entry
  readonly nonce: number
  readonly incarnation: number
  readonly isWitness: boolean
  /**
   * Whether this node sends only one ping. In a large cluster, repeated pings from all nodes would flood the member.
   */
  readonly isSingle: boolean
}

export class RefusalProbes {
  readonly #state: MembershipState
  readonly #settings: SwimSettings
  readonly #listener: DetectorListener
  readonly #health: LocalHealth
  readonly #askOthers: (target: Entry, nonce: number) => void
  readonly #probes = new Map<Entry, Probe>()
  /**
   * For each member, the incarnation in which another node's report of a refusal has last started a probe. Further
   * copies of that report start no new probe.
   */
  readonly #followed = new WeakMap<Entry, number>()

  constructor(
    state: MembershipState,
    settings: SwimSettings,
    listener: DetectorListener,
    health: LocalHealth,
    askOthers: (target: Entry, nonce: number) => void
  ) {
    this.#state = state
    this.#settings = settings
    this.#listener = listener
    this.#health = health
    this.#askOthers = askOthers
  }

  /** Called when this node has seen the refusal. */
  witness(target: Entry): void {
    this.#begin(target, { isWitness: true })
  }

  /** Called when another node has reported the refusal. */
  follow(target: Entry): void {
    const { incarnation } = target.state
    if (this.#followed.get(target) === incarnation) return
    this.#followed.set(target, incarnation)
    this.#begin(target, { isWitness: false })
  }

  /** Returns whether a probe of the member's current incarnation is running. */
  has(target: Entry): boolean {
    return this.#probes.get(target)?.incarnation === target.state.incarnation
  }

  #begin(target: Entry, { isWitness }: Pick<Probe, "isWitness">): void {
    if (this.has(target)) return
    const isSingle = !isWitness && this.#state.isLarge && this.#health.score === 0
    const probe = { target, nonce: this.#state.nonce(), incarnation: target.state.incarnation, isWitness, isSingle }
    this.#probes.set(target, probe)
    if (!isSingle) this.#askOthers(target, probe.nonce)
    this.#step(probe, 0)
  }

  #step(probe: Probe, step: number): void {
    const { incarnation, isSingle, isWitness, nonce, target } = probe
    if (this.#probes.get(target) !== probe) return
    const isOver = target.isGone || this.#state.phase !== "running"
    if (isOver || !this.has(target) || step === steps) this.#probes.delete(target)
    if (isOver) return
    if (target.state.incarnation !== incarnation) {
      // The member has announced a new incarnation, which ends this probe. A witness that has not sent its suspicion
      // yet starts a new probe. There was nothing to refute yet, so the announcement does not show that the member has
      // survived: the process may have sent it just before it was killed.
      if (isWitness && step <= suspicionStep) this.witness(target)
      return
    }
    if (step === steps) {
      this.#state.context.count(MembershipMetrics.probes, { result: isWitness ? "refused" : "failed" })
      return isWitness ? this.#listener.onProcessEnded(target) : this.#listener.onNoAnswer(target)
    }
    if (isWitness && step === suspicionStep) this.#listener.onPortRefused(target)
    if (step === 0 || !isSingle) sendPing(this.#state, this.#settings, target, nonce)
    const delay = this.#health.scale(this.#settings.probeTimeout) / steps
    this.#state.context.setTimer(delay, () => this.#step(probe, step + 1))
  }

  /** Returns whether a nonce belongs to one of these probes. They ignore their nacks. */
  hasNonce(nonce: number): boolean {
    return this.#find(nonce) !== undefined
  }

  /** Handles an ack. Returns false if it does not belong to one of these probes. */
  onAck(nonce: number): boolean {
    const probe = this.#find(nonce)
    if (probe === undefined) return false
    this.#probes.delete(probe.target)
    this.#listener.onAnswer(probe.target)
    return true
  }

  #find(nonce: number): Probe | undefined {
    for (const probe of this.#probes.values()) if (probe.nonce === nonce) return probe
    return undefined
  }
}
