/**
 * Calculates the maximum size of requests and responses from the measured speed of the link to each peer.
 *
 * An exchange fails if it takes longer than the timeout of the transport. To avoid this timeout, requests and responses
 * are kept small enough that the link transfers them in about `targetTime`. The speed of each direction is measured
 * separately.
 */
import type { Address } from "../../Address.ts"

/**
 * The intended duration of a request or a response, in milliseconds. This duration is much shorter than the timeout of
 * 10 s, because several exchanges can share the link.
 */
const targetTime = 1500

/**
 * The limit before the first measurement, in bytes. A message of this size can contain the table of a few thousand
 * members.
 */
const initialSize = 256 * 1024

/**
 * The limit after the first exchange with a peer, in bytes, if that exchange was too small to measure the link speed. A
 * link of 64 kbit/s transfers this size in 4 s.
 */
const provenSize = 32 * 1024

/** The lowest limit, in bytes. A link of 64 kbit/s transfers this size in 2 s. */
const leastSize = 16 * 1024

/**
 * If an exchange fails in less than this time, in milliseconds, the failure does not lower the limit. Such a quick
 * failure cannot be caused by a slow link.
 */
const failureTime = 2 * targetTime

/** After a failed exchange, the limit is divided by this number. */
const backOff = 8

/** Maximum number of peers whose limits are kept. The oldest limits are dropped first. */
const maxPeers = 1024

interface Limits {
  request: number
  answer: number
}

export class ExchangeSizes {
  readonly #most: number
  readonly #peers = new Map<Address, Limits>()
  /**
   * The limits of the peer that was measured last. A new peer starts with them, because it is probably behind the same
   * link.
   */
  #last: Limits

  /** @param most maximum size of a request or a response that the transport allows, in bytes */
  constructor(most: number) {
    this.#most = most
    const initial = Math.min(initialSize, most)
    this.#last = { request: initial, answer: initial }
  }

  /** Returns the maximum size of a request to a peer, in bytes. */
  request(peer: Address): number {
    return (this.#peers.get(peer) ?? this.#last).request
  }

  /** Returns the maximum size of a response from a peer, in bytes. */
  answer(peer: Address): number {
    return (this.#peers.get(peer) ?? this.#last).answer
  }

  /** Records an exchange: the sizes of its request and its response in bytes, and its duration in milliseconds. */
  succeeded(peer: Address, request: number, answer: number, millis: number): void {
    const limits = this.#of(peer, provenSize)
    limits.request = this.#adapted(limits.request, request, request > answer, millis)
    limits.answer = this.#adapted(limits.answer, answer, answer >= request, millis)
  }

  /** Records an exchange that failed after `millis` milliseconds. */
  failed(peer: Address, request: number, millis: number): void {
    if (millis < failureTime) return
    const limits = this.#of(peer)
    // blame the request for the timeout if it was large; otherwise blame the response
    if (request > leastSize) limits.request = this.#bounded(Math.min(limits.request, request) / backOff)
    else limits.answer = this.#bounded(limits.answer / backOff)
  }

  // The measured speed is a lower bound, because the duration includes the latency and the transfer in the other
  // direction. A measurement therefore lowers the limit only if the whole exchange took too long.
  #adapted(limit: number, bytes: number, isMost: boolean, millis: number): number {
    const size = bytes * targetTime / Math.max(1, millis)
    return size > limit || isMost && millis > targetTime ? this.#bounded(size) : limit
  }

  #bounded(size: number): number {
    return Math.min(this.#most, Math.max(leastSize, Math.floor(size)))
  }

  /** @param most maximum initial limit, in bytes */
  #of(peer: Address, most = Infinity): Limits {
    const { answer, request } = this.#last
    const limits = this.#peers.get(peer) ?? { request: Math.min(most, request), answer: Math.min(most, answer) }
    this.#last = limits
    this.#peers.delete(peer)
    this.#peers.set(peer, limits)
    if (this.#peers.size > maxPeers) this.#peers.delete(this.#peers.keys().next().value!)
    return limits
  }
}
