/**
 * The broadcast strategy push-then-pull (Mercier, Hayez and Matos 2017; see `PushThenPull.ts`). A rumor spreads in two
 * phases:
 *
 * ```text
 * a node that has the rumor        a random peer
 *   Rumor                     ->                    push phase: once in each round
 *
 *   IHave                     ->                    pull phase, with `pull: "announced"`
 *                             <-   IWant
 *   Rumor                     ->
 *
 *                             <-   Pull             pull phase, with `pull: "always"`: once in each round
 *   Rumor                     ->
 * ```
 *
 * The field `counter` of a pushed rumor is the number of rounds for which it has been pushed. From this number, each
 * node knows when the push phase ends.
 */
import type { Address } from "../../../Address.ts"
import { IdMap, IdSet } from "../../../internal/collections/idMap.ts"
import { ln } from "../../../internal/numbers/math.ts"
import type { Arrival, Host, Rumor, Strategy, StrategyInstance, StrategyMessage } from "../../Strategy.ts"
import { idsOf, packIds } from "../messages.ts"
import { lazyPushes } from "../pull/lazyPush.ts"
import { pullQuota } from "../pull/quota.ts"
import * as kinds from "./kinds.ts"

/** The decoded `PushThenPull.Options`, which explains each field. `roundInterval` is in milliseconds. */
interface Settings {
  readonly extraAnnouncements: number
  readonly pull: "announced" | "always"
  readonly roundInterval: number
}

export const makeStrategy = (settings: Settings): Strategy => ({
  kind: kinds.pushThenPull,
  name: "push-then-pull",
  roundInterval: settings.roundInterval,
  make: (host) => new PushThenPull(settings, host)
})

// -----------------------------------------------------------------------------
// formulas
// -----------------------------------------------------------------------------

/**
 * Pushing to random peers stops once this many nodes have the rumor. Below this limit, few pushes reach a node that
 * already has it.
 */
export const pushLimit = (nodes: number): number => nodes <= 2 ? nodes : nodes / ln(nodes)

/** Number of rounds in which nodes push a rumor. Each node pushes it to one peer per round. */
export const pushRounds = (nodes: number): number => {
  const limit = pushLimit(nodes)
  let rounds = 0
  for (let reached = 2; reached <= limit; reached *= 2) rounds++
  // at least one round, because the other nodes can pull a rumor only after it was pushed
  return Math.max(1, rounds)
}

/** Number of rounds in which a node answers pulls with a rumor. The rumor normally reaches all nodes sooner. */
const pullRounds = (pushRounds: number): number => 2 * pushRounds + 8

/** Maximum number of ids in a `Pull`. If there are more rumors, the list contains the latest ones. */
const maxHave = 128

/** Maximum number of rumors that a node pushes in answer to one `Pull`. */
const maxPulled = 32

// -----------------------------------------------------------------------------
// instance
// -----------------------------------------------------------------------------

/** A rumor that this node is still spreading. */
interface ActiveRumor {
  readonly rumor: Rumor
  /** The round in which the rumor arrived. */
  readonly arrivedIn: number
  /**
   * Number of rounds in which other nodes had pushed the rumor before it arrived here. `Infinity` if this node does not
   * push it.
   */
  readonly rounds: number
}

class PushThenPull implements StrategyInstance {
  readonly #settings: Settings
  readonly #host: Host
  /** The rumors that this node is spreading, in order of arrival. */
  readonly #active = new IdMap<ActiveRumor>()
  readonly #pulls = pullQuota()
  /** The round for which `#pulls` counts. */
  #quotaRound = NaN

  constructor(settings: Settings, host: Host) {
    this.#settings = settings
    this.#host = host
    if (settings.pull === "always") host.requestRounds()
  }

  onRumor(rumor: Rumor, { counter, from, requested }: Arrival): void {
    const isPushed = !requested && !rumor.isLarge
    const roundsIfPushed = from === undefined ? 0 : counter ?? Infinity
    const rounds = isPushed ? roundsIfPushed : Infinity
    this.#active.set(rumor.id, { rumor, arrivedIn: this.#host.round, rounds })
    this.#host.requestRounds()
  }

  onRound(): boolean {
    if (this.#settings.pull === "always") this.#pull()
    const { members, round, selector } = this.#host
    const pushing = pushRounds(members.size + 1)
    for (const { arrivedIn, rounds, rumor } of this.#active.values()) {
      // do not spread a rumor in the round in which it arrived
      if (arrivedIn >= round) continue
      const age = rounds + round - arrivedIn
      if (age <= pushing) {
        for (const peer of selector.next(1)) this.#host.push(peer.address, rumor, { counter: age })
      } else if (this.#settings.pull === "announced") {
        this.#active.delete(rumor.id)
        this.#host.lazyPush(rumor, lazyPushes(members.size + 1, this.#settings.extraAnnouncements))
      } else if (round - arrivedIn > 2 * pullRounds(pushing)) {
        // The rumor outlasts its pull phase here, so that `#pull` still lists it for the peers that have got it later.
        this.#active.delete(rumor.id)
      }
    }
    return this.#settings.pull === "always" || this.#active.size > 0
  }

  // ---------------------------------------------------------------------------
  // pull
  // ---------------------------------------------------------------------------

  #pull(): void {
    const [peer] = this.#host.selector.next(1)
    if (peer === undefined) return
    const have = [...this.#active.keys()].slice(-maxHave)
    this.#host.send(peer.address, {
      _tag: "Pull",
      strategy: kinds.pushThenPull,
      ...(have.length === 0 ? undefined : { have: packIds(have) })
    })
  }

  receive(message: StrategyMessage, from: Address): void {
    if (message._tag !== "Pull") return
    const { members, round } = this.#host
    const pushing = pushRounds(members.size + 1)
    if (this.#quotaRound !== round) {
      this.#quotaRound = round
      this.#pulls.reset()
    }
    if (!this.#pulls.take(from)) return this.#host.drop("TooManyPulls")
    const have = new IdSet(idsOf(message.have))
    const isListComplete = have.size < maxHave
    const since = isListComplete ? -Infinity : this.#earliest(have)
    let room = maxPulled
    for (const { arrivedIn, rounds, rumor } of this.#active.values()) {
      if (room === 0) return
      const mayPeerHaveIt = have.has(rumor.id) || rumor.localPublishTime < since
      const isPullPhaseOver = round - arrivedIn > pullRounds(pushing)
      if (mayPeerHaveIt || isPullPhaseOver) continue
      // As in the paper, do not answer with a rumor that is still in its push phase, or that has arrived in this round.
      if (arrivedIn >= round || rounds + round - arrivedIn <= pushing) continue
      room--
      this.#host.push(from, rumor, { requested: true })
    }
  }

  /**
   * Returns the publication time of the oldest rumor that a peer has listed in a full `Pull`. The caller sends no older
   * rumors, because the peer may have them although their ids did not fit into the list.
   */
  #earliest(have: IdSet): number {
    let earliest = Infinity
    for (const id of have) earliest = Math.min(earliest, this.#host.rumor(id)?.localPublishTime ?? Infinity)
    return earliest
  }

  forget(ids: ReadonlyArray<number>): void {
    for (const id of ids) this.#active.delete(id)
  }

  onDuplicate(): void {}
}
