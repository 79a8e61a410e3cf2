/**
 * Packs messages into `Tunnel` messages, which the node sends over streams when datagrams do not reach a peer.
 *
 * Each protocol has its own exchange with a peer, and only one at a time. This separation keeps one protocol's probes
 * from waiting behind another protocol's bulk data.
 */
import type { Address } from "../../Address.ts"
import { headerSize } from "../base/frame.ts"
import { maxTunnelSize, type Message } from "./messages.ts"

/**
 * Minimum time between the starts of two exchanges on the same {@link Lane}, in milliseconds. Messages that arrive in
 * the meantime are sent together.
 */
const interval = 50

/** Maximum total size of the waiting messages for one peer, in bytes. */
const maxQueued = 4 * maxTunnelSize

/** The overhead of a `Tunnel` message in bytes, rounded up. */
const overhead = 300

/** Returns updates to piggyback on messages to a peer, with a total size of at most `room` bytes. */
export type Fill = (room: number, to: Address) => ReadonlyArray<Uint8Array>

/** The messages of one protocol for one peer. */
interface Lane {
  messages: Array<Uint8Array>
  isBusy: boolean
  /** Whether the node should start another exchange to send queued messages or piggybacked updates. */
  isWanted: boolean
  /** The earliest time of the next exchange. */
  readyAt: number
}

interface Queue {
  readonly to: Address
  readonly lanes: Map<unknown, Lane>
  /** Size of the waiting messages, in bytes. */
  size: number
}

/** An exchange that the node starts now. */
export interface Departure {
  readonly exchange: number
  readonly to: Address
  readonly message: Message
}

export class Tunnels {
  readonly #address: Address
  /** Maximum size of the messages in a datagram, in bytes. `#tunnel` is the same limit for a `Tunnel` message. */
  readonly #datagram: number
  readonly #tunnel: number
  readonly #queues = new Map<Address, Queue>()
  readonly #ready = new Set<Queue>()
  readonly #open = new Map<number, { readonly queue: Queue; readonly lane: Lane }>()
  #exchanges = 0

  constructor(options: {
    readonly address: Address
    readonly maxDatagramSize: number
    readonly maxExchangeSize: number
  }) {
    this.#address = options.address
    this.#datagram = options.maxDatagramSize - headerSize
    this.#tunnel = Math.min(maxTunnelSize, options.maxExchangeSize - overhead)
  }

  /** Whether {@link depart} has something to do. */
  get hasWork(): boolean {
    return this.#ready.size > 0
  }

  /**
   * Queues a message for a peer. Without a message, the exchange contains only piggybacked updates. Returns false if
   * the message does not fit.
   *
   * @param by identifies the protocol that sends the message. Messages of the same protocol keep their order
   */
  add(to: Address, by: unknown, message?: Uint8Array): boolean {
    let queue = this.#queues.get(to)
    if (queue === undefined) this.#queues.set(to, queue = { to, lanes: new Map(), size: 0 })
    let lane = queue.lanes.get(by)
    if (lane === undefined) {
      queue.lanes.set(by, lane = { messages: [], isBusy: false, isWanted: true, readyAt: -Infinity })
    }
    lane.isWanted = true
    this.#ready.add(queue)
    if (message === undefined) return true
    if (queue.size + message.length > maxQueued || message.length > this.#tunnel) return false
    lane.messages.push(message)
    queue.size += message.length
    return true
  }

  /** Returns the exchanges that start now. `next` is the time at which the function must be called again. */
  depart(now: number, fill: Fill): { readonly departures: ReadonlyArray<Departure>; readonly next: number } {
    const departures: Array<Departure> = []
    let next = Infinity
    for (const queue of this.#ready) {
      let isDone = true
      for (const lane of queue.lanes.values()) {
        if (lane.isBusy || !lane.isWanted) continue
        if (lane.readyAt > now) {
          isDone = false
          next = Math.min(next, lane.readyAt)
        } else {
          const departure = this.#depart(queue, lane, now, fill)
          if (departure !== undefined) departures.push(departure)
        }
      }
      if (isDone) this.#ready.delete(queue)
    }
    return { departures, next }
  }

  #depart(queue: Queue, lane: Lane, now: number, fill: Fill): Departure | undefined {
    const messages: Array<Uint8Array> = []
    const left = this.#take(queue, lane, this.#tunnel, messages)
    messages.push(...fill(Math.min(this.#datagram, left), queue.to))
    if (messages.length === 0) return undefined
    lane.isBusy = true
    lane.readyAt = now + interval
    const exchange = ++this.#exchanges
    this.#open.set(exchange, { queue, lane })
    return { exchange, to: queue.to, message: this.#pack(messages) }
  }

  /** Called when an exchange has ended. Returns the address of its peer. */
  ended(exchange: number): Address | undefined {
    const open = this.#open.get(exchange)
    if (open === undefined) return undefined
    this.#open.delete(exchange)
    open.lane.isBusy = false
    if (open.lane.isWanted && this.#queues.get(open.queue.to) === open.queue) this.#ready.add(open.queue)
    return open.queue.to
  }

  /** Delays the next exchange with a peer. */
  delay(to: Address, until: number): void {
    for (const lane of this.#queues.get(to)?.lanes.values() ?? []) lane.readyAt = Math.max(lane.readyAt, until)
  }

  /** Drops the messages that wait for a peer. */
  clear(to: Address): void {
    const queue = this.#queues.get(to)
    if (queue === undefined) return
    this.#queues.delete(to)
    this.#ready.delete(queue)
  }

  /**
   * Returns the answer to a peer's tunnel, with the messages that wait for this peer.
   *
   * @param datagrams messages that wait to be sent to the peer in datagrams. The function moves as many of them as
   * possible into the answer
   */
  answer(to: Address, datagrams: Array<Uint8Array>, fill: Fill): Message {
    const messages: Array<Uint8Array> = []
    let left = this.#tunnel
    while (datagrams.length > 0 && datagrams[0]!.length <= left) {
      const message = datagrams.shift()!
      left -= message.length
      messages.push(message)
    }
    const queue = this.#queues.get(to)
    for (const lane of queue?.lanes.values() ?? []) left = this.#take(queue!, lane, left, messages)
    messages.push(...fill(Math.min(this.#datagram, left), to))
    return this.#pack(messages)
  }

  /**
   * Moves messages from a lane to `into`, as long as they fit into `room` bytes. Returns the remaining number of bytes.
   */
  #take(queue: Queue, lane: Lane, room: number, into: Array<Uint8Array>): number {
    let left = room
    let count = 0
    for (const message of lane.messages) {
      if (message.length > left) break
      left -= message.length
      count++
      into.push(message)
    }
    lane.messages = lane.messages.slice(count)
    lane.isWanted = lane.messages.length > 0
    queue.size -= room - left
    return left
  }

  #pack(messages: ReadonlyArray<Uint8Array>): Message {
    const bytes = new Uint8Array(messages.reduce((size, message) => size + message.length, 0))
    let at = 0
    for (const message of messages) {
      bytes.set(message, at)
      at += message.length
    }
    return { _tag: "Tunnel", sender: this.#address, messages: bytes }
  }
}
