/**
 * The median-counter algorithm (Karp, Schindelhauer, Shenker and Vöcking 2000, "Randomized rumor spreading"), for
 * comparison.
 *
 * In each round every node calls a random peer. The two nodes push their rumors to each other, each rumor with a
 * counter. A node is in one of four states for each rumor:
 *
 * - **A**: it does not have the rumor.
 * - **B**: it spreads the rumor. The counter of the rumor starts at 1. It increases after a round in which most
 *   partners had the same or a higher counter (the median rule). A partner without the rumor counts as having a lower
 *   counter.
 * - **C**: it spreads the rumor for `coolingRounds` more rounds. A node enters this state when its counter exceeds
 *   `counterMax`, or when it meets a node in this state.
 * - **D**: it no longer spreads the rumor. A node enters this state at the latest 4 log2 n rounds after it got the
 *   rumor.
 *
 * All nodes get the rumor within O(ln n) rounds with high probability, at a cost of O(n ln ln n) payloads. In practice,
 * a node sends 10 to 15 payloads, compared with only 1 with push-then-pull. Nodes call each other in every round, even
 * without rumors.
 */
import type { Address } from "@effect-gossip/core/Address"
import type { Arrival, Host, Rumor, Strategy, StrategyInstance, StrategyMessage } from "@effect-gossip/core/Strategy"

export interface Options {
  /** The highest counter in state B. Default: ln ln n, rounded up. */
  readonly counterMax?: number
  /** Number of rounds in state C. Default: ln ln n, rounded up. */
  readonly coolingRounds?: number
  /** Milliseconds between two calls. */
  readonly roundInterval: number
}

// the id that this strategy had when it was part of the library
const kind = 5

export const make = (options: Options): Strategy => ({
  kind,
  name: "median-counter",
  roundInterval: options.roundInterval,
  make: (host) => new MedianCounter(options, host)
})

/** Maximum number of rounds for which a node spreads a rumor, as a multiple of log2 n. */
const maxRounds = 4

/** The counter of a node in state C. This number is higher than any counter in state B. */
const cooling = 0xff

/** A rumor in state B or C. */
interface ActiveRumor {
  readonly rumor: Rumor
  /** The round in which the rumor arrived. The node spreads it from the next round on. */
  readonly arrivedIn: number
  counter: number
  /** Number of rounds for which the rumor has been in state C. */
  cooled: number
  /**
   * Number of partners in this round with the same or a higher counter. `lower` counts partners with a lower counter or
   * without the rumor.
   */
  higher: number
  lower: number
  /** Whether a partner in this round was in state C. */
  metCooling: boolean
  /** The last partner that pushed the rumor in this round. */
  from: Address | undefined
  /** Whether the partner that this node called has pushed the rumor. */
  isAnswered: boolean
}

class MedianCounter implements StrategyInstance {
  readonly #options: Options
  readonly #host: Host
  readonly #active = new Map<number, ActiveRumor>()
  #called: Address | undefined
  #round = NaN

  constructor(options: Options, host: Host) {
    this.#options = options
    this.#host = host
    host.requestRounds()
  }

  onRumor(rumor: Rumor, { counter, from }: Arrival): void {
    this.#updateRound()
    this.#active.set(rumor.id, {
      rumor,
      arrivedIn: this.#round,
      counter: counter === cooling ? cooling : 1,
      cooled: 0,
      higher: 0,
      lower: 0,
      metCooling: false,
      from,
      isAnswered: false
    })
  }

  onDuplicate(rumor: Rumor, from: Address, counter: number | undefined): void {
    this.#updateRound()
    const active = this.#active.get(rumor.id)
    if (active === undefined) return
    active.from = from
    if (counter === cooling) active.metCooling = true
    if (active.arrivedIn === this.#round) return
    if (from === this.#called) active.isAnswered = true
    if (counter !== undefined && counter >= active.counter) active.higher++
    else active.lower++
  }

  forget(ids: ReadonlyArray<number>): void {
    for (const id of ids) this.#active.delete(id)
  }

  /** Handles a call from a peer. The caller's rumors arrive before this message. */
  receive(message: StrategyMessage, from: Address): void {
    this.#updateRound()
    if (message._tag !== "Pull") return
    // if the caller has not pushed a rumor, assume that the caller does not have it
    for (const active of this.#active.values()) if (active.from !== from) active.lower++
    this.#push(from)
  }

  onRound(): boolean {
    this.#updateRound()
    const [peer] = this.#host.selector.next(1)
    if (peer === undefined) return true
    this.#called = peer.address
    this.#push(peer.address)
    this.#host.send(peer.address, { _tag: "Pull", strategy: kind })
    return true
  }

  #push(to: Address): void {
    for (const { arrivedIn, counter, rumor } of this.#active.values()) {
      if (arrivedIn !== this.#round) this.#host.push(to, rumor, { counter })
    }
  }

  /** Ends the previous round if a new round has started. */
  #updateRound(): void {
    const { round } = this.#host
    if (round === this.#round) return
    const ended = this.#round
    const hasCalled = this.#called !== undefined
    this.#round = round
    this.#called = undefined
    if (this.#active.size === 0) return
    const lnN = Math.log(Math.max(3, this.#host.members.size + 1))
    const auto = Math.max(1, Math.ceil(Math.log(lnN)))
    const { coolingRounds = auto, counterMax = auto } = this.#options
    const limit = Math.ceil(maxRounds * lnN / Math.LN2)
    for (const [id, active] of this.#active) {
      if (active.arrivedIn !== ended) this.#applyMedianRule(active, hasCalled, counterMax)
      else if (active.metCooling) active.counter = cooling
      if (active.cooled >= coolingRounds || round - active.arrivedIn > limit) this.#active.delete(id)
      active.higher = active.lower = 0
      active.metCooling = active.isAnswered = false
      active.from = undefined
    }
  }

  #applyMedianRule(active: ActiveRumor, hasCalled: boolean, counterMax: number): void {
    if (active.counter === cooling) {
      active.cooled++
      return
    }
    if (hasCalled && !active.isAnswered) active.lower++
    if (active.metCooling || (active.higher > active.lower && ++active.counter > counterMax)) active.counter = cooling
  }
}
