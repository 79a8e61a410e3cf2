/** Runs the membership machine of Swim without a node. */
import type { Address } from "../../../../src/Address.ts"
import type { DetectorMachine } from "../../../../src/membership/internal/detectorMachine.ts"
import { makeProtocol, type SwimDetector } from "../../../../src/membership/internal/swim/detector.ts"
import type { SwimSettings } from "../../../../src/membership/internal/swim/settings.ts"
import * as Swim from "../../../../src/membership/Swim.ts"
import type { Requested, Sent } from "../../../support/harness.ts"
import { assemble, decode, type MemberUpdate, type Message } from "../../../support/wire.ts"
import { addressOf, type Of, type Options, peer, TestNode } from "../testNode.ts"

export { addressOf, peer, wallClock } from "../testNode.ts"

export class SwimNode extends TestNode<DetectorMachine<SwimDetector>> {
  constructor({ peers, previous, settings, ...options }: Options & {
    readonly settings?: Partial<SwimSettings>
    readonly previous?: SwimNode["machine"]
    /** Number of members that the node knows at the start. */
    readonly peers?: number
  } = {}) {
    super(options, (options) => makeProtocol({ ...Swim.defaults, ...settings }, options), previous)
    this.step(() => this.machine.start())
    for (let i = 1; i <= (peers ?? 0); i++) this.receive(peer(i).alive)
    if (peers !== undefined) this.clear()
  }

  /** Recorded requests for a sync. The recorded TCP pings are in `tcpPings`. */
  get syncs(): Array<Requested> {
    return this.requests.filter(({ message }) => message._tag !== "Ping")
  }

  get tcpPings(): Array<Requested> {
    return this.requests.filter(({ message }) => message._tag === "Ping")
  }

  /** Removes and returns the recorded requests. */
  takeRequests(): Array<Requested> {
    return this.requests.splice(0)
  }

  /** Hash of the member table, as the node sends it in an ack. */
  get tableHash(): number {
    return (this.ask({ _tag: "Ping", nonce: 0, target: this.id, table: 0 }) as Of<"Ack">).table!
  }

  /** Makes the node see a member as dead: a peer reports the death, and the member does not answer probes. */
  die({ address, id, incarnation }: Pick<MemberUpdate, "id" | "address" | "incarnation">): void {
    this.receive({ _tag: "Dead", id, address, incarnation, from: "accuser" })
    while (this.machine.member(id)?.status === "Suspect") this.advance(100, { gossips: false })
  }

  /** Advances time. Each gossip round takes updates from the queue, unless `gossips` is false. */
  override advance(millis: number, options: { readonly gossips?: boolean } = {}): void {
    const end = this.now + millis
    while (this.timers.next <= end) {
      this.now = Math.max(this.now, this.timers.next)
      const rounds = this.gossiped.length
      this.step(this.timers.take(this.now)!)
      if (options.gossips === false) continue
      for (let i = rounds; i < this.gossiped.length; i++) this.machine.piggyback(1394, this.gossiped[i]!)
    }
    this.now = end
  }

  /** Advances time. All members answer probes, except for suspected members. */
  live(millis: number): void {
    const end = this.now + millis
    // start with the last ping, which may not have been answered yet
    let acked = Math.max(0, this.sent.findLastIndex(({ message }) => message._tag === "Ping"))
    while (this.now < end) {
      this.advance(Math.min(50, end - this.now))
      for (; acked < this.sent.length; acked++) {
        const { message, to } = this.sent[acked]!
        if (message._tag !== "Ping" || this.machine.member(message.target)?.status === "Suspect") continue
        this.receive({ _tag: "Ack", nonce: message.nonce }, to)
      }
    }
  }

  /** Pauses the process. After the pause, timers run before the node reads messages. */
  pause(millis: number): void {
    this.now += millis
    this.advance(0)
  }

  /** Returns the updates that the node sends in a sync. */
  get updates(): ReadonlyArray<MemberUpdate> {
    const response = this.ask({ _tag: "SyncRequest", id: "asking", address: addressOf(98), table: 0 })
    return response?._tag === "SyncResponse" ? response.updates ?? [] : []
  }

  /** Advances time until the node sends a ping, and returns the ping. */
  untilPing(): { readonly to: Address; readonly message: Of<"Ping"> } {
    const before = this.messages("Ping").length
    for (let i = 0; i < 30; i++) {
      this.advance(100)
      const pings = this.messages("Ping")
      if (pings.length > before) return pings.at(-1)!
    }
    throw new Error("no ping was sent")
  }
}

/** Delivers requests and responses between nodes until no request is open. Returns the number of requests. */
export const settle = (...nodes: ReadonlyArray<SwimNode>): number => {
  let carried = 0
  for (let isBusy = true; isBusy;) {
    isBusy = false
    for (const node of nodes) {
      for (const request of node.takeRequests()) {
        isBusy = true
        carried++
        const other = nodes.find((other) => other.address === request.to)
        const response = other?.ask(request.message, node.address)
        node.answer(request, response, response === undefined ? "unreachable" : "")
      }
    }
  }
  return carried
}

/** Advances the time of several nodes in small steps, and delivers their messages. */
export const run = (nodes: ReadonlyArray<SwimNode>, millis: number, step = 50): void => {
  for (let passed = 0; passed < millis; passed += step) {
    for (const node of nodes) node.advance(step, { gossips: false })
    settle(...nodes)
    for (const node of nodes) {
      const datagrams = new Map<Address, Array<Message>>()
      for (const { message, to } of node.sent.splice(0) as Array<Sent>) {
        datagrams.set(to, [...datagrams.get(to) ?? [], message])
      }
      for (const to of node.gossiped.splice(0)) if (!datagrams.has(to)) datagrams.set(to, [])
      for (const [to, messages] of datagrams) {
        const piggybacked = node.machine.piggyback(1394, to)
        const other = nodes.find((other) => other.address === to)
        if (other === undefined) continue
        for (const message of messages) other.receive(message, node.address)
        for (const bytes of piggybacked) other.receive(decodeMessage(bytes), node.address)
      }
    }
  }
}

export const decodeMessage = (bytes: Uint8Array): Message => {
  const { messages } = decode(assemble(0, [bytes]))
  if (messages.length !== 1) throw new Error("an encoded message does not decode")
  return messages[0]!
}
