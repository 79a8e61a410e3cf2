/**
 * Channels between members: reliable, ordered streams of bytes without an open connection.
 *
 * The opener sends `ChannelOpen`, and the other member answers with `ChannelAccept`. After that, each side cuts its
 * bytes into numbered pieces. Small pieces are sent in datagrams, and large pieces in requests over streams. The sender
 * retransmits a piece until the receiver acknowledges it, or until the receiver dies or leaves. The receiver delivers
 * each piece only once, because it remembers the number of the last delivered piece.
 *
 * Each of the two members chooses a random number for the channel, and each piece contains both numbers. These numbers
 * prevent a delayed duplicate of a message from opening the channel again.
 */
import type { Address } from "../../Address.ts"
import type { Machine, MemberChange, Protocol, ProtocolContext, Sender } from "../base/protocol.ts"
import { Channel, type EndReason, type Handlers, maxPieces, type Piece } from "./channel.ts"
import {
  type ChannelAccept,
  type ChannelAck,
  type ChannelData,
  type ChannelOpen,
  type ChannelReset,
  maxPieceSize,
  Message
} from "./messages.ts"

// All times are in milliseconds, all sizes in bytes.

/** If the member does not accept a channel within this time, the channel ends. */
const openTimeout = 10_000

/**
 * An accepted channel ends if the first piece does not arrive within this time. This time must be longer than
 * `openTimeout`.
 */
const firstPieceTimeout = 30_000

/**
 * Bounds for the retransmission timeout. The timeout starts at twice the round-trip time, and doubles after each
 * retransmission.
 */
const minimumTimeout = 100
const maximumTimeout = 2000

/** The retransmission timeout that applies until the round-trip time has been measured. */
const initialTimeout = 250

/**
 * Maximum time until a received piece is acknowledged. In most cases, the application answers within this time. The ack
 * then travels with the answer, and needs no datagram of its own.
 */
const ackDelay = 10

/** Maximum number of pieces that the node receives before it sends an ack. */
const maxOwedAcks = 4

/**
 * After a channel has been idle for this long, the node sends an empty piece to check that the other end is still open.
 * A member that wrongly considers this node dead ends the channel without telling it.
 */
const checkInterval = 10_000

/** Maximum size of a `ChannelData` without `bytes`. */
const headerSize = 40

/** If the queued bytes would need more than this many datagrams, the node sends them in one request over a stream. */
const maxDatagrams = 8

/** Writers must wait while the send queue holds more than this many bytes. */
const maxQueued = 256 * 1024

/**
 * The node refuses new pieces while more than this many bytes are waiting for the application to read them. The sender
 * retransmits refused pieces later.
 */
const maxUnread = 4 * 1024 * 1024

/** Maximum number of channels that one member can open to this node. */
const maxChannels = 256

export interface Options {
  /** The endpoints that this node serves. The function is called for each new channel to the endpoint. */
  readonly endpoints: ReadonlyMap<string, (channel: Channel) => Handlers>
}

const noHandlers: Handlers = { onBytes: () => {}, onEnd: () => {} }

export class ChannelMachine implements Machine<Message> {
  readonly #context: ProtocolContext<Message>
  readonly #options: Options
  readonly #channels = new Map<number, Channel>()
  /**
   * The channels that members have opened. The key consists of the opener's name and the id that the opener chose for
   * the channel.
   */
  readonly #accepted = new Map<string, Channel>()
  /** The last known incarnation of each live member. */
  readonly #incarnations = new Map<string, number>()

  constructor(context: ProtocolContext<Message>, options: Options) {
    this.#context = context
    this.#options = options
  }

  start(): void {}

  /** Number of channels. */
  get size(): number {
    return this.#channels.size
  }

  // ---------------------------------------------------------------------------
  // the application
  // ---------------------------------------------------------------------------

  /**
   * Writes bytes to a channel. The first call opens the channel.
   *
   * @param onReady called with true when there is room for more bytes, or with false if the channel has ended
   */
  write(channel: Channel, bytes: Uint8Array, onReady: (isOpen: boolean) => void): void {
    if (channel.state === "New") this.#open(channel)
    if (channel.state === "Ended" || channel.state === "Closing") return onReady(false)
    if (bytes.length > 0) channel.queue.push(bytes)
    channel.queued += bytes.length
    this.#transmit(channel)
    if (channel.queued <= maxQueued) onReady(true)
    else channel.writers.push(onReady)
  }

  /** Closes a channel after the member has received all bytes that were written. */
  close(channel: Channel): void {
    const { state } = channel
    channel.handlers = noHandlers
    if (state === "Open") {
      channel.state = "Closing"
      this.#transmit(channel)
    } else if (state !== "Closing") {
      this.#end(channel, "Closed")
    }
  }

  /** Closes all channels that members have opened to an endpoint of this node. */
  closeEndpoint(endpoint: string): void {
    for (const channel of [...this.#accepted.values()]) if (channel.endpoint === endpoint) this.close(channel)
  }

  /** Ends all channels without notifying the other members. */
  endAll(): void {
    for (const channel of [...this.#channels.values()]) this.#end(channel, "NodeEnded")
  }

  // ---------------------------------------------------------------------------
  // the node
  // ---------------------------------------------------------------------------

  onMember({ id, incarnation, status }: MemberChange): void {
    const known = this.#incarnations.get(id)
    if (status !== "Alive") {
      this.#incarnations.delete(id)
      for (const channel of [...this.#channels.values()]) if (channel.member === id) this.#end(channel, "MemberGone")
      return
    }
    this.#incarnations.set(id, incarnation)
    if (known === undefined || incarnation <= known) return
    // the member has refuted a suspicion, or its process has restarted
    for (const channel of this.#channels.values()) if (channel.member === id) this.#check(channel)
  }

  onStop(): void {
    this.endAll()
  }

  receive({ address: from }: Sender, message: Message): void {
    switch (message._tag) {
      case "ChannelOpen":
        return this.#onOpen(from, message)
      case "ChannelAccept":
        return this.#onAccept(from, message)
      case "ChannelData":
        return this.#receiveData(from, message)
      case "ChannelAck":
        return this.#onAck(message)
      case "ChannelReset":
        return this.#onReset(message)
    }
  }

  respond(_sender: Sender, message: Message): Message | undefined {
    return message._tag === "ChannelData" ? this.#onData(message, true) : undefined
  }

  // ---------------------------------------------------------------------------
  // opening
  // ---------------------------------------------------------------------------

  #open(channel: Channel): void {
    if (!this.#isLive(channel.member)) return this.#end(channel, "NotMember")
    this.#add(channel)
    channel.state = "Opening"
    this.#sendOpen(channel)
    this.#context.setTimer(openTimeout, () => {
      if (channel.state === "Opening") this.#end(channel, "NoAnswer")
    })
  }

  #sendOpen(channel: Channel): void {
    channel.openedAt = this.#context.now
    this.#send(channel.member, {
      _tag: "ChannelOpen",
      sender: channel.id,
      member: this.#context.id,
      endpoint: channel.endpoint
    })
    this.#setTimer(channel)
  }

  #onOpen(from: Address, { endpoint, member, sender }: typeof ChannelOpen.Type): void {
    const refuse = (reason: typeof ChannelReset.Type["reason"]) =>
      this.#sendTo(from, { _tag: "ChannelReset", channel: sender, sender: 0, reason })
    if (!this.#isLive(member)) return refuse("Stranger")
    const key = `${member} ${sender}`
    let channel = this.#accepted.get(key)
    if (channel === undefined) {
      if (!this.#options.endpoints.has(endpoint)) return refuse("NotServed")
      let count = 0
      for (const other of this.#accepted.values()) if (other.member === member) count++
      if (count >= maxChannels) return refuse("TooMany")
      channel = new Channel(member, endpoint, noHandlers)
      channel.remoteId = sender
      channel.state = "Accepted"
      this.#add(channel)
      this.#accepted.set(key, channel)
      const accepted = channel
      this.#context.setTimer(firstPieceTimeout, () => {
        if (accepted.state === "Accepted") this.#end(accepted, "NoAnswer")
      })
    }
    this.#send(member, { _tag: "ChannelAccept", channel: sender, sender: channel.id })
  }

  #onAccept(from: Address, { channel: id, sender }: typeof ChannelAccept.Type): void {
    const channel = this.#channels.get(id)
    if (channel === undefined) return this.#sendTo(from, unknown(id, sender))
    if (channel.state !== "Opening") return
    if (channel.repeats === 0) channel.measure(this.#context.now - channel.openedAt)
    channel.repeats = 0
    channel.remoteId = sender
    this.#opened(channel)
    this.#transmit(channel)
  }

  #opened(channel: Channel): void {
    channel.state = "Open"
    channel.wasOpen = true
    channel.heardAt = this.#context.now
    const check = (): void => {
      if (channel.state !== "Open") return
      const { now } = this.#context
      const isSilent = now >= channel.heardAt + checkInterval
      if (isSilent) this.#check(channel)
      this.#setTimerAt((isSilent ? now : channel.heardAt) + checkInterval, check)
    }
    this.#context.setTimer(checkInterval, check)
  }

  /**
   * Sets a timer for a point in time, at least 1 ms from now. A shorter delay could be rounded down to zero, so that
   * the timer would fire early and be set again in an endless loop.
   */
  #setTimerAt(time: number, onTimer: () => void): void {
    this.#context.setTimer(Math.max(1, time - this.#context.now), onTimer)
  }

  /**
   * Sends an empty piece to check that the other end of the channel is still open. The check is unnecessary while other
   * pieces are waiting for an ack.
   */
  #check(channel: Channel): void {
    if (channel.state === "Open" && channel.unacked.length === 0) this.#sendPiece(channel, new Uint8Array(0), false)
  }

  // ---------------------------------------------------------------------------
  // sending
  // ---------------------------------------------------------------------------

  /** Sends queued bytes until {@link maxPieces} pieces are waiting for an ack. */
  #transmit(channel: Channel): void {
    if (channel.state !== "Open" && channel.state !== "Closing") return
    const room = this.#context.maxDatagramSize - headerSize
    while (channel.queued > 0 && channel.unacked.length < maxPieces) {
      const isRequest = channel.queued > maxDatagrams * room && channel.member !== this.#context.id
      // wait for the earlier pieces, so that the receiver never has to store a large piece that arrives out of order
      if (isRequest && channel.unacked.length > 0) break
      const size = channel.member === this.#context.id
        ? maxPieceSize
        : isRequest
        ? Math.min(maxPieceSize, this.#requestSize(channel.member))
        : room
      this.#sendPiece(channel, channel.take(size), isRequest)
    }
    if (channel.queued <= maxQueued && channel.writers.length > 0) {
      for (const onReady of channel.writers.splice(0)) onReady(true)
    }
    if (channel.state === "Closing" && channel.queued === 0 && channel.unacked.length < maxPieces) {
      if (channel.unacked.at(-1)?.message.end !== true) this.#sendPiece(channel, new Uint8Array(0), false, true)
    }
  }

  #requestSize(member: string): number {
    const peer = this.#context.members.get(member)
    return peer === undefined ? maxPieceSize : this.#context.requestLimit(peer.address) - headerSize
  }

  #sendPiece(channel: Channel, bytes: Uint8Array, isRequest: boolean, end = false): void {
    channel.sent = next(channel.sent)
    const message: typeof ChannelData.Type = {
      _tag: "ChannelData",
      channel: channel.remoteId,
      sender: channel.id,
      number: channel.sent,
      ack: channel.received,
      bytes,
      ...(end ? { end } : undefined)
    }
    channel.owedAcks = 0
    const piece = { message, isRequest, sentAt: this.#context.now }
    channel.unacked.push(piece)
    if (isRequest) return this.#request(channel, piece)
    this.#send(channel.member, message)
    this.#setTimer(channel)
  }

  #request(channel: Channel, piece: Piece): void {
    const peer = this.#context.members.get(channel.member)
    // a member without an address has died or left, so the channel ends within this step
    if (peer === undefined) return
    this.#context.request(peer.address, piece.message, (response) => {
      if (response?._tag === "ChannelAck") this.#onAck(response)
      if (response?._tag === "ChannelReset") this.#onReset(response)
      if (channel.state === "Ended" || !channel.unacked.includes(piece)) return
      // the request has failed, or the member cannot accept the piece yet
      this.#context.setTimer(this.#timeout(channel), () => {
        if (channel.state !== "Ended" && channel.unacked.includes(piece)) this.#request(channel, piece)
      })
      channel.repeats++
    })
  }

  #send(member: string, message: Message): void {
    const { address, id, members } = this.#context
    const to = member === id ? address : members.get(member)?.address
    if (to !== undefined) this.#sendTo(to, message)
  }

  /** Sends a message in a datagram. If the receiver is this node itself, the message is handled directly. */
  #sendTo(to: Address, message: Message): void {
    if (to === this.#context.address) {
      this.#context.defer(() => this.receive({ address: to, member: undefined }, message))
    } else this.#context.send(to, message)
  }

  #timeout({ repeats, roundTrip }: Channel): number {
    const timeout = roundTrip === undefined ? initialTimeout : Math.max(minimumTimeout, 2 * roundTrip)
    return Math.min(maximumTimeout, timeout * (1 << Math.min(repeats, 16)))
  }

  /**
   * Sets the timer that retransmits unanswered datagrams. Each channel has at most one timer, because a timer costs
   * more than a message.
   */
  #setTimer(channel: Channel): void {
    if (channel.isTimed) return
    const sentAt = channel.state === "Opening"
      ? channel.openedAt
      : channel.unacked.find((piece) => !piece.isRequest)?.sentAt
    if (sentAt === undefined) return
    channel.isTimed = true
    this.#setTimerAt(sentAt + this.#timeout(channel), () => {
      channel.isTimed = false
      this.#repeat(channel)
      this.#setTimer(channel)
    })
  }

  #repeat(channel: Channel): void {
    const { now } = this.#context
    const isDue = (sentAt: number) => now >= sentAt + this.#timeout(channel)
    if (channel.state === "Opening") {
      if (!isDue(channel.openedAt)) return
      channel.repeats++
      return this.#sendOpen(channel)
    }
    const pieces = channel.unacked.filter((piece) => !piece.isRequest)
    if (pieces.length === 0 || !isDue(pieces[0]!.sentAt)) return
    channel.repeats++
    for (const piece of pieces) {
      piece.sentAt = now
      this.#send(channel.member, piece.message)
    }
  }

  #onAck({ channel: id, number }: typeof ChannelAck.Type): void {
    const channel = this.#channels.get(id)
    if (channel === undefined) return
    channel.heardAt = this.#context.now
    let last: Piece | undefined
    while (channel.unacked.length > 0 && distance(number, channel.unacked[0]!.message.number) <= 0) {
      last = channel.unacked.shift()
    }
    if (last === undefined) return
    if (channel.repeats === 0 && !last.isRequest) channel.measure(this.#context.now - last.sentAt)
    channel.repeats = 0
    if (last.message.end === true) return this.#end(channel, "Closed")
    this.#transmit(channel)
  }

  // ---------------------------------------------------------------------------
  // receiving
  // ---------------------------------------------------------------------------

  #receiveData(from: Address, message: typeof ChannelData.Type): void {
    const channel = this.#channels.get(message.channel)
    const received = channel?.received
    const answer = this.#onData(message, false)
    const isInOrder = channel !== undefined && channel.state !== "Ended" && channel.received !== received
    if (!isInOrder || ++channel.owedAcks >= maxOwedAcks) {
      if (channel !== undefined) channel.owedAcks = 0
      return this.#sendTo(from, answer)
    }
    if (channel.isAckTimed) return
    channel.isAckTimed = true
    this.#context.setTimer(ackDelay, () => {
      channel.isAckTimed = false
      if (channel.owedAcks === 0 || channel.state === "Ended") return
      channel.owedAcks = 0
      this.#send(channel.member, { _tag: "ChannelAck", channel: channel.remoteId, number: channel.received })
    })
  }

  /** Handles a piece from a member, and returns the answer. */
  #onData(message: typeof ChannelData.Type, isRequest: boolean): Message {
    const { channel: id, number, sender } = message
    const channel = this.#channels.get(id)
    if (channel === undefined || channel.remoteId !== sender) return unknown(id, sender)
    channel.heardAt = this.#context.now
    const ahead = distance(channel.received, number)
    if (ahead > 0 && ahead <= (isRequest ? 1 : maxPieces) && channel.unread <= maxUnread) {
      channel.early.set(number, message)
      if (!this.#deliver(channel)) return unknown(id, sender)
    }
    this.#onAck({ _tag: "ChannelAck", channel: id, number: message.ack })
    return { _tag: "ChannelAck", channel: sender, number: channel.received }
  }

  /** Delivers the pieces up to the first missing one. Returns false if this node no longer serves the endpoint. */
  #deliver(channel: Channel): boolean {
    for (let number = next(channel.received); channel.state !== "Ended"; number = next(number)) {
      const piece = channel.early.get(number)
      if (piece === undefined) break
      channel.early.delete(number)
      channel.received = number
      if (channel.state === "Accepted") {
        const accept = this.#options.endpoints.get(channel.endpoint)
        if (accept === undefined) {
          this.#end(channel, "Closed")
          return false
        }
        this.#opened(channel)
        channel.handlers = accept(channel)
      }
      const { bytes } = piece
      if (bytes.length > 0 && channel.state === "Open") {
        channel.unread += bytes.length
        this.#context.defer(() => channel.handlers.onBytes(bytes))
      }
      if (piece.end === true) this.#end(channel, "Closed")
    }
    return true
  }

  #onReset({ channel: id, reason, sender }: typeof ChannelReset.Type): void {
    const channel = this.#channels.get(id)
    // ignore this answer, because the member will soon learn from the membership protocol that this node is a member
    if (channel === undefined || channel.remoteId !== sender || reason === "Stranger") return
    this.#end(channel, reason === "Unknown" ? "Closed" : reason)
  }

  // ---------------------------------------------------------------------------
  // the table of channels
  // ---------------------------------------------------------------------------

  #isLive(member: string): boolean {
    return member === this.#context.id || this.#context.members.get(member) !== undefined
  }

  #add(channel: Channel): void {
    do {
      // 0 is not a valid channel id
      channel.id = 1 + Math.floor(this.#context.random.nextDoubleUnsafe() * 0xffff_ffff)
    } while (this.#channels.has(channel.id))
    this.#channels.set(channel.id, channel)
  }

  #end(channel: Channel, reason: EndReason): void {
    if (channel.state === "Ended") return
    channel.state = "Ended"
    this.#channels.delete(channel.id)
    const key = `${channel.member} ${channel.remoteId}`
    if (this.#accepted.get(key) === channel) this.#accepted.delete(key)
    channel.queue = []
    channel.unacked = []
    channel.early.clear()
    for (const onReady of channel.writers.splice(0)) onReady(false)
    this.#context.defer(() => channel.handlers.onEnd(reason))
  }
}

/**
 * Returns the answer to a message about a channel that this node does not have. `channel` and `sender` are fields of
 * that message.
 */
const unknown = (channel: number, sender: number): typeof ChannelReset.Type => ({
  _tag: "ChannelReset",
  channel: sender,
  sender: channel,
  reason: "Unknown"
})

/** Returns the next sequence number, wrapping around at 2^32. */
const next = (number: number): number => (number + 1) >>> 0

/** Returns the number of pieces from `from` to `to`. The result is negative if `to` comes first. */
const distance = (from: number, to: number): number => (to - from) | 0

/** Makes the channel protocol that a node runs. */
export const makeProtocol = (options: Options): Protocol<Message, ChannelMachine> => ({
  name: "channels",
  messages: Message,
  accepts: "Anyone",
  probes: ["ChannelOpen", "ChannelData"],
  make: (context) => new ChannelMachine(context, options)
})
