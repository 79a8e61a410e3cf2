/**
 * Our model of how hashicorp/memberlist spreads user messages, for comparison. It runs none of memberlist's code, so its
 * figures are not measurements of that library.
 *
 * A node adds rumors to datagrams that it sends anyway. In addition, it sends a datagram with rumors to `gossipNodes`
 * peers in each round. The rumors that the node has sent least often come first. After
 * `retransmitMultiplier · ceil(log10(n + 1))` transmissions of a rumor, the node stops sending it. No node tells its
 * peers which rumors it has, so each node gets a rumor about eight times.
 */
import type { Host, Rumor, Strategy, StrategyInstance } from "@effect-gossip/core/Strategy"

export interface Options {
  /** Time between two rounds of gossip, in milliseconds. */
  readonly roundInterval: number
  /** Number of peers that a node contacts in each round. */
  readonly gossipNodes: number
  readonly retransmitMultiplier: number
  /** Whether a node sends a new rumor immediately. If false, it waits for the next round, as memberlist does. */
  readonly eager: boolean
}

/** The values of memberlist's `DefaultLANConfig`, except for `eager`. */
export const defaults: Options = { roundInterval: 200, gossipNodes: 3, retransmitMultiplier: 4, eager: true }

export const make = (options: Partial<Options> = {}): Strategy => {
  const all = { ...defaults, ...options }
  // the id that this strategy had when it was part of the library
  return { kind: 4, name: "piggyback", roundInterval: all.roundInterval, make: (host) => new Piggyback(all, host) }
}

interface QueuedRumor {
  readonly rumor: Rumor
  transmissions: number
}

class Piggyback implements StrategyInstance {
  readonly #options: Options
  readonly #host: Host
  readonly #queue = new Map<number, QueuedRumor>()

  constructor(options: Options, host: Host) {
    this.#options = options
    this.#host = host
  }

  /** memberlist's `retransmitLimit`. */
  get #limit(): number {
    return this.#options.retransmitMultiplier * Math.ceil(Math.log10(this.#host.members.size + 2))
  }

  onRumor(rumor: Rumor): void {
    this.#queue.set(rumor.id, { rumor, transmissions: 0 })
    this.#host.requestRounds()
    if (this.#options.eager) this.#gossip()
  }

  forget(ids: ReadonlyArray<number>): void {
    for (const id of ids) this.#queue.delete(id)
  }

  onDuplicate(): void {}
  receive(): void {}

  onRound(): boolean {
    if (this.#queue.size === 0) return false
    this.#gossip()
    return true
  }

  #gossip(): void {
    for (const { address } of this.#host.selector.next(this.#options.gossipNodes)) {
      this.#host.gossip(address)
      const large = this.#next().filter(({ rumor }) => rumor.isLarge)
      if (large.length > 0) this.#host.announce(address, large.map((queued) => this.#transmit(queued)))
    }
  }

  piggyback(room: number): ReadonlyArray<Uint8Array> {
    const messages: Array<Uint8Array> = []
    let left = room
    for (const queued of this.#next()) {
      if (queued.rumor.isLarge) continue
      const message = this.#host.encode(queued.rumor).slice()
      if (message.length > left) continue
      left -= message.length
      messages.push(message)
      this.#transmit(queued)
    }
    return messages
  }

  /** Returns the queued rumors. The rumors that were sent least often come first. */
  #next(): ReadonlyArray<QueuedRumor> {
    return [...this.#queue.values()].sort((a, b) => a.transmissions - b.transmissions)
  }

  #transmit(queued: QueuedRumor): Rumor {
    const { rumor } = queued
    this.#queue.delete(rumor.id)
    // insert at the end, behind the rumors with the same number of transmissions
    if (++queued.transmissions < this.#limit) this.#queue.set(rumor.id, queued)
    return rumor
  }
}
