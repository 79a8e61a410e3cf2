/** Runs the membership machine of ClusterBus without a node. */
import type { Address } from "../../../../src/Address.ts"
import * as ClusterBus from "../../../../src/membership/ClusterBus.ts"
import { type BusMachine, makeProtocol } from "../../../../src/membership/internal/bus/busMachine.ts"
import type { GossipEntry } from "../../../../src/membership/internal/bus/messages.ts"
import type { BusSettings } from "../../../../src/membership/internal/bus/settings.ts"
import type { Alive, Message } from "../../../support/wire.ts"
import { addressOf, type Of, type Options, peer, TestNode } from "../testNode.ts"

export { addressOf, peer, startedAt, wallClock } from "../testNode.ts"

export const nodeTimeout = 2000

/**
 * Returns a ping's gossip entry about one member. The member answered `pong` milliseconds ago, or is
 * PFAIL if `pong` is `undefined`.
 */
export const gossipEntry = (index: number, pong?: number, more: Partial<GossipEntry> = {}): GossipEntry => {
  const { address, id, incarnation } = peer(index)
  return { id, address, incarnation, ...(pong === undefined ? undefined : { pong, uptime: 1 }), ...more }
}

export class BusNode extends TestNode<BusMachine> {
  constructor({ peers, previous, settings, ...options }: Options & {
    readonly settings?: Partial<BusSettings>
    readonly previous?: BusNode["machine"]
    /** Number of members that the node knows at the start. */
    readonly peers?: number
  } = {}) {
    super(
      options,
      (options) => makeProtocol({ ...ClusterBus.defaults, nodeTimeout, ...settings }, options, () => {}),
      previous
    )
    this.step(() => this.machine.start())
    for (let i = 1; i <= (peers ?? 0); i++) this.know(i)
    if (peers !== undefined) this.clear()
  }

  /** Sends the node a MEET from another node. */
  know(index: number, more: Partial<typeof Alive.Type> = {}): void {
    this.ask({ _tag: "Meet", self: { ...peer(index).alive, ...more } })
  }

  /** Sends the node a ping from a member. */
  pinged(index: number, gossip: ReadonlyArray<GossipEntry> = []): void {
    this.receive({ _tag: "BusPing", self: peer(index).alive, nonce: 1, gossip }, addressOf(index))
  }

  /** Answers the last ping that the node has sent to a member. */
  ponged(
    index: number,
    options: { readonly uptime?: number; readonly gossip?: ReadonlyArray<GossipEntry> } = {}
  ): void {
    const { uptime = 1, gossip = [] } = options
    const { message } = this.sent.findLast(({ message, to }) =>
      message._tag === "BusPing" && to === addressOf(index)
    )! as {
      readonly message: Of<"BusPing">
    }
    this.receive({ _tag: "BusPong", self: peer(index).alive, nonce: message.nonce, gossip, uptime }, addressOf(index))
  }

  /** Advances time. The members in `answering` answer each ping immediately. */
  override advance(millis: number, answering: ReadonlyArray<number> = []): void {
    const end = this.now + millis
    const indexes = new Map(answering.map((index) => [addressOf(index), index]))
    while (this.timers.next <= end) {
      this.now = Math.max(this.now, this.timers.next)
      const before = this.sent.length
      this.step(this.timers.take(this.now)!)
      for (const { message, to } of this.sent.slice(before)) {
        const index = message._tag === "BusPing" ? indexes.get(to) : undefined
        if (index !== undefined) this.ponged(index, { uptime: Math.floor(this.now / 100) })
      }
    }
    this.now = end
  }

  pingsTo(index: number): Array<{ readonly to: Address; readonly message: Of<"BusPing"> }> {
    return this.messages("BusPing").filter((ping) => ping.to === addressOf(index))
  }
}

/** Makes a node whose members have just answered. It owes them no ping for half of `nodeTimeout`. */
export const settled = (peers: number): BusNode => {
  const node = new BusNode({ peers })
  node.advance(200, Array.from({ length: peers }, (_, index) => index + 1))
  node.clear()
  return node
}

/**
 * Advances the time of several nodes in small steps, and delivers their messages if `isOpen` returns true.
 */
export const run = (
  nodes: ReadonlyArray<BusNode>,
  millis: number,
  isOpen: (from: BusNode, to: BusNode, message: Message) => boolean = () => true
): void => {
  const step = 50
  for (let passed = 0; passed < millis; passed += step) {
    for (const node of nodes) node.advance(step)
    for (let isBusy = true; isBusy;) {
      isBusy = false
      for (const node of nodes) {
        for (const request of node.requests.splice(0)) {
          isBusy = true
          const other = nodes.find((other) => other.address === request.to && isOpen(node, other, request.message))
          const response = other?.ask(request.message, node.address)
          node.answer(request, response && isOpen(other!, node, response) ? response : undefined, "unreachable")
        }
        for (const { message, to } of node.sent.splice(0)) {
          isBusy = true
          const other = nodes.find((other) => other.address === to)
          if (other !== undefined && isOpen(node, other, message)) other.receive(message, node.address)
        }
      }
    }
  }
}

/** Makes several nodes that know each other. */
export const cluster = (
  size: number,
  settings: (index: number) => Partial<BusSettings> = () => ({})
): Array<BusNode> => {
  const nodes = Array.from(
    { length: size },
    (_, index) => new BusNode({ index, seeds: index === 0 ? [] : [addressOf(0)], settings: settings(index) })
  )
  run(nodes, 3000)
  for (const node of nodes) node.clear()
  return nodes
}
