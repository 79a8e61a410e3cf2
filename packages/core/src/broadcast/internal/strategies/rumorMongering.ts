/**
 * The broadcast strategy rumor mongering (Demers et al. 1987 §1.4). `RumorMongering.ts` explains its options.
 *
 * In each round, a node makes a _contact_: it exchanges rumors with one peer. A rumor is _hot_ while the node spreads
 * it. By default, the node stops spreading a rumor after `k` contacts in a row in which the peer already had it.
 *
 * ```text
 * this node            peer
 *   Rumor         ->                   mode `push`
 *                 <-   Feedback        the rumor was `fresh` or `known`
 *
 *   Pull          ->                   mode `pull`
 *                 <-   Rumor
 *   Feedback      ->
 *
 *   Offer         ->                   mode `push` with a `connectionLimit`
 *                 <-   Pull            accepts the contact; or Feedback with `refused`
 *   Rumor         ->
 * ```
 *
 * After a refusal, the node can try other peers in the same round, which the paper calls _hunting_.
 *
 * With the default options, a node does not wait for the next round. `answerDriven.ts` adds that to this file.
 */
import type { Address } from "../../../Address.ts"
import { IdMap, IdSet } from "../../../internal/collections/idMap.ts"
import { RecentMap } from "../../../internal/collections/recentMap.ts"
import type { Arrival, Host, Rumor, StrategyInstance, StrategyMessage } from "../../Strategy.ts"
import { idsOf, packIds } from "../messages.ts"
import { pullQuota } from "../pull/quota.ts"
import * as kinds from "./kinds.ts"

/** The decoded `RumorMongering.Options`, which explains each field. `roundInterval` is in milliseconds. */
export interface Settings {
  readonly mode: "push" | "pull" | "pushPull"
  readonly interest: "feedback" | "blind"
  readonly stop: "counter" | "coin"
  readonly k: number
  readonly connectionLimit: number
  readonly hunting: number
  readonly roundInterval: number
  readonly eager: boolean
}

/**
 * Maximum number of rumors that a node spreads at the same time. If more rumors arrive, the node stops spreading the
 * oldest one.
 */
const maxHot = 1024

/** Maximum number of rumors that a node sends in one contact. The others wait until the next contact. */
export const maxPerContact = 64

/** Maximum number of peers with an unanswered offer from this node. */
const maxOffers = 256

export type Of<Tag extends StrategyMessage["_tag"]> = Extract<StrategyMessage, { readonly _tag: Tag }>

/** A rumor that this node spreads. For this rumor, the node is in the state that Demers et al. call infective. */
export interface HotRumor {
  readonly rumor: Rumor
  /** The round in which the rumor arrived. */
  readonly arrivedIn: number
  /** Number of consecutive contacts that counted towards `k`. */
  counter: number
  /**
   * Whether the node has sent the rumor in this round. `wasNew` and `wasKnown` record the feedback from peers in this
   * round.
   */
  isSent: boolean
  wasNew: boolean
  wasKnown: boolean
}

/** Whether a node pushes a rumor as soon as it has it. A limit of connections counts by rounds, and so excludes that. */
export const pushesOnArrival = ({ connectionLimit, eager, mode }: Settings): boolean =>
  eager && mode !== "pull" && connectionLimit === Infinity

export class RumorMongering implements StrategyInstance {
  readonly #settings: Settings
  protected readonly host: Host
  readonly #pushes: boolean
  readonly #pulls: boolean
  readonly #pushesOnArrival: boolean
  /**
   * The rumors that this node is spreading, in order of arrival. If they do not all fit into one contact, the rumors
   * that were sent move to the end.
   */
  protected readonly hot = new IdMap<HotRumor>(new RecentMap(maxHot))

  // the state of one round
  #round = NaN
  readonly #arrived = new IdSet()
  readonly #accepted = pullQuota()
  /** Peers to which this node has offered a contact in this round, and that have not responded yet. */
  readonly #offered = new Set<Address>()
  #huntsLeft = 0

  constructor(settings: Settings, host: Host) {
    this.#settings = settings
    this.host = host
    this.#pushes = settings.mode !== "pull"
    this.#pulls = settings.mode !== "push"
    this.#pushesOnArrival = pushesOnArrival(settings)
    // in pull mode, a node pulls in every round, even if it has no rumors
    if (this.#pulls) host.requestRounds()
  }

  // ---------------------------------------------------------------------------
  // rumors
  // ---------------------------------------------------------------------------

  onRumor(rumor: Rumor, { from }: Arrival): void {
    this.updateRound()
    this.#arrived.add(rumor.id)
    const hot = { rumor, arrivedIn: this.#round, counter: 0, isSent: false, wasNew: false, wasKnown: false }
    this.hot.set(rumor.id, hot)
    if (from !== undefined) this.sendFeedback(from, rumor.id, true)
    this.host.requestRounds()
    if (this.#pushesOnArrival) this.pushOnArrival(hot, from)
  }

  protected pushOnArrival(hot: HotRumor, _from: Address | undefined): void {
    const [peer] = this.host.selector.next(1)
    if (peer !== undefined) this.push(peer.address, hot)
  }

  // All contacts in a round count as simultaneous, so a rumor that first arrived in this round is reported as new to
  // every sender.
  onDuplicate(rumor: Rumor, from: Address): void {
    this.updateRound()
    this.sendFeedback(from, rumor.id, this.#arrived.has(rumor.id))
  }

  forget(ids: ReadonlyArray<number>): void {
    for (const id of ids) this.hot.delete(id)
  }

  protected sendFeedback(to: Address, id: number, wasNew: boolean): void {
    if (this.#settings.interest !== "blind") this.host.send(to, this.feedback(packIds([id]), wasNew))
  }

  protected feedback(ids: Uint8Array, wasNew: boolean): Of<"Feedback"> {
    const strategy = kinds.rumorMongering
    return wasNew ? { _tag: "Feedback", strategy, fresh: ids } : { _tag: "Feedback", strategy, known: ids }
  }

  // ---------------------------------------------------------------------------
  // messages
  // ---------------------------------------------------------------------------

  receive(message: StrategyMessage, from: Address): void {
    this.updateRound()
    switch (message._tag) {
      case "Feedback":
        return this.onFeedback(message, from)
      case "Pull":
        return this.#onPull(message, from)
      case "Offer":
        return this.#onOffer(message, from)
    }
  }

  protected onFeedback({ fresh, known, refused }: Of<"Feedback">, from: Address): void {
    for (const id of idsOf(fresh)) {
      const hot = this.hot.get(id)
      if (hot !== undefined) hot.wasNew = true
    }
    for (const id of idsOf(known)) {
      const hot = this.hot.get(id)
      if (hot !== undefined) hot.wasKnown = true
    }
    if (refused === undefined || !this.#offered.has(from)) return
    this.#offered.delete(from)
    if (this.#huntsLeft === 0) return
    this.#huntsLeft--
    const [peer] = this.host.selector.next(1)
    if (peer !== undefined) this.#contact(peer.address)
  }

  #onPull({ have }: Of<"Pull">, from: Address): void {
    const isAnswerToOffer = this.#pushes && this.#offered.delete(from)
    if (!isAnswerToOffer && !this.#tryAccept(from)) {
      if (this.#settings.connectionLimit !== Infinity) {
        this.host.send(from, { _tag: "Feedback", strategy: kinds.rumorMongering, refused: packIds([]) })
      }
      return
    }
    const known = new IdSet(idsOf(have))
    for (const hot of this.nextRumors()) if (!known.has(hot.rumor.id)) this.push(from, hot)
  }

  #onOffer({ ids }: Of<"Offer">, from: Address): void {
    const strategy = kinds.rumorMongering
    if (!this.#tryAccept(from)) return this.host.send(from, { _tag: "Feedback", strategy, refused: ids })
    if (this.#pulls) {
      const offered = new IdSet(idsOf(ids))
      for (const hot of this.nextRumors()) if (!offered.has(hot.rumor.id)) this.push(from, hot)
    }
    this.host.send(from, { _tag: "Pull", strategy })
  }

  /** Returns whether this node accepts another contact from a peer in this round. */
  #tryAccept(from: Address): boolean {
    if (this.#accepted.count >= this.#settings.connectionLimit) return false
    if (this.#accepted.take(from)) return true
    this.host.drop("TooManyPulls")
    return false
  }

  // ---------------------------------------------------------------------------
  // rounds
  // ---------------------------------------------------------------------------

  onRound(): boolean {
    this.updateRound()
    if (this.#pulls || this.hot.size > 0) {
      this.#huntsLeft = this.#settings.hunting
      const [peer] = this.host.selector.next(1)
      if (peer !== undefined) this.#contact(peer.address)
    }
    return this.#pulls || this.hot.size > 0
  }

  /** Ends the previous round if a new one has begun. */
  protected updateRound(): void {
    const { round } = this.host
    if (round === this.#round) return
    this.#round = round
    this.#arrived.clear()
    this.#accepted.reset()
    this.#offered.clear()
    for (const [id, hot] of this.hot) {
      const hasLostInterest = this.evaluateContacts(hot)
      if (hasLostInterest) this.hot.delete(id)
    }
  }

  /** Evaluates and resets the contacts with a rumor. Returns whether the node should stop spreading it. */
  protected evaluateContacts(hot: HotRumor): boolean {
    const { interest, k, stop } = this.#settings
    const { isSent, rumor, wasKnown, wasNew } = hot
    hot.isSent = false
    hot.wasNew = false
    hot.wasKnown = false
    if (interest === "feedback") {
      if (wasNew) {
        hot.counter = 0
        return false
      }
      // The contact counts only if a peer already had the rumor. For a large rumor, missing feedback is taken to mean
      // that too: such a rumor is only announced, and a peer that already has it does not respond.
      if (!wasKnown && !(rumor.isLarge && isSent)) return false
    } else if (!isSent) return false
    if (stop === "coin") return this.host.random.nextDoubleUnsafe() * k < 1
    hot.counter++
    return hot.counter >= k
  }

  #contact(to: Address): void {
    const strategy = kinds.rumorMongering
    const rumors = this.#pushes ? this.nextRumors() : []
    const ids = rumors.map(({ rumor }) => rumor.id)
    if (this.#settings.connectionLimit !== Infinity && this.#offered.size < maxOffers) {
      // the peer answers with `Pull` or `Feedback`
      this.#offered.add(to)
      if (this.#pushes && (ids.length > 0 || this.#pulls)) {
        return this.host.send(to, { _tag: "Offer", strategy, ids: packIds(ids) })
      }
    }
    for (const hot of rumors) this.push(to, hot)
    if (!this.#pulls) return
    this.host.send(to, ids.length === 0 ? { _tag: "Pull", strategy } : { _tag: "Pull", strategy, have: packIds(ids) })
  }

  protected push(to: Address, hot: HotRumor): void {
    hot.isSent = true
    this.host.push(to, hot.rumor)
  }

  /**
   * Returns the rumors for the next contact. If the option `eager` is off, a rumor waits until the round after its
   * arrival.
   */
  protected nextRumors(): Array<HotRumor> {
    const rumors: Array<HotRumor> = []
    for (const hot of this.hot.values()) {
      if (!this.#settings.eager && hot.arrivedIn === this.#round) continue
      rumors.push(hot)
      if (rumors.length === maxPerContact) break
    }
    if (rumors.length < this.hot.size) {
      // Setting a key again moves it to the end of a `RecentMap`, so the next contact begins with the other rumors.
      for (const hot of rumors) {
        this.hot.set(hot.rumor.id, hot)
      }
    }
    return rumors
  }
}
