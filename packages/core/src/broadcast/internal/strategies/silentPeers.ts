/**
 * Remembers the pushes of rumor mongering that have no answer yet, so that a node can repeat their ids.
 *
 * If answers start the contacts, all nodes lose interest in a rumor within a few round trips. A peer that is cut off for
 * that moment would have to wait for anti-entropy.
 */
import type { Address } from "../../../Address.ts"
import { IdMap } from "../../../internal/collections/idMap.ts"
import { RecentMap } from "../../../internal/collections/recentMap.ts"
import type { Rumor } from "../../Strategy.ts"

/** Maximum number of peers with unanswered pushes. */
const maxPeers = 256

interface Push {
  readonly rumor: Rumor
  readonly round: number
  repeats: number
}

export interface Repetition {
  readonly to: Address
  readonly rumors: ReadonlyArray<Rumor>
}

export class SilentPeers {
  readonly #maxRumors: number
  readonly #maxRepeats: number
  /** The unanswered pushes of each peer. The peer whose turn is next comes first. */
  readonly #peers = new RecentMap<Address, IdMap<Push>>(maxPeers)

  /** @param maxRumors the number of a peer's latest rumors to remember, which is the size of one contact */
  constructor(maxRumors: number, maxRepeats: number) {
    this.#maxRumors = maxRumors
    this.#maxRepeats = maxRepeats
  }

  get isEmpty(): boolean {
    return this.#peers.size === 0
  }

  onPush(to: Address, rumor: Rumor, round: number): void {
    const pushes = this.#peers.getOrInsertComputed(to, () => new IdMap<Push>(new RecentMap(this.#maxRumors)))
    if (!pushes.has(rumor.id)) pushes.set(rumor.id, { rumor, round, repeats: 0 })
  }

  /** Stops repeating these rumors to a peer. */
  remove(peer: Address, ids: ReadonlyArray<number>): void {
    const pushes = this.#peers.get(peer)
    if (pushes === undefined) return
    for (const id of ids) pushes.delete(id)
    if (pushes.size === 0) this.#peers.delete(peer)
  }

  forget(ids: ReadonlyArray<number>): void {
    for (const peer of [...this.#peers.keys()]) this.remove(peer, ids)
  }

  /**
   * Returns the pushes to repeat in this round: those to one peer that have had no answer for a whole round. So late
   * answers, as from overloaded peers, cost at most one further contact in each round.
   */
  takeRepetition(round: number): Repetition | undefined {
    for (const [to, pushes] of this.#peers) {
      const overdue = [...pushes.values()].filter((push) => round - push.round > 1)
      if (overdue.length === 0) continue
      for (const push of overdue) push.repeats++
      // Setting a key again moves it to the end, so the next round begins with the other peers.
      this.#peers.set(to, pushes)
      this.remove(to, overdue.filter(({ repeats }) => repeats === this.#maxRepeats).map(({ rumor }) => rumor.id))
      return { to, rumors: overdue.map(({ rumor }) => rumor) }
    }
    return undefined
  }
}
