/**
 * Carries the packets of one direction of a TCP connection over a simulated link, in order. It applies the latency,
 * loss and bandwidth of the link, and also partitions and firewalls.
 *
 * Data travels in flights. `tcpFlow.ts` defines them, and decides when to send them.
 */
import type { Address } from "@effect-gossip/core/Address"
import type { Counters } from "../../SimulatedNetwork.ts"
import type { Timing } from "../virtualTime/timing.ts"
import type { Endpoint, Endpoints, MutableCounters } from "./endpoints.ts"
import type { CompiledLink, Links } from "./links.ts"
import type { Partitions } from "./partitions.ts"
import type { Routes } from "./routes.ts"
import { type Path, segmentSize } from "./tcpFlow.ts"
import type { NetworkTrace } from "./trace.ts"

/** The parts of a simulated network that connections use. */
export interface TcpNetwork {
  readonly timing: Timing
  readonly endpoints: Endpoints
  readonly links: Links
  readonly partitions: Partitions
  readonly routes: Routes
  readonly trace: NetworkTrace
  readonly total: MutableCounters
}

/** The longest time for which a flight of several segments occupies a link, in seconds. */
const maxFlightTime = 0.005

export class TcpPath implements Pick<Path, "draw" | "send"> {
  readonly from: Address
  readonly to: Address
  readonly sender: Endpoint
  readonly #network: TcpNetwork
  readonly #callee: Address
  readonly #inTransit: Array<() => void> = []
  #lastArrival = 0
  /**
   * Whether the next segment is lost, if `draw` has already decided that. For example, if the random results for three
   * segments are "arrives, arrives, lost", the first two form a flight, and "lost" is kept here for the next flight.
   */
  #nextIsLost: boolean | undefined

  constructor(network: TcpNetwork, from: Address, to: Address, callee: Address) {
    this.#network = network
    this.from = from
    this.to = to
    this.#callee = callee
    this.sender = network.endpoints.getOrMake(from)
  }

  count(counter: keyof Counters, amount: number): void {
    this.sender.counters[counter] += amount
    this.#network.total[counter] += amount
  }

  latency(): number {
    return this.#link.latency(this.sender.tcp)
  }

  draw(count: number): readonly [size: number, isLost: boolean] {
    const { bandwidth, loss } = this.#link
    const limit = Math.min(count, Math.max(1, Math.floor(bandwidth * maxFlightTime / segmentSize)) * segmentSize)
    if (loss === 0) return [limit, false]
    const isLost = this.#nextIsLost ?? this.#drawLoss()
    this.#nextIsLost = undefined
    for (let size = segmentSize; size < limit; size += segmentSize) {
      const isSegmentLost = this.#drawLoss()
      if (isSegmentLost === isLost) continue
      this.#nextIsLost = isSegmentLost
      return [size, isLost]
    }
    return [limit, isLost]
  }

  /**
   * Sends a flight, and calls `arrive` when it arrives. `arrive` is `undefined` for a lost flight.
   *
   * The returned `nextAt` is the time at which the link's queue will be at most half full. The caller sends its next
   * flight no earlier. So if several connections share a link, they fill half of its queue together, and then take
   * turns as space becomes free.
   */
  send(size: number, arrive: (() => void) | undefined): ReturnType<Path["send"]> {
    const { bandwidth, queue } = this.#link
    const now = this.#network.timing.now()
    const isLimited = bandwidth !== Infinity
    const leavesAt = isLimited ? this.sender.getOrAddQueue(this.to, now).addTcpData(now, size, bandwidth) : now
    if (arrive !== undefined && !this.#isCut()) {
      this.#lastArrival = Math.max(this.#lastArrival, leavesAt + this.latency())
      // Rounding can make the timer of a later packet fire first. To keep the packets in order, each timer delivers the
      // oldest packet in `inTransit`, which need not be the packet for which the timer was set.
      this.#inTransit.push(arrive)
      this.#network.timing.schedule(Math.round((this.#lastArrival - now) * 1000) / 1000, this.#arriveNext)
    }
    return { leavesAt, nextAt: isLimited ? leavesAt - 1000 * (queue / 2) / bandwidth : now }
  }

  /** Sends a packet without payload, which can be lost. */
  signal(arrive: () => void): void {
    const isLost = this.#drawLoss()
    if (!isLost) this.send(0, arrive)
  }

  /** Calls `onReset` after a round trip if a firewall currently answers TCP packets on this link with a reset. */
  ifRejected(onReset: () => void): void {
    if (!this.#link.rejectsTcp || this.#dropsSilently()) return
    const isLost = this.#drawLoss()
    if (!isLost) this.#network.timing.schedule(2 * this.latency(), onReset)
  }

  readonly #arriveNext = (): void => {
    const arrive = this.#inTransit.shift()!
    if (!this.#isCut()) arrive()
  }

  get #link(): CompiledLink {
    return this.#network.links.get(this.from, this.to)
  }

  #drawLoss(): boolean {
    const { loss } = this.#link
    return loss > 0 && this.sender.tcp.nextDoubleUnsafe() < loss
  }

  #isCut(): boolean {
    return this.#link.rejectsTcp || this.#dropsSilently()
  }

  /** Whether packets are dropped without any answer, because of a firewall, a NAT, a partition or `disconnect`. */
  #dropsSilently(): boolean {
    const { partitions, routes } = this.#network
    return this.#link.blocksTcp || !routes.admits(this.#callee) || partitions.between(this.from, this.to) !== undefined
  }
}
