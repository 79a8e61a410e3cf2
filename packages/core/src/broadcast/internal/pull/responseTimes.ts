import type { Address } from "../../../Address.ts"
import { RecentMap } from "../../../internal/collections/recentMap.ts"

/** Maximum number of peers whose response times are kept. */
const maxPeers = 1024

/** Bounds for a request timeout, in milliseconds. */
export const minTimeout = 250
const maxTimeout = 2000

/** Weight of a new sample in the average. */
const gain = 1 / 8

/**
 * Measures how fast each peer responds, and derives request timeouts from it.
 *
 * A node asks the next peer when a request times out. With a fixed timeout, a node with a slow link would request the
 * same data from several peers at once. At most one request to each peer is measured at a time.
 */
export class ResponseTimes {
  readonly #measured = new RecentMap<Address, { readonly id: number; readonly sentAt: number }>(maxPeers)
  readonly #times = new RecentMap<Address, number>(maxPeers)
  /** The average response time of all peers. Used for a peer that has not responded yet. */
  #average = 0

  /** Returns the timeout for a request to a peer in milliseconds: twice its last response time. */
  timeout(peer: Address): number {
    return Math.min(maxTimeout, Math.max(minTimeout, 2 * (this.#times.get(peer) ?? this.#average)))
  }

  /** Records that a rumor was requested. */
  sent(peer: Address, id: number, now: number): void {
    const measured = this.#measured.get(peer)
    if (measured === undefined || now - measured.sentAt > 2 * maxTimeout) {
      this.#measured.set(peer, { id, sentAt: now })
    }
  }

  /** Records that a rumor has arrived. */
  received(peer: Address, id: number, now: number): void {
    const measured = this.#measured.get(peer)
    if (measured?.id !== id) return
    this.#measured.delete(peer)
    const time = now - measured.sentAt
    this.#times.set(peer, time)
    this.#average += gain * (time - this.#average)
  }
}
