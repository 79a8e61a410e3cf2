/**
 * Send queues of links with limited bandwidth.
 *
 * A queue contains no data. It stores only two times: when the link will have sent everything (`busyUntil`), and when
 * it will have sent the waiting datagrams (`datagramsUntil`).
 */
import type { Address } from "@effect-gossip/core/Address"

/** Longest delay in a queue, in milliseconds. The limit keeps sums of delays finite. */
const day = 86_400_000

/** The send queue of one direction of a link. Times are in milliseconds, bandwidths in bytes per second. */
export class LinkQueue {
  #bandwidth = Infinity
  #busyUntil = 0
  #datagramsUntil = 0

  /**
   * Adds a datagram to the queue. Returns the time at which it will have been sent, or `LinkFull` if it does not
   * fit. `capacity` is the size of the queue in bytes.
   *
   * A datagram waits behind at most `capacity / 2` bytes of TCP data, even if a connection still has megabytes to send.
   * The reason is that a real TCP sender queues only a part of its data, and holds the rest back until acknowledgements
   * arrive.
   */
  addDatagram(now: number, size: number, bandwidth: number, capacity: number): number | "LinkFull" {
    this.#setBandwidth(now, bandwidth)
    const behindConnections = Math.min(this.#busyUntil, now + duration(capacity / 2, bandwidth))
    const start = Math.max(now, this.#datagramsUntil, behindConnections)
    const waiting = Math.round((start - now) * bandwidth / 1000)
    if (start > now && waiting + size > capacity) return "LinkFull"
    this.#busyUntil = this.#busyUntilAfter(now, size, bandwidth)
    this.#datagramsUntil = Math.min(start + duration(size, bandwidth), now + day)
    return this.#datagramsUntil
  }

  /** Adds `size` bytes of a TCP connection to the queue. Returns the time at which they will have been sent. */
  addTcpData(now: number, size: number, bandwidth: number): number {
    this.#setBandwidth(now, bandwidth)
    this.#busyUntil = this.#busyUntilAfter(now, size, bandwidth)
    return this.#busyUntil
  }

  isIdle(now: number): boolean {
    return this.#busyUntil <= now
  }

  #busyUntilAfter(now: number, size: number, bandwidth: number): number {
    return Math.min(Math.max(now, this.#busyUntil) + duration(size, bandwidth), now + day)
  }

  /** Changes the bandwidth. The number of waiting bytes stays the same, so the time to send them changes. */
  #setBandwidth(now: number, bandwidth: number): void {
    if (this.#bandwidth === bandwidth) return
    const rescale = (until: number) =>
      until <= now ? now : now + Math.min((until - now) * (this.#bandwidth / bandwidth), day)
    this.#busyUntil = rescale(this.#busyUntil)
    this.#datagramsUntil = rescale(this.#datagramsUntil)
    this.#bandwidth = bandwidth
  }
}

const duration = (size: number, bandwidth: number): number => size * 1000 / bandwidth

/** A sender removes idle queues only if it has at least this many queues. */
export const minLimit = 64

/** The queues of one sender. Idle queues can be removed, because a new queue behaves like an idle one. */
export class LinkQueues {
  readonly #queues = new Map<Address, LinkQueue>()
  #limit = minLimit

  getOrAdd(address: Address, now: number): LinkQueue {
    let queue = this.#queues.get(address)
    if (queue !== undefined) return queue
    if (this.#queues.size >= this.#limit) {
      for (const [address, queue] of this.#queues) {
        if (queue.isIdle(now)) this.#queues.delete(address)
      }
      // look for idle queues again when the number of queues has doubled, so that adding a queue takes amortized
      // constant time
      this.#limit = Math.max(minLimit, 2 * this.#queues.size)
    }
    queue = new LinkQueue()
    this.#queues.set(address, queue)
    return queue
  }

  get size(): number {
    return this.#queues.size
  }
}
