/**
 * The synchronous part of a node. The actor passes each input to the state machine that handles it, one at a time, and
 * queues the messages that the state machines send. The fiber in `Node.ts` calls the actor.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import { constVoid } from "effect/Function"
import { type Address, parts } from "../../Address.ts"
import { Broken, GossipError, Stopped } from "../../GossipError.ts"
import * as GossipMetrics from "../../GossipMetrics.ts"
import type { Counters } from "../base/counters.ts"
import { addressHash, anyone, assemble, encodeMessage, headerSize, recipientHash } from "../base/frame.ts"
import type { Message, Tag } from "../base/message.ts"
import type {
  Counter,
  Gate,
  LiveMembers,
  LogFields,
  LogLevel,
  Machine,
  MemberChange,
  Protocol,
  ProtocolContext,
  RandomSource,
  Recipient,
  Timer
} from "../base/protocol.ts"
import { Timers } from "../base/timers.ts"
import { type Incoming, Receiver } from "../link/incoming.ts"
import { MemberList } from "../link/memberList.ts"
import { pack } from "../link/packing.ts"
import { Paths } from "../link/paths.ts"
import { ResponseLimits } from "../link/responseLimits.ts"

/** A command from the application. It runs on a state machine, and calls `complete` to resume its caller. */
type Action = (machine: Machine, complete: (result: unknown) => void) => void

/** An input that waits in the mailbox. */
export type Mail =
  | { readonly _tag: "Attach"; readonly slot: Slot }
  | { readonly _tag: "Datagram"; readonly from: Address; readonly payload: Uint8Array }
  /**
   * A request from a peer. Complete `response` with the encoded response, or with `undefined` to close the stream
   * without a response.
   */
  | {
    readonly _tag: "Request"
    readonly from: Address
    readonly bytes: Uint8Array
    readonly response: Deferred.Deferred<Uint8Array | undefined>
  }
  /** The result of a request or a lookup. */
  | { readonly _tag: "Callback"; readonly context: MachineContext; readonly callback: () => void }
  | {
    readonly _tag: "Command"
    readonly slot: Slot
    readonly action: Action
    readonly completion: Deferred.Deferred<unknown, GossipError>
  }

export type Command = Extract<Mail, { readonly _tag: "Command" }>

/** A request that a state machine has sent. */
export interface Request {
  readonly context: MachineContext
  readonly to: Address
  readonly message: Message
  /** The hash of the name that the responding node must have. */
  readonly recipient: number
  readonly onResponse: (response: Message | undefined, problem: string) => void
}

/** A lookup of a host name for a state machine. */
export interface Lookup {
  readonly context: MachineContext
  readonly name: Address
  readonly onResolved: (addresses: ReadonlyArray<Address>, problem: string) => void
}

export interface LogLine {
  readonly level: LogLevel
  readonly text: string
  readonly fields: LogFields | undefined
}

/**
 * The functions through which the actor calls the asynchronous part of the node. `send` and `log` return false if their
 * queue is full.
 */
export interface Callbacks {
  readonly send: (to: Address, datagram: Uint8Array) => boolean
  readonly request: (request: Request) => void
  readonly resolve: (lookup: Lookup) => void
  readonly log: (line: LogLine) => boolean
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
  readonly requestLimit: (to: Address) => number
  /** False only in the attack suite: see `DisabledDefences`. */
  readonly limitsResponses: boolean
  /** The current time in milliseconds. `wallClock` is Unix time, and `now` comes from a monotonic clock. */
  readonly now: number
  readonly wallClock: number
  readonly random: RandomSource
  readonly counters: Counters
  readonly callbacks: Callbacks
}

/** A protocol and its current state machine. A restart replaces the state machine. */
export interface Slot {
  readonly protocol: Protocol<Machine>
  readonly onRestart: (before: Machine, now: Machine) => void
  context: MachineContext
  machine: Machine
  isDetached: boolean
}

const counterMetrics = {
  drops: [GossipMetrics.drops, "reason"],
  probes: [GossipMetrics.probes, "result"],
  suspicions: [GossipMetrics.suspicions, "outcome"],
  refutations: [GossipMetrics.refutations, "update"],
  syncs: [GossipMetrics.syncs, "reason"]
} as const satisfies { readonly [C in Counter]: unknown }

const none: ReadonlyArray<never> = []

/**
 * A deviation of at least this many milliseconds from the expected wall-clock time means that the clock was changed.
 */
const clockTolerance = 60_000

/** A restarted node counts as healthy after it has handled this many inputs without a defect. */
const stableAfter = 100

/** The {@link ProtocolContext} of a single state machine. A restart creates a new state machine with a new context. */
export class MachineContext implements ProtocolContext {
  readonly restarts: number
  /** Identifies the protocol. Messages of the same protocol to the same peer keep their order. */
  readonly protocol: object
  readonly random: RandomSource
  isOpen = true
  readonly #actor: Actor

  constructor(actor: Actor, protocol: object, restarts: number) {
    this.#actor = actor
    this.protocol = protocol
    this.restarts = restarts
    this.random = actor.options.random
  }

  get id(): string {
    return this.#actor.options.id
  }

  get address(): Address {
    return this.#actor.options.address
  }

  get maxDatagramSize(): number {
    return this.#actor.room
  }

  get maxExchangeSize(): number {
    return this.#actor.options.maxExchangeSize - headerSize
  }

  get now(): number {
    return this.#actor.now
  }

  get wallClock(): number {
    return this.#actor.wallClock
  }

  get members(): LiveMembers {
    return this.#actor.members
  }

  requestLimit(to: Address): number {
    return this.#actor.options.requestLimit(to)
  }

  isMissing(address: Address): boolean {
    return this.#actor.paths.senders.isMissing(address)
  }

  send(to: Address, message: Message, name?: string): void {
    this.#actor.send(this, to, message, name)
  }

  gossip(to: Address): void {
    this.#actor.gossip(this, to)
  }

  request(to: Address, message: Message, onResponse: Request["onResponse"], recipient?: Recipient): void {
    this.#actor.request(this, to, message, onResponse, recipient)
  }

  resolve(name: Address, onResolved: Lookup["onResolved"]): void {
    this.#actor.options.callbacks.resolve({ context: this, name, onResolved })
  }

  setTimer(delay: number, onTimer: () => void): Timer {
    return this.#actor.timers.set(this.now + delay, { context: this, onTimer })
  }

  defer(action: () => void): void {
    this.#actor.defer(action)
  }

  count(counter: Counter, label: string): void {
    const [metric, attribute] = counterMetrics[counter]
    this.#actor.options.counters.count(metric, attribute, label)
  }

  log(level: LogLevel, text: string, fields?: LogFields): void {
    if (!this.#actor.options.callbacks.log({ level, text, fields })) this.#actor.drop("LogsFull")
  }

  warn(subject: string, text: string): void {
    this.#actor.options.callbacks.warn(subject, text)
  }
}

export class Actor {
  readonly options: Options
  /** Maximum size of the messages in a datagram, in bytes. */
  readonly room: number
  /** The time of the current step. */
  now = 0
  readonly members = new MemberList()
  /** The latest change for each live member. These changes are replayed to state machines that start later. */
  readonly #memberChanges = new Map<string, MemberChange>()
  readonly timers = new Timers<{ readonly context: MachineContext; readonly onTimer: () => void }>()
  readonly #slots: Array<Slot> = []
  readonly #owners = new Map<Tag, Slot>()
  readonly #idempotent = new Set<Tag>()
  /** The kinds of messages that a live peer answers immediately. */
  readonly #probes = new Set<Tag>()
  readonly #receiver: Receiver
  readonly #limits = new ResponseLimits()
  /** The sender of the tunnel that is being handled. Responses to this sender return over its stream. */
  #tunnelSender: Address | undefined
  /** Messages of the current datagram or tunnel that are not handled yet. Each message gets a separate step. */
  #received: Array<Incoming> = []
  readonly #pathsSlot: Slot
  paths: Paths
  // `flush` creates a new map instead of calling `clear`, because in V8 the old content of a cleared map can stay in
  // memory.
  #outbox = new Map<Address, Array<Uint8Array>>()
  /** The senders of the datagrams that were handled since the last flush. */
  #heard = new Set<Address>()
  /** The last message that was sent, with its bytes. If several peers get the same message, it is encoded only once. */
  #encoded: { readonly message: Message; readonly bytes: Uint8Array } | undefined
  /** Actions that run after the current step. */
  #deferred: Array<() => void> = []
  /** Commands that have no result yet. After a restart, the new state machine runs these commands again. */
  readonly #commands = new Set<Command>()
  readonly #replay: Array<Command> = []
  /** The input that a state machine is handling now. If this input causes a defect, the node drops it. */
  #handling: Mail | { readonly _tag: "Message" | "Timer" | "ClockSet" } | undefined
  /** The request that is being handled. */
  #openRequest: Deferred.Deferred<Uint8Array | undefined> | undefined
  #restarts = 0
  #handled = 0
  /** Unix time at which `now` was 0. */
  #wallClockAt0: number

  constructor(options: Options) {
    this.options = options
    this.#wallClockAt0 = options.wallClock - options.now
    this.room = options.maxDatagramSize - headerSize
    this.#receiver = new Receiver({
      ...options,
      isIdempotent: (tag) => this.#idempotent.has(tag),
      warn: options.callbacks.warn
    })
    const protocol: Protocol<Paths> = {
      name: "paths",
      handles: ["PathProbe", "PathAck"],
      make: (context) => new Paths(context, { ...options, nameOf: (address) => this.#nameAt(address, true) })
    }
    this.#pathsSlot = this.makeSlot(protocol, constVoid, options.now)
    this.paths = this.#pathsSlot.machine as Paths
    for (const tag of protocol.handles) this.#owners.set(tag, this.#pathsSlot)
  }

  /** Creates the initial state machine for a protocol. */
  makeSlot<M extends Machine>(protocol: Protocol<M>, onRestart: (before: M, now: M) => void, now: number): Slot {
    this.now = now
    const context = new MachineContext(this, protocol, 0)
    return {
      protocol: protocol as unknown as Protocol<Machine>,
      onRestart: onRestart as (before: Machine, now: Machine) => void,
      context,
      machine: protocol.make(context, undefined),
      isDetached: false
    }
  }

  /** Unix time in milliseconds. */
  get wallClock(): number {
    return this.#wallClockAt0 + this.now
  }

  // ---------------------------------------------------------------------------
  // inputs
  // ---------------------------------------------------------------------------

  handle(mail: Mail, now: number): void {
    this.now = now
    this.#handling = mail
    switch (mail._tag) {
      case "Attach": {
        this.#attach(mail.slot)
        break
      }
      case "Datagram": {
        const from = this.paths.senders.advertised(mail.from)
        this.#limits.begin(from, mail.payload.length, this.isStranger(from))
        this.#received.push(...this.#receiver.datagram(mail.from, mail.payload))
        this.#receiveAll()
        this.#limits.end()
        break
      }
      case "Request": {
        this.#onRequest(mail)
        break
      }
      case "Callback": {
        if (mail.context.isOpen) mail.callback()
        break
      }
      case "Command": {
        this.#command(mail)
        break
      }
    }
    this.#endStep()
  }

  /** Handles the messages of a tunnel in the same way as messages in datagrams. */
  receiveTunnel(from: Address, messages: Uint8Array, isResponse: boolean): void {
    this.#received.push(...this.#receiver.tunnel(from, messages, isResponse))
    this.#receiveAll()
  }

  /** @param isAnswer false if `response` contains the reason for a refusal */
  #closeRequest(response: Uint8Array | undefined, isAnswer = response !== undefined): void {
    const request = this.#openRequest
    if (request === undefined) return
    this.#openRequest = undefined
    this.options.counters.add(GossipMetrics.exchanges, { direction: "in", result: isAnswer ? "answered" : "refused" })
    Deferred.doneUnsafe(request, Effect.succeed(response))
  }

  #receiveAll(): void {
    for (let next = this.#received.shift(); next !== undefined; next = this.#received.shift()) {
      this.#handling = { _tag: "Message" }
      this.#receive(next)
      this.#endStep()
      this.#receiver.handled(next)
    }
  }

  #receive({ encoded, from: source, isProof, message }: Incoming): void {
    const slot = this.#owners.get(message._tag)
    if (slot === undefined) return this.drop("Unexpected")
    this.options.counters.message(message._tag, "in")
    if (slot === this.#pathsSlot) {
      this.paths.receive(source, message)
      this.#heard.add(this.paths.senders.advertised(source))
      return
    }
    const from = this.paths.received(source, isProof)
    this.#heard.add(from)
    slot.machine.receive(from, message, encoded)
  }

  #onRequest({ bytes, from, response }: Extract<Mail, { readonly _tag: "Request" }>): void {
    this.#openRequest = response
    const { limit, message, refusal } = this.#receiver.request(from, bytes, this.#isSeed)
    if (message === undefined) return this.#closeRequest(refusal, false)
    const gate = this.#gate
    if (gate === undefined) return this.#closeRequest(this.#respond(from, message, limit))
    const { limitsResponses } = this.options
    const { host } = parts(from)
    gate.check(host, !limitsResponses || this.members.hasHost(host), message, (verdict) => {
      this.#openRequest = response
      if (verdict === "Refuse") return this.#closeRequest(undefined)
      const answer = verdict === "Serve" ? this.#respond(from, message, limit) : this.#encode(verdict)
      const size = answer?.length ?? 0
      const isAllowed = verdict === "Serve"
        ? !limitsResponses || this.#limits.allowsStream(host, bytes.length, size, this.now)
        : size <= bytes.length
      if (!isAllowed) this.drop("ResponseLimit")
      this.#closeRequest(isAllowed ? answer : undefined)
    })
    this.#openRequest = undefined
  }

  #respond(from: Address, message: Message, limit: number): Uint8Array | undefined {
    if (message._tag === "Tunnel") {
      const sender = this.paths.senders.ofStream(from, message.sender)
      this.#tunnelSender = sender
      this.receiveTunnel(sender, message.messages, false)
      this.#tunnelSender = undefined
      const waiting = this.#outbox.get(sender) ?? []
      const response = this.paths.answerTunnel(sender, waiting, this.#fill)
      if (waiting.length === 0) this.#outbox.delete(sender)
      return this.#encode(response)
    }
    const slot = this.#owners.get(message._tag)
    if (slot === undefined) {
      this.drop("Unexpected")
      return undefined
    }
    this.options.counters.message(message._tag, "in")
    const response = slot.machine.respond?.(from, message, limit)
    if (response === undefined) return undefined
    this.options.counters.message(response._tag, "out")
    return this.#encode(response)
  }

  #encode(message: Message): Uint8Array {
    return assemble(this.options.cluster, [encodeMessage(message)])
  }

  #command(command: Command): void {
    const { action, completion, slot } = command
    if (slot.isDetached) {
      Deferred.doneUnsafe(completion, Effect.fail(new GossipError({ reason: new Stopped() })))
      return
    }
    this.#commands.add(command)
    action(slot.machine, (result) =>
      this.defer(() => {
        this.#commands.delete(command)
        Deferred.doneUnsafe(completion, Effect.succeed(result))
      }))
  }

  /** Runs the callbacks of the timers that are due. */
  fire(now: number): void {
    this.now = now
    this.paths.checkUnanswered()
    let due = this.timers.take(now)
    while (due !== undefined) {
      if (due.context.isOpen) {
        this.#handling = { _tag: "Timer" }
        due.onTimer()
        this.#endStep()
      }
      due = this.timers.take(now)
    }
  }

  /** Checks whether the wall clock has jumped, and notifies the protocols if it has. */
  observeClock(now: number, wallClock: number): void {
    this.now = now
    if (Math.abs(wallClock - this.wallClock) < clockTolerance) return
    this.#wallClockAt0 = wallClock - now
    this.#handling = { _tag: "ClockSet" }
    for (const slot of [...this.#slots]) slot.machine.onClockSet?.()
    this.#endStep()
  }

  /** Tells all protocols that a member has changed. Call it only within a step. */
  updateMember(change: MemberChange): void {
    const { address, id, status } = change
    if (status === "Alive") {
      this.members.set(id, address)
      this.#memberChanges.set(id, change)
    } else {
      this.members.delete(id)
      this.#memberChanges.delete(id)
    }
    this.defer(() => {
      for (const { machine } of this.#slots) machine.onMember?.(change)
    })
  }

  #start({ machine }: Slot): void {
    machine.start()
    for (const change of this.#memberChanges.values()) machine.onMember?.(change)
  }

  /** Runs an action after the current step. */
  defer(action: () => void): void {
    this.#deferred.push(action)
  }

  #endStep(): void {
    // use an index, because an action can add further actions to the list
    for (let i = 0; i < this.#deferred.length; i++) this.#deferred[i]!()
    if (this.#deferred.length > 0) this.#deferred = []
    this.#handling = undefined
    if (this.#restarts > 0 && ++this.#handled >= stableAfter) this.#restarts = 0
  }

  #attach(slot: Slot): void {
    // the scope of the protocol may have closed in the meantime
    if (slot.isDetached) return
    const { handles, idempotent, probes } = slot.protocol
    this.#slots.push(slot)
    for (const tag of handles) this.#owners.set(tag, slot)
    for (const tag of idempotent ?? none) this.#idempotent.add(tag)
    for (const tag of probes ?? none) this.#probes.add(tag)
    this.#start(slot)
  }

  /** Removes a protocol from the node. The protocol gets no further input. */
  detach(slot: Slot): void {
    slot.isDetached = true
    slot.context.isOpen = false
    for (const command of this.#commands) {
      if (command.slot !== slot) continue
      this.#commands.delete(command)
      Deferred.doneUnsafe(command.completion, Effect.fail(new GossipError({ reason: new Stopped() })))
    }
    const index = this.#slots.indexOf(slot)
    if (index !== -1) this.#slots.splice(index, 1)
    for (const tag of slot.protocol.handles) if (this.#owners.get(tag) === slot) this.#owners.delete(tag)
  }

  // ---------------------------------------------------------------------------
  // outputs
  // ---------------------------------------------------------------------------

  /** See {@link ProtocolContext.send}. */
  send({ protocol }: MachineContext, to: Address, message: Message, name?: string): void {
    this.options.counters.message(message._tag, "out")
    if (this.#encoded?.message !== message) this.#encoded = { message, bytes: encodeMessage(message) }
    const { bytes } = this.#encoded
    if (bytes.length > this.room) return this.drop("TooLarge")
    if (!this.#maySend(to, message._tag, bytes.length)) return this.drop("ResponseLimit")
    if (name !== undefined && !this.#heard.has(to)) {
      const known = this.#recipientAt(to)
      const recipient = recipientHash(name)
      // send the message separately, because the messages already queued are meant for the previous member at this
      // address
      if (known !== anyone && known !== recipient) return this.#sendDatagram(to, [bytes], recipient)
    }
    if (message._tag === "PathProbe") return this.#sendDatagram(to, [bytes])
    if (bytes.length + headerSize > this.paths.limit(to)) return this.paths.tunnel(to, protocol, bytes)
    // add no updates: the peer has just sent the same ones, and each copy would count against the retransmit limit
    const isVerification = message._tag === "Verify" || message._tag === "Verified"
    if (isVerification && to !== this.#tunnelSender) return this.#sendDatagram(to, [bytes])
    if (this.#probes.has(message._tag)) this.paths.probed(to)
    this.#messagesTo(to).push(bytes)
  }

  #maySend(to: Address, tag: Tag, size: number): boolean {
    // `Paths` limits its own probes
    if (!this.options.limitsResponses || tag === "PathProbe" || to === this.#tunnelSender) return true
    return this.isStranger(to)
      ? this.#limits.allowsStranger(to, headerSize + size, tag === "Verify", this.now)
      : this.#limits.allowsMember(to, size, this.now)
  }

  /** Returns whether the node knows no member at an address. */
  isStranger(address: Address): boolean {
    return !this.members.hasAddress(address) && this.#gate?.isStranger(address) === true
  }

  get #gate(): Gate | undefined {
    for (const { machine } of this.#slots) if (machine.gate !== undefined) return machine.gate
    return undefined
  }

  /** See {@link ProtocolContext.gossip}. */
  gossip({ protocol }: MachineContext, to: Address): void {
    if (this.paths.limit(to) === 0) this.paths.tunnel(to, protocol)
    else this.#messagesTo(to)
  }

  /** See {@link ProtocolContext.request}. */
  request(
    context: MachineContext,
    to: Address,
    message: Message,
    onResponse: Request["onResponse"],
    recipient?: Recipient
  ): void {
    this.options.counters.message(message._tag, "out")
    const request: Request = {
      context,
      to,
      message,
      onResponse,
      recipient: recipient === undefined
        ? this.#recipientAt(to)
        : recipient === "Seed"
        ? recipientHash(to)
        : anyone
    }
    this.options.callbacks.request({
      ...request,
      onResponse: (response, problem) =>
        response?._tag === "Cookie" ? this.#introduce(request, response.cookie) : onResponse(response, problem)
    })
  }

  /** Answers the cookie of a peer that does not know this node or its host, and then repeats the request. */
  #introduce(request: Request, cookie: number): void {
    const { callbacks } = this.options
    const fail = () =>
      request.onResponse(
        undefined,
        `it has not admitted this node. Check that its datagrams reach ${this.options.address}`
      )
    const message = this.#gate?.introduction(cookie)
    if (message === undefined) return fail()
    const repeated: Request = {
      ...request,
      onResponse: (response, problem) => response?._tag === "Cookie" ? fail() : request.onResponse(response, problem)
    }
    callbacks.request({
      ...request,
      message,
      onResponse: (response) => response?._tag === "Verified" ? callbacks.request(repeated) : fail()
    })
  }

  // If a message has just arrived from this address, the known name may be outdated. The frame then names the address
  // of the member, so that an attacker cannot replay it to another node.
  #recipientAt(to: Address): number {
    if (this.#heard.has(to)) return this.#nameAt(to, true) === undefined ? anyone : addressHash(to)
    const name = this.#nameAt(to, false)
    return name === undefined ? anyone : recipientHash(name)
  }

  #nameAt(address: Address, isLive: boolean): string | undefined {
    for (const { machine } of this.#slots) {
      const name = machine.nameAt?.(address, isLive)
      if (name !== undefined) return name
    }
    return undefined
  }

  #messagesTo(to: Address): Array<Uint8Array> {
    let messages = this.#outbox.get(to)
    if (messages === undefined) this.#outbox.set(to, messages = [])
    return messages
  }

  /** Packs the queued messages into datagrams, and fills the remaining space with piggybacked updates. */
  flush(now: number): void {
    this.now = now
    this.#encoded = undefined
    const { paths } = this
    if (this.#outbox.size > 0) {
      for (const [to, messages] of this.#outbox) {
        const limit = paths.limit(to)
        // a limit of 0 means that the path has stopped carrying datagrams, but messages that are already queued still
        // go out as datagrams
        const room = limit === 0 ? this.room : Math.min(this.room, limit - headerSize)
        for (const datagram of pack(messages, room, (room) => this.#fill(room, to))) this.#sendDatagram(to, datagram)
        if (paths.isCautious && !this.isStranger(to)) paths.sent(to)
      }
      this.#outbox = new Map()
    }
    if (paths.hasTunnels) paths.openTunnels(this.#fill)
    if (this.#heard.size > 0) this.#heard = new Set()
  }

  #sendDatagram(to: Address, messages: ReadonlyArray<Uint8Array>, recipient = this.#recipientAt(to)): void {
    const { callbacks, cluster, counters } = this.options
    let frame = assemble(cluster, messages, recipient)
    const probe = this.isStranger(to) ? undefined : this.paths.probeFor(to, frame.length)
    if (probe !== undefined) frame = assemble(cluster, [...messages, probe], recipient)
    if (callbacks.send(this.paths.senders.route(to), frame)) {
      counters.datagramsOut.count++
      counters.datagramBytesOut.count += frame.length
    } else {
      this.drop("SendQueueFull")
    }
  }

  readonly #fill = (room: number, to: Address): ReadonlyArray<Uint8Array> => {
    let messages: ReadonlyArray<Uint8Array> | undefined
    let left = room
    for (const { machine } of this.#slots) {
      const more = machine.piggyback?.(left, to) ?? none
      if (more.length === 0) continue
      for (const message of more) left -= message.length
      messages = messages === undefined ? more : [...messages, ...more]
    }
    return messages ?? none
  }

  // whether this node answers requests that are addressed to any seed at its address
  get #isSeed(): boolean {
    return this.#slots.some(({ machine }) => machine.isSeed === true)
  }

  /** Whether there are messages that were not yet packed into datagrams. */
  get hasOutbox(): boolean {
    return this.#outbox.size > 0
  }

  /** Whether the node has run long enough since its last restart to count as healthy. */
  get isSound(): boolean {
    return this.#restarts === 0
  }

  drop(reason: string): void {
    this.options.counters.count(GossipMetrics.drops, "reason", reason)
  }

  // ---------------------------------------------------------------------------
  // defects
  // ---------------------------------------------------------------------------

  /**
   * Called after a defect. Drops the input that caused the defect. After a restart, the actor can handle the rest of
   * the mailbox.
   */
  broke(cause: unknown): void {
    const handling = this.#handling
    this.#handling = undefined
    this.#outbox = new Map()
    this.#deferred = []
    this.#tunnelSender = undefined
    this.#limits.end()
    if (handling === undefined) return
    this.drop("Defect")
    this.#closeRequest(undefined)
    if (handling._tag !== "Command") return
    this.#commands.delete(handling)
    Deferred.doneUnsafe(handling.completion, Effect.fail(new GossipError({ reason: new Broken({ cause }) })))
  }

  /** Replaces all state machines, and repeats the commands that have no result yet. */
  restart(now: number, wallClock: number): void {
    this.now = now
    this.#wallClockAt0 = wallClock - now
    this.#restarts++
    this.#handled = 0
    this.timers.clear()
    // if one of these commands causes a defect in the new state machine, the others run after the next restart
    this.#replay.push(...this.#commands)
    this.#commands.clear()
    for (const slot of [this.#pathsSlot, ...this.#slots]) {
      const previous = slot.machine
      slot.context.isOpen = false
      slot.context = new MachineContext(this, slot.protocol, this.#restarts)
      slot.machine = successor(slot, previous)
      if (slot === this.#pathsSlot) this.paths = slot.machine as Paths
      else this.#start(slot)
      this.#endStep()
      slot.onRestart(previous, slot.machine)
    }
    for (let next = this.#replay.shift(); next !== undefined; next = this.#replay.shift()) this.handle(next, now)
    // handle the rest of the messages that arrived together with the one that caused the defect
    this.#receiveAll()
  }

  /** Runs the last step of a protocol. */
  stop({ machine }: Slot, now: number): void {
    this.now = now
    try {
      machine.onStop?.()
      this.#endStep()
      this.flush(now)
    } catch {
      // the last step has a defect, so drop its messages
      this.#outbox = new Map()
      this.#deferred = []
    }
  }

  /** Ends the node: runs the last step of each protocol, and fails all open commands. */
  end(now: number, error: GossipError): void {
    for (const slot of this.#slots) this.stop(slot, now)
    this.timers.clear()
    for (const { completion } of [...this.#commands, ...this.#replay.splice(0)]) {
      Deferred.doneUnsafe(completion, Effect.fail(error))
    }
    this.#commands.clear()
  }
}

// Creates the state machine that replaces `previous`. If that fails, starts without the old state, because the state
// may have caused the defect.
const successor = ({ context, protocol }: Slot, previous: Machine): Machine => {
  try {
    return protocol.make(context, previous)
  } catch {
    return protocol.make(context, undefined)
  }
}
