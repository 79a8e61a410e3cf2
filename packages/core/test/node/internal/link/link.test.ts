/** Tests the parts of the link layer together, against forged datagrams. The test plays the node and the network. */
import { assert, describe, it } from "@effect/vitest"
import { Context } from "effect"
import { constTrue, constUndefined, constVoid } from "effect/Function"
import * as Schema from "effect/Schema"
import * as Address from "../../../../src/Address.ts"
import { codecOf } from "../../../../src/internal/encoding/messageCodec.ts"
import { Counters } from "../../../../src/node/internal/counters.ts"
import { assemble, headerSize, senderHash } from "../../../../src/node/internal/frame.ts"
import { type Link, makeLink } from "../../../../src/node/internal/link/link.ts"
import { encodeMessage, Message as LinkMessage } from "../../../../src/node/internal/link/paths/messages.ts"
import type { AttachedProtocol, ProtocolOptions } from "../../../../src/node/internal/link/routes.ts"
import type { Peer } from "../../../../src/node/Protocol.ts"
import { Harness } from "../../../support/harness.ts"

const self = { id: "self", address: Address.fromStringUnsafe("10.0.0.1:7946") }
const member = { id: "member", address: Address.fromStringUnsafe("10.0.0.2:7946") }
const outside = Address.fromStringUnsafe("192.0.2.1:40000")
const cluster = 7
const mebibyte = 1024 * 1024

const Download = Schema.TaggedStruct("TestDownload", { chunks: Schema.Int })
const Chunk = Schema.TaggedStruct("TestChunk", { bytes: Schema.Uint8Array })
const Message = Schema.Union([Download, Chunk])

const Ping = Schema.Union([Schema.TaggedStruct("TestPing", {})])

const download = (chunks: number) => codecOf(Message).encode({ _tag: "TestDownload", chunks })

/**
 * A node with one member, and with two protocols. One answers a small message of a member with many chunks of 1000
 * bytes. The other answers the ping of anyone with a ping of its own.
 */
class TestNode {
  readonly context = new Harness({ address: self.address })
  readonly sent: Array<{ readonly to: Address.Address; readonly datagram: Uint8Array }> = []
  readonly link: Link

  constructor() {
    const { context } = this
    const host = {
      get now() {
        return context.now
      },
      directory: {
        nameAt: (address: Address.Address) => address === member.address ? member.id : undefined,
        isUnknownPeer: (address: Address.Address) => address !== member.address,
        isSeed: false,
        describeSelf: constUndefined,
        admit: constVoid
      },
      piggyback: () => []
    }
    this.link = makeLink(host, {
      ...self,
      cluster,
      maxDatagramSize: 1400,
      maxRequestSize: mebibyte,
      sendCapacity: Infinity,
      random: context.random,
      counters: new Counters(Context.empty(), {}),
      callbacks: {
        send: (to, datagram) => this.sent.push({ to, datagram }) > 0,
        sendFrame: constTrue,
        findWritable: constUndefined,
        ensureOpen: constUndefined,
        request: constVoid,
        warn: constVoid
      }
    })
    const { link } = this
    link.members.set(member.id, member.address, undefined)
    const machine = link.protocol.make(context as never, undefined)
    this.#attach(link.protocol, (sender, message) => machine.receive(sender as Peer, message, new Uint8Array()))
    const downloads = this.#attach({ name: "downloads", messages: Message }, (sender, message) => {
      const chunk = { _tag: "TestChunk", bytes: new Uint8Array(1000) }
      const { chunks } = message as typeof Download.Type
      for (let count = 0; count < chunks; count++) link.outbound.send(downloads, sender.address, chunk)
    })
    const pingOptions: ProtocolOptions = { name: "pings", messages: Ping, accepts: "Anyone", probes: ["TestPing"] }
    const pings = this.#attach(pingOptions, (sender, ping) => link.outbound.send(pings, sender.address, ping))
  }

  #attach(protocol: ProtocolOptions, receive: AttachedProtocol["receive"]): AttachedProtocol {
    const { decode } = codecOf(protocol.messages)
    const attached = { protocol, isRunning: true, backlog: 0, receive, decode, call: constUndefined }
    this.link.routes.add(attached)
    return attached
  }

  /** Delivers a datagram whose header names `sender`, and sends what the node has queued. */
  receive(source: Address.Address, sender: Peer, message: Uint8Array): void {
    this.link.inbound.receiveDatagram(source, assemble(cluster, [message], senderHash(sender)))
    this.link.outbox.flush()
  }

  /** Returns the ack of `member` for the last probe that has gone to an address. */
  ackOfProbeTo(to: Address.Address): Uint8Array {
    const { datagram } = this.sent.findLast((sent) => sent.to === to)!
    const { nonce } = codecOf(LinkMessage).decode(datagram.subarray(headerSize)) as LinkMessage
    return encodeMessage({ _tag: "PathAck", sender: member.address, nonce })
  }

  bytesTo(to: Address.Address): number {
    return this.sent.filter((sent) => sent.to === to).reduce((sum, { datagram }) => sum + datagram.length, 0)
  }
}

describe("a message that the node has kept, because it came from behind NAT", () => {
  /** Returns the bytes that the member gets for such a message, once the node has verified its source. */
  const bytesFor = (chunks: number): number => {
    const node = new TestNode()
    node.receive(outside, member, download(chunks))
    // The node asks the source, and then checks the advertised address. Both acks come from the source.
    node.receive(outside, member, node.ackOfProbeTo(outside))
    node.receive(outside, member, node.ackOfProbeTo(member.address))
    return node.bytesTo(member.address)
  }

  it("gets its answer", () => assert.isAbove(bytesFor(10), 10_000))

  it("gets no more than the quota of the member", () => assert.isBelow(bytesFor(3000), 1.1 * mebibyte))
})

describe("an unknown peer that does not answer a ping", () => {
  it("gets no probes, because its address may be forged", () => {
    const node = new TestNode()
    const ping = codecOf(Ping).encode({ _tag: "TestPing" })
    node.receive(outside, { id: "stranger", address: outside }, ping)
    node.context.advance(400)
    node.link.paths().checkUnanswered()
    node.context.advance(10_000)

    assert.strictEqual(node.bytesTo(outside), headerSize + ping.length)
    assert.isFalse(node.link.paths().isUnreachable(outside))
  })
})

describe("during a flood of datagrams with forged sources", () => {
  /** Sends datagrams from 300 new sources every 400 ms. Each of them makes the node want to ask its source. */
  const flood = (node: TestNode, millis: number) => {
    const message = codecOf(Message).encode({ _tag: "TestChunk", bytes: new Uint8Array(100) })
    for (let burst = 0; burst < millis / 400; burst++) {
      for (let port = 1; port <= 300; port++) {
        const source = `198.51.100.${burst}:${port}` as Address.Address
        node.receive(source, { id: "stranger", address: source }, message)
      }
      node.context.advance(400)
    }
  }

  it("the node asks at most 256 sources in 400 ms", () => {
    const node = new TestNode()
    flood(node, 4000)
    assert.lengthOf(node.sent, 2560)
  })

  it("the table of probes keeps the nonce of a check, so that even an ack after 20 s counts", () => {
    const node = new TestNode()
    const paths = node.link.paths()
    paths.onPingSent(member.address, { name: "heartbeat" })
    paths.onPingOverConnectionEnded(member.address)
    const ack = node.ackOfProbeTo(member.address)

    flood(node, 20_000)
    assert.isTrue(paths.isUnreachable(member.address))
    node.receive(member.address, member, ack)

    assert.strictEqual(paths.limit(member.address), Infinity)
  })

  it("the table of probes does not grow beyond its limit, but forgets its oldest nonce", () => {
    const node = new TestNode()
    const paths = node.link.paths()
    paths.onPingSent(member.address, { name: "heartbeat" })
    paths.onPingOverConnectionEnded(member.address)
    const ack = node.ackOfProbeTo(member.address)

    flood(node, 28_000)
    node.receive(member.address, member, ack)

    assert.isTrue(paths.isUnreachable(member.address))
  })
})
