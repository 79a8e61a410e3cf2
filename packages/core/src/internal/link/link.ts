/**
 * The link layer between the transport and the protocols. It decodes messages, finds out which member has sent them,
 * and passes them to their protocols. In the other direction it packs messages into datagrams, or sends them over
 * streams if datagrams do not arrive. All functions are synchronous.
 */
import { type Address, parts } from "../../Address.ts"
import * as GossipMetrics from "../../GossipMetrics.ts"
import type { AnyMessage } from "../base/codec.ts"
import type { Counters } from "../base/counters.ts"
import { addressHash, anyone, assemble, headerSize, recipientHash } from "../base/frame.ts"
import type { Directory, LogLevel, RandomSource, Recipient, Sender, Timer, Traffic } from "../base/protocol.ts"
import { RecentMap } from "../base/recentMap.ts"
import { type Incoming, type IncomingRequest, Receiver } from "./incoming.ts"
import { MemberList } from "./memberList.ts"
import { Message } from "./messages.ts"
import { pack } from "./packing.ts"
import { Paths } from "./paths.ts"
import { ResponseLimits } from "./responseLimits.ts"
import { encodeFor, type Route, Routes } from "./routes.ts"
import type { Fill } from "./tunnels.ts"

/** The node that runs the link layer. */
export interface Host {
  /** The time of the current step. */
  readonly now: number
  readonly directory: Directory | undefined
  /** Collects the updates that the protocols add to a datagram. */
  readonly piggyback: Fill
  readonly setTimer: (delay: number, onTimer: () => void) => Timer
  readonly log: (level: LogLevel, text: string) => void
  readonly drop: (reason: string) => void
}

/** A request that a protocol has sent. */
export interface Request {
  readonly protocol: Traffic
  readonly to: Address
  readonly message: AnyMessage
  /** The hash of the name that the responding node must have. */
  readonly recipient: number
  readonly onResponse: (response: AnyMessage | undefined, problem: string) => void
}

/** Sends the encoded response to a request. `undefined` closes the stream without a response. */
export type Reply = (response: Uint8Array | undefined) => void

/** The functions through which the link layer calls the asynchronous part of the node. */
export interface Callbacks {
  /** Returns false if the send queue is full. */
  readonly send: (to: Address, datagram: Uint8Array) => boolean
  readonly request: (request: Request) => void
  /** Logs a warning, at most one per minute for each subject. */
  readonly warn: (subject: string, text: string) => void
}

export interface Options {
  readonly id: string
  readonly address: Address
  /** The name of the cluster. `cluster` is the hash of this name. */
  readonly clusterName: string
  readonly cluster: number
  readonly maxDatagramSize: number
  readonly maxExchangeSize: number
  readonly random: RandomSource
  readonly counters: Counters
  readonly callbacks: Callbacks
}

/** The messages of the link layer itself. */
const own: Traffic = { name: "link", messages: Message, accepts: "Anyone" }

const isOwn = <Tag extends Message["_tag"]>(
  message: AnyMessage | undefined,
  tag: Tag
): message is Extract<Message, { readonly _tag: Tag }> => message?._tag === tag

/** Maximum number of unknown sources whose last message is kept. */
const maxUnidentified = 64

export class Link {
  /** Maximum size of the messages in a datagram, in bytes. */
  readonly room: number
  readonly members = new MemberList()
  readonly routes = new Routes()
  paths: Paths
  readonly #host: Host
  readonly #options: Options
  readonly #receiver: Receiver
  readonly #limits = new ResponseLimits()
  /** The last refused message of each unknown source. It is handled if the source turns out to be a member. */
  readonly #unidentified = new RecentMap<Address, Incoming>(maxUnidentified)
  /** The sender of the tunnel that is being handled. Responses to this sender return over its stream. */
  #tunnelSender: Address | undefined
  /** Messages of the current datagram or tunnel that are not handled yet. Each message gets a separate step. */
  #received: Array<Incoming> = []
  // `flush` creates a new map instead of calling `clear`, because in V8 the old content of a cleared map can stay in
  // memory.
  #outbox = new Map<Address, Array<Uint8Array>>()
  /** The senders of the datagrams that were handled since the last flush. */
  #heard = new Set<Address>()
  /** The last message that was sent, with its bytes. If several peers get the same message, it is encoded only once. */
  #encoded: { readonly message: AnyMessage; readonly bytes: Uint8Array } | undefined
  /** The request that is being handled. */
  #openRequest: Reply | undefined

  constructor(host: Host, options: Options) {
    this.#host = host
    this.#options = options
    this.room = options.maxDatagramSize - headerSize
    this.#receiver = new Receiver({ ...options, routes: this.routes, warn: options.callbacks.warn })
    this.paths = this.#makePaths()
    this.routes.add({
      protocol: own,
      isRunning: true,
      receive: ({ address }, message) => this.paths.receive(address, message as Message),
      respond: ({ address }, message) => isOwn(message, "Tunnel") ? this.#answerTunnel(address, message) : undefined
    })
  }

  #makePaths(): Paths {
    const host = this.#host
    const { address, callbacks, random } = this.#options
    const paths: Paths = new Paths(
      {
        address,
        random,
        get now() {
          return host.now
        },
        send: (to, message) => this.send(own, to, message),
        request: (to, message, onResponse) =>
          this.request(own, to, message, (response, problem) => {
            if (paths !== this.paths) return
            if (!isOwn(response, "Tunnel")) {
              return onResponse(undefined, problem)
            }
            this.#receiveTunnel(to, response.messages, true)
            onResponse(response, problem)
          }),
        setTimer: (delay, onTimer) => host.setTimer(delay, onTimer),
        count: (_drops, reason) => host.drop(reason),
        log: (level, text) => host.log(level, text),
        warn: callbacks.warn
      },
      { ...this.#options, nameOf: (address) => this.#nameAt(address, true) }
    )
    return paths
  }

  // ---------------------------------------------------------------------------
  // senders
  // ---------------------------------------------------------------------------

  /** Decides whether a message reaches its protocol. All messages and requests pass this check. */
  #accepts({ accepts }: Route, { member }: Sender): boolean {
    if (accepts === "Anyone" || member !== undefined) return true
    this.#host.drop("Stranger")
    return false
  }

  /** @param name the name of the sender. Default: the live member that is known at the address */
  #senderAt(address: Address, name = this.#nameAt(address, true)): Sender {
    const member = name === undefined ? undefined : this.members.get(name)
    return { address, member: member?.address === address ? member : undefined }
  }

  /** Finds out whether a refused message is from a member whose datagrams do not come from its advertised address. */
  #identify(incoming: Incoming): void {
    const source = incoming.from
    if (!incoming.isProof || !this.isStranger(source)) return
    this.#unidentified.set(source, incoming)
    this.paths.identify(source, (size) => this.#limits.allowsStranger(source, size, true, this.#host.now))
  }

  /** Returns whether the node knows no member at an address. */
  isStranger(address: Address): boolean {
    return !this.members.hasAddress(address) && this.#host.directory?.isStranger(address) === true
  }

  #nameAt(address: Address, isLive: boolean): string | undefined {
    return this.#host.directory?.nameAt(address, isLive)
  }

  // ---------------------------------------------------------------------------
  // receiving
  // ---------------------------------------------------------------------------

  receiveDatagram(source: Address, payload: Uint8Array): void {
    const from = this.paths.senders.advertised(source)
    this.#limits.begin(from, payload.length, this.isStranger(from))
    this.#received.push(...this.#receiver.datagram(source, payload))
    this.receiveWaiting()
    this.#limits.end()
  }

  /** Handles the messages of a tunnel in the same way as messages in datagrams. */
  #receiveTunnel(from: Address, messages: Uint8Array, isResponse: boolean): void {
    this.#received.push(...this.#receiver.tunnel(from, messages, isResponse))
    this.receiveWaiting()
  }

  /** Passes the decoded messages to their protocols. */
  receiveWaiting(): void {
    for (let next = this.#received.shift(); next !== undefined; next = this.#received.shift()) this.#receive(next)
  }

  #receive(incoming: Incoming): void {
    const { encoded, from: source, isProof, message, route } = incoming
    if (!route.endpoint.isRunning) return this.#host.drop("Unexpected")
    this.#options.counters.message(message._tag, "in")
    if (route.endpoint.protocol === own) return this.#receiveOwn(incoming)
    const sender = this.#senderAt(this.paths.received(source, isProof))
    this.#heard.add(sender.address)
    if (!this.#accepts(route, sender)) return this.#identify(incoming)
    route.endpoint.receive(sender, message, encoded)
    this.#receiver.handled(incoming)
  }

  #receiveOwn({ encoded, from: source, message, route }: Incoming): void {
    route.endpoint.receive({ address: source, member: undefined }, message, encoded)
    const from = this.paths.senders.advertised(source)
    this.#heard.add(from)
    const refused = from === source ? undefined : this.#unidentified.get(source)
    if (refused === undefined) return
    this.#unidentified.delete(source)
    this.#received.push(refused)
  }

  receiveRequest(from: Address, bytes: Uint8Array, reply: Reply): void {
    const { directory } = this.#host
    this.#openRequest = reply
    const request = this.#receiver.request(from, bytes, directory?.isSeed === true)
    if ("refusal" in request) return this.#closeRequest(request.refusal, false)
    if (directory === undefined) return this.#closeRequest(this.#respond(from, request))
    const { host } = parts(from)
    directory.check(host, this.members.hasHost(host), request.message, (verdict) => {
      this.#openRequest = reply
      if (verdict === "Refuse") return this.#closeRequest(undefined)
      const answer = verdict === "Serve"
        ? this.#respond(from, request)
        : this.#frame(isOwn(verdict, "Cookie") ? own : request.route.endpoint.protocol, verdict)
      const size = answer?.length ?? 0
      const isAllowed = verdict === "Serve"
        ? this.#limits.allowsStream(host, bytes.length, size, this.#host.now)
        : size <= bytes.length
      if (!isAllowed) this.#host.drop("ResponseLimit")
      this.#closeRequest(isAllowed ? answer : undefined)
    })
    this.#openRequest = undefined
  }

  /** @param isAnswer false if `response` contains the reason for a refusal */
  #closeRequest(response: Uint8Array | undefined, isAnswer = response !== undefined): void {
    const reply = this.#openRequest
    if (reply === undefined) return
    this.#openRequest = undefined
    this.#options.counters.add(GossipMetrics.exchanges, { direction: "in", result: isAnswer ? "answered" : "refused" })
    reply(response)
  }

  #respond(from: Address, { message, prefix, route }: IncomingRequest): Uint8Array | undefined {
    const { counters } = this.#options
    const { protocol } = route.endpoint
    counters.message(message._tag, "in")
    const sender = prefix?.address === undefined || protocol.accepts === "Anyone"
      ? { address: from, member: undefined }
      : this.#senderAt(prefix.address, prefix.id)
    if (!this.#accepts(route, sender)) return undefined
    const response = route.endpoint.respond(sender, message, prefix?.bytes ?? Infinity)
    if (response === undefined) return undefined
    counters.message(response._tag, "out")
    return this.#frame(protocol, response)
  }

  #answerTunnel(from: Address, tunnel: Extract<Message, { readonly _tag: "Tunnel" }>): Message {
    const sender = this.paths.senders.ofStream(from, tunnel.sender)
    this.#tunnelSender = sender
    this.#receiveTunnel(sender, tunnel.messages, false)
    this.#tunnelSender = undefined
    const waiting = this.#outbox.get(sender) ?? []
    const response = this.paths.answerTunnel(sender, waiting, this.#host.piggyback)
    if (waiting.length === 0) this.#outbox.delete(sender)
    return response
  }

  #frame(protocol: Traffic, message: AnyMessage): Uint8Array {
    return assemble(this.#options.cluster, [encodeFor(protocol, message)])
  }

  // ---------------------------------------------------------------------------
  // sending
  // ---------------------------------------------------------------------------

  /** See `ProtocolContext.send`. */
  send(protocol: Traffic, to: Address, message: AnyMessage, name?: string): void {
    this.#options.counters.message(message._tag, "out")
    if (this.#encoded?.message !== message) this.#encoded = { message, bytes: encodeFor(protocol, message) }
    const { bytes } = this.#encoded
    if (bytes.length > this.room) return this.#host.drop("TooLarge")
    if (!this.#maySend(protocol, to, message._tag, bytes.length)) return this.#host.drop("ResponseLimit")
    if (name !== undefined && !this.#heard.has(to)) {
      const known = this.#recipientAt(to)
      const recipient = recipientHash(name)
      // send the message separately, because the messages already queued are meant for the previous member at this
      // address
      if (known !== anyone && known !== recipient) return this.#sendDatagram(to, [bytes], recipient)
    }
    if (message._tag === "PathProbe") return this.#sendDatagram(to, [bytes])
    if (bytes.length + headerSize > this.paths.limit(to)) return this.paths.tunnel(to, protocol, bytes)
    const isAlone = protocol.alone?.includes(message._tag) === true
    if (isAlone && to !== this.#tunnelSender) return this.#sendDatagram(to, [bytes])
    if (protocol.probes?.includes(message._tag) === true) this.paths.probed(to)
    this.#messagesTo(to).push(bytes)
  }

  #maySend({ challenges }: Traffic, to: Address, tag: string, size: number): boolean {
    // `Paths` limits its own probes
    if (tag === "PathProbe" || to === this.#tunnelSender) return true
    return this.isStranger(to)
      ? this.#limits.allowsStranger(to, headerSize + size, challenges?.includes(tag) === true, this.#host.now)
      : this.#limits.allowsMember(to, size, this.#host.now)
  }

  /** See `ProtocolContext.gossip`. */
  gossip(protocol: Traffic, to: Address): void {
    if (this.paths.limit(to) === 0) this.paths.tunnel(to, protocol)
    else this.#messagesTo(to)
  }

  /** See `ProtocolContext.request`. */
  request(
    protocol: Traffic,
    to: Address,
    message: AnyMessage,
    onResponse: Request["onResponse"],
    recipient?: Recipient
  ): void {
    this.#options.counters.message(message._tag, "out")
    const request: Request = {
      protocol,
      to,
      message,
      onResponse,
      recipient: recipient === undefined
        ? this.#recipientAt(to)
        : recipient === "Seed"
        ? recipientHash(to)
        : anyone
    }
    this.#options.callbacks.request({
      ...request,
      onResponse: (response, problem) =>
        isOwn(response, "Cookie") ? this.#introduce(request, response.cookie) : onResponse(response, problem)
    })
  }

  /** Answers the cookie of a peer that does not know this node or its host, and then repeats the request. */
  #introduce(request: Request, cookie: number): void {
    const { callbacks } = this.#options
    const fail = () =>
      request.onResponse(
        undefined,
        `it has not admitted this node. Check that its datagrams reach ${this.#options.address}`
      )
    const message = this.#host.directory?.introduction(cookie)
    const protocol = message && this.routes.of(message)?.endpoint.protocol
    if (message === undefined || protocol === undefined) return fail()
    const repeated: Request = {
      ...request,
      onResponse: (response, problem) => isOwn(response, "Cookie") ? fail() : request.onResponse(response, problem)
    }
    callbacks.request({
      ...request,
      protocol,
      message,
      onResponse: (response) => response !== undefined ? callbacks.request(repeated) : fail()
    })
  }

  // If a message has just arrived from this address, the known name may be outdated. The frame then names the address
  // of the member, so that an attacker cannot replay it to another node.
  #recipientAt(to: Address): number {
    if (this.#heard.has(to)) return this.#nameAt(to, true) === undefined ? anyone : addressHash(to)
    const name = this.#nameAt(to, false)
    return name === undefined ? anyone : recipientHash(name)
  }

  #messagesTo(to: Address): Array<Uint8Array> {
    let messages = this.#outbox.get(to)
    if (messages === undefined) this.#outbox.set(to, messages = [])
    return messages
  }

  /** Packs the queued messages into datagrams, and fills the remaining space with piggybacked updates. */
  flush(): void {
    this.#encoded = undefined
    const { paths } = this
    if (this.#outbox.size > 0) {
      for (const [to, messages] of this.#outbox) {
        const limit = paths.limit(to)
        // a limit of 0 means that the path has stopped carrying datagrams, but messages that are already queued still
        // go out as datagrams
        const room = limit === 0 ? this.room : Math.min(this.room, limit - headerSize)
        for (const datagram of pack(messages, room, (room) => this.#host.piggyback(room, to))) {
          this.#sendDatagram(to, datagram)
        }
        if (paths.isCautious && !this.isStranger(to)) paths.sent(to)
      }
      this.#outbox = new Map()
    }
    if (paths.hasTunnels) paths.openTunnels(this.#host.piggyback)
    if (this.#heard.size > 0) this.#heard = new Set()
  }

  #sendDatagram(to: Address, messages: ReadonlyArray<Uint8Array>, recipient = this.#recipientAt(to)): void {
    const { callbacks, cluster, counters } = this.#options
    let frame = assemble(cluster, messages, recipient)
    const probe = this.isStranger(to) ? undefined : this.paths.probeFor(to, frame.length)
    if (probe !== undefined) frame = assemble(cluster, [...messages, probe], recipient)
    if (callbacks.send(this.paths.senders.route(to), frame)) {
      counters.datagramsOut.count++
      counters.datagramBytesOut.count += frame.length
    } else {
      this.#host.drop("SendQueueFull")
    }
  }

  /** Whether there are messages that were not yet packed into datagrams. */
  get hasOutbox(): boolean {
    return this.#outbox.size > 0
  }

  // ---------------------------------------------------------------------------
  // defects
  // ---------------------------------------------------------------------------

  /** Drops the messages of a step that had a defect, and refuses its request. */
  abort(): void {
    this.#outbox = new Map()
    this.#tunnelSender = undefined
    this.#limits.end()
    this.#closeRequest(undefined)
  }

  /** Forgets the paths. Call this function when the node has cancelled all timers. */
  restart(): void {
    this.paths = this.#makePaths()
  }
}
