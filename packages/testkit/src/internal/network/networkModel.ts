/** Delivers, delays and drops the datagrams of a simulated network, and keeps its connections. */
import type { Address } from "@effect-gossip/core/Address"
import type * as MemoryTransport from "@effect-gossip/core/MemoryTransport"
import type * as Random from "effect/Random"
import type { DropReason, Totals } from "../../SimulatedNetwork.ts"
import type { Timing } from "../virtualTime/timing.ts"
import { type Endpoint, Endpoints, MutableCounters } from "./endpoints.ts"
import { type CompiledLink, Links } from "./links.ts"
import * as LinkSet from "./linkSet.ts"
import { NameService } from "./nameService.ts"
import { Partitions } from "./partitions.ts"
import { Routes } from "./routes.ts"
import { TcpConnection } from "./tcpConnection.ts"
import { codes, NetworkTrace } from "./trace.ts"

type Deliver = (packet: MemoryTransport.Packet, to: Address) => MemoryTransport.Arrival

/** Draws whether something with this probability happens. A probability of 0 uses no random number. */
const drawChance = (probability: number, random: Random.Random): boolean =>
  probability > 0 && random.nextDoubleUnsafe() < probability

/** Maximum number of flipped bits in a datagram. */
const maxFlips = 4

/** Draws 1 to {@link maxFlips} random bit positions. Each position is a fraction of the datagram's length. */
const drawBitFlips = (random: Random.Random): ReadonlyArray<number> =>
  Array.from({ length: 1 + Math.floor(random.nextDoubleUnsafe() * maxFlips) }, () => random.nextDoubleUnsafe())

/** Returns a copy in which the bits at these positions are flipped. */
const flipBits = (payload: Uint8Array, positions: ReadonlyArray<number>): Uint8Array => {
  const copy = new Uint8Array(payload)
  for (const bit of new Set(positions.map((position) => Math.floor(position * payload.length * 8)))) {
    copy[bit >>> 3]! ^= 1 << (bit & 7)
  }
  return copy
}

export class Network implements MemoryTransport.NetworkModel {
  readonly endpoints: Endpoints
  readonly trace: NetworkTrace
  readonly links: Links
  readonly names: NameService
  readonly partitions = new Partitions()
  readonly routes = new Routes()
  readonly total = new MutableCounters()
  readonly timing: Timing
  readonly #connections = new Set<TcpConnection>()
  readonly #dropped: Record<DropReason, number> = {
    Loss: 0,
    Partition: 0,
    Disconnected: 0,
    Blocked: 0,
    TooBig: 0,
    LinkFull: 0,
    Nat: 0,
    NotReceiving: 0,
    NoSuchAddress: 0
  }
  #duplicates = 0
  #corrupted = 0
  #datagrams = 0

  constructor(seed: string, link: CompiledLink, timing: Timing) {
    this.endpoints = new Endpoints(seed)
    this.trace = new NetworkTrace(timing, this.endpoints)
    this.links = new Links(link)
    this.names = new NameService(this.endpoints, this.trace)
    this.timing = timing
  }

  totals(): Totals {
    return {
      ...this.total,
      datagramsDuplicated: this.#duplicates,
      datagramsCorrupted: this.#corrupted,
      datagramsDropped: { ...this.#dropped }
    }
  }

  // ---------------------------------------------------------------------------
  // datagrams
  // ---------------------------------------------------------------------------

  datagram(packet: MemoryTransport.Packet, destination: Address, deliver: Deliver): void {
    const id = this.#datagrams++
    const from = packet.from
    const route = this.routes.routeDatagram(from, destination, this.timing.now())
    const to = route._tag === "Routed" ? route.target : destination
    const size = packet.payload.length
    const endpoint = this.endpoints.getOrMake(from)
    endpoint.counters.datagramsSent++
    endpoint.counters.datagramBytesSent += size
    this.total.datagramsSent++
    this.total.datagramBytesSent += size
    this.trace.record(codes.sent, id, endpoint.hash, to)
    this.trace.hash.bytes(packet.payload)
    if (this.trace.isObserved) {
      this.trace.emit({ _tag: "DatagramSent", at: this.trace.at(), id, from, to, payload: packet.payload })
    }

    const link = this.links.get(from, to)
    // draw a latency for lost datagrams too, so that a loss does not change the latencies of later datagrams
    const latency = link.latency(endpoint.latency)
    const isLost = drawChance(link.loss, endpoint.loss)
    const isHeldUp = drawChance(link.reordering, endpoint.reordering)
    const isDuplicated = drawChance(link.duplication, endpoint.duplication)
    const flips = link.corruption > 0 && endpoint.corruption.nextDoubleUnsafe() < link.corruption
      ? drawBitFlips(endpoint.corruption)
      : undefined
    const delay = isHeldUp ? latency + link.delay(endpoint.reordering) : latency

    const barrier = this.partitions.between(from, to)
    if (barrier !== undefined) return this.#drop(id, endpoint, from, to, barrier)
    if (route._tag === "Dropped") return this.#drop(id, endpoint, from, to, route.reason)
    if (link.blocksUdp) return this.#drop(id, endpoint, from, to, "Blocked")
    if (size > link.mtu) return this.#drop(id, endpoint, from, to, "TooBig")
    const wait = this.#enqueue(link, endpoint, to, size)
    if (wait === "LinkFull") return this.#drop(id, endpoint, from, to, "LinkFull")

    const isSpoofed = link.spoofing > 0 && endpoint.spoofing.nextDoubleUnsafe() < link.spoofing
    const source = isSpoofed ? this.endpoints.draw(endpoint.spoofing) : route.source
    let arriving = source === from ? packet : { from: source, payload: packet.payload }
    // Corrupt the datagram only if it is not empty and can still arrive. If the datagram is both lost and duplicated,
    // its duplicate still arrives.
    if (flips !== undefined && size > 0 && (isDuplicated || !isLost)) {
      arriving = { from: source, payload: flipBits(packet.payload, flips) }
      this.#corrupted++
      this.trace.record(codes.corrupted, id, endpoint.hash, to)
      this.trace.hash.bytes(arriving.payload)
      if (this.trace.isObserved) {
        this.trace.emit({ _tag: "DatagramCorrupted", at: this.trace.at(), id, from, to, payload: arriving.payload })
      }
    }
    if (isDuplicated) {
      this.#duplicates++
      this.trace.record(codes.duplicated, id, endpoint.hash, to)
      if (this.trace.isObserved) this.trace.emit({ _tag: "DatagramDuplicated", at: this.trace.at(), id, from, to })
      const copy: MemoryTransport.Packet = { from: source, payload: arriving.payload.slice() }
      this.#carry(id, endpoint, from, copy, to, sum(wait, link.latency(endpoint.duplication)), deliver)
    }
    if (isLost) return this.#drop(id, endpoint, from, to, "Loss")
    this.#carry(id, endpoint, from, arriving, to, sum(wait, delay), deliver)
  }

  /** Adds a datagram to the queue of its link, and returns how long it waits there, in milliseconds. */
  #enqueue(link: CompiledLink, endpoint: Endpoint, to: Address, size: number): number | "LinkFull" {
    if (link.bandwidth === Infinity) return 0
    const now = this.timing.now()
    const leaves = endpoint.getOrAddQueue(to, now).addDatagram(now, size, link.bandwidth, link.queue)
    return leaves === "LinkFull" ? leaves : leaves - now
  }

  #carry(
    id: number,
    endpoint: Endpoint,
    from: Address,
    packet: MemoryTransport.Packet,
    to: Address,
    delay: number,
    deliver: Deliver
  ): void {
    this.timing.schedule(delay, () => this.#arrive(id, endpoint, from, packet, to, deliver))
  }

  #arrive(
    id: number,
    endpoint: Endpoint,
    from: Address,
    packet: MemoryTransport.Packet,
    to: Address,
    deliver: Deliver
  ): void {
    const barrier = this.partitions.between(from, to)
    if (barrier !== undefined) return this.#drop(id, endpoint, from, to, barrier)
    const size = packet.payload.length
    const arrival = deliver(packet, to)
    if (arrival !== "Received") return this.#drop(id, endpoint, from, to, arrival)
    const receiver = this.endpoints.getOrMake(to)
    receiver.counters.datagramsReceived++
    receiver.counters.datagramBytesReceived += size
    this.total.datagramsReceived++
    this.total.datagramBytesReceived += size
    this.trace.record(codes.delivered, id, endpoint.hash, to)
    if (this.trace.isObserved) this.trace.emit({ _tag: "DatagramDelivered", at: this.trace.at(), id, from, to })
  }

  #drop(id: number, endpoint: Endpoint, from: Address, to: Address, reason: DropReason): void {
    this.#dropped[reason]++
    this.trace.record(codes.drops[reason], id, endpoint.hash, to)
    if (this.trace.isObserved) {
      this.trace.emit({ _tag: "DatagramDropped", at: this.trace.at(), id, from, to, reason })
    }
  }

  // ---------------------------------------------------------------------------
  // connections
  // ---------------------------------------------------------------------------

  connect(dial: MemoryTransport.Dial): MemoryTransport.Wire {
    const connection: TcpConnection = new TcpConnection(this, dial, () => this.#connections.delete(connection))
    this.#connections.add(connection)
    return connection.caller
  }

  /** Resets the established connections on these links, and returns their number. */
  resetConnections(links: LinkSet.LinkSet): number {
    const selected = Array.from(this.#connections).filter(({ dial, isEstablished }) =>
      isEstablished && LinkSet.includes(links, dial.from, dial.to)
    )
    for (const connection of selected) connection.end("Reset")
    return selected.length
  }

  powerOff(address: Address): void {
    const endpoint = this.endpoints.getOrMake(address)
    endpoint.isOff = true
    for (const socket of endpoint.sockets) socket.drop("Crash")
  }
}

/** Adds two durations in milliseconds. The sum is rounded to whole microseconds, like all latencies. */
const sum = (wait: number, latency: number): number => wait === 0 ? latency : Math.round((wait + latency) * 1000) / 1000
