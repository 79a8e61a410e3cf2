/**
 * Chooses the relays for an indirect probe (see `indirectProbes.ts`).
 *
 * It prefers two peers that have worked before: the one that last forwarded an ack of this target, and the one that last
 * forwarded any ack. With random relays alone, a node with few working links would often ask only peers that it cannot
 * reach, and then suspect a healthy target.
 */
import type { MembershipState } from "../membershipState.ts"
import type { Entry } from "../table/memberTable.ts"

export class RelayChoice {
  readonly #state: Pick<MembershipState, "choosePeers">
  /** Maps each member that did not answer directly to the peer that last forwarded its ack. */
  readonly #relays = new Map<Entry, Entry>()
  /** The peer that last forwarded an ack from any member. */
  #lastRelay: Entry | undefined

  constructor(state: Pick<MembershipState, "choosePeers">) {
    this.#state = state
  }

  /** Returns up to `count` different members that are not suspected. */
  choose(target: Entry, count: number): Array<Entry> {
    const isEligible = (peer: Entry) => peer !== target && peer.state.status === "Alive"
    const preferred = new Set<Entry>()
    for (const relay of [this.#relays.get(target), this.#lastRelay]) {
      if (relay !== undefined && isEligible(relay) && preferred.size < count) preferred.add(relay)
    }
    const others = this.#state.choosePeers(count - preferred.size, (peer) => !preferred.has(peer) && isEligible(peer))
    return [...preferred, ...others]
  }

  /** @param relay the member that has forwarded the ack, or undefined if the target has answered directly */
  onAck(target: Entry, relay: Entry | undefined): void {
    if (relay === undefined) {
      this.#relays.delete(target)
      return
    }
    this.#relays.set(target, relay)
    this.#lastRelay = relay
  }

  /** Called when a member was removed from the table. */
  forget(entry: Entry): void {
    this.#relays.delete(entry)
    if (this.#lastRelay === entry) this.#lastRelay = undefined
    for (const [target, relay] of this.#relays) if (relay === entry) this.#relays.delete(target)
  }
}
