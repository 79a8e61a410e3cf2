import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Address from "../../../src/Address.ts"
import { Channel, type EndReason } from "../../../src/internal/channel/channel.ts"
import { type ChannelMachine, makeProtocol } from "../../../src/internal/channel/machine.ts"
import * as Arbitraries from "../../support/arbitraries.ts"
import { generator } from "../../support/generator.ts"
import { Harness, senderAt } from "../../support/harness.ts"
import type { Message } from "../../support/wire.ts"

const addresses = {
  a: Address.fromStringUnsafe("10.0.0.1:7946"),
  b: Address.fromStringUnsafe("10.0.0.2:7946")
}
type Name = keyof typeof addresses

/** Collects the bytes that the application gets from a channel, and the reason why the channel ended. */
class Reader {
  text = ""
  ended: EndReason | undefined
  channel: Channel | undefined
  isReading = true
  readonly handlers = {
    onBytes: (bytes: Uint8Array) => {
      this.text += new TextDecoder().decode(bytes)
      if (this.isReading) this.channel!.unread -= bytes.length
    },
    onEnd: (reason: EndReason) => void (this.ended = reason)
  }
}

/** Two members, and the network between them. The member `b` serves the endpoint `test`. */
class Pair {
  readonly nodes: Record<Name, Harness>
  readonly machines: Record<Name, ChannelMachine>
  /** The channels that `b` has accepted. */
  readonly accepted: Array<Reader> = []
  readonly reader = new Reader()
  readonly channel = new Channel("b", "test", this.reader.handlers)
  /** Returns how many copies of the next datagram arrive. 0 means that it is lost. */
  copies: (message: Message) => number = () => 1
  /** Whether requests over streams arrive. */
  hasStreams = true
  /** All datagrams that were sent. */
  readonly sent: Array<{ readonly to: Name; readonly message: Message }> = []
  requests = 0
  /** Milliseconds between two deliveries. */
  tick = 1
  shortestDelay = Infinity

  constructor() {
    this.reader.channel = this.channel
    const make = (id: Name) => {
      const node = new Harness({ id, address: addresses[id] })
      const { setTimer } = node
      Object.assign(node, {
        setTimer: (delay: number, onTimer: () => void) => {
          this.shortestDelay = Math.min(this.shortestDelay, delay)
          return setTimer(delay, onTimer)
        }
      })
      const machine = makeProtocol({
        endpoints: new Map(
          id === "a" ? [] : [["test", (channel) => {
            const reader = new Reader()
            reader.channel = channel
            this.accepted.push(reader)
            return reader.handlers
          }]]
        )
      }).make(node, undefined, undefined)
      return { node, machine }
    }
    const [a, b] = [make("a"), make("b")]
    this.nodes = { a: a.node, b: b.node }
    this.machines = { a: a.machine, b: b.machine }
    this.alive("a", "b")
    this.alive("b", "a")
  }

  /** Tells a node that another one is alive. */
  alive(node: Name, id: Name, incarnation = 1): void {
    this.nodes[node].members.set(id, addresses[id])
    this.nodes[node].step(() =>
      this.machines[node].onMember({ id, address: addresses[id], incarnation, status: "Alive" })
    )
  }

  /** Tells a node that another one is dead. */
  dead(node: Name, id: Name): void {
    this.nodes[node].members.delete(id)
    this.nodes[node].step(() =>
      this.machines[node].onMember({ id, address: addresses[id], incarnation: 1, status: "Dead" })
    )
  }

  receive(to: Name, message: Message): void {
    this.nodes[to].step(() => this.machines[to].receive(senderAt(addresses[to === "a" ? "b" : "a"]), message as never))
  }

  /** Delivers all messages, and advances time by 1 ms at a time. */
  advance(millis: number): void {
    for (let passed = 0; passed <= millis; passed++) {
      for (const from of ["a", "b"] as const) {
        const to = from === "a" ? "b" : "a"
        for (const { message } of this.nodes[from].sent.splice(0)) {
          this.sent.push({ to, message })
          for (let copy = this.copies(message); copy > 0; copy--) this.receive(to, message)
        }
        for (const { message, onResponse } of this.nodes[from].requests.splice(0)) {
          this.requests++
          const response = this.hasStreams
            ? this.nodes[to].step(() => this.machines[to].respond(senderAt(addresses[from]), message as never))
            : undefined
          this.nodes[from].step(() => onResponse(response, ""))
        }
        if (passed < millis) this.nodes[from].advance(this.tick)
      }
    }
  }

  /** Writes a string from `a` to `b`. `isReady` becomes true when the application can write more. */
  write(text: string): { isReady: boolean } {
    const result = { isReady: false }
    this.nodes.a.step(() =>
      this.machines.a.write(this.channel, new TextEncoder().encode(text), (isOpen) => {
        result.isReady = isOpen
      })
    )
    return result
  }
}

describe("channels", () => {
  it("a channel delivers all bytes once and in order even if datagrams are lost or duplicated", () => {
    for (let seed = 0; seed < 50; seed++) {
      const pair = new Pair()
      const random = generator(`${seed}`)
      pair.copies = () => random.pick([0, 1, 1, 2])
      let expected = ""
      for (let i = 0; i < 100; i++) {
        const text = `${i} `.padEnd(i % 10 === 0 ? 3000 : 10)
        expected += text
        pair.write(text)
        pair.advance(5)
      }
      pair.advance(60_000)
      assert.strictEqual(pair.accepted.length, 1)
      assert.strictEqual(pair.accepted[0]!.text, expected)
    }
  })

  it("a channel sets no timer for less than 1 ms, because rounding could make such a timer expire too early", () => {
    const pair = new Pair()
    pair.tick = 0.3
    pair.write("opens the channel")
    pair.advance(1000)
    pair.copies = (message) => message._tag === "ChannelData" && message.bytes[0] === 50 ? 0 : 1
    pair.write("1")
    pair.advance(1)
    // the timer of the first piece expires 0.3 ms before the second piece is due
    pair.write("2")
    pair.advance(1000)
    assert.isAtLeast(pair.shortestDelay, 1)
  })

  it("a channel does not open again when late copies of its messages arrive", () => {
    const pair = new Pair()
    pair.write("once")
    pair.advance(10)
    pair.nodes.a.step(() => pair.machines.a.close(pair.channel))
    pair.advance(100)
    assert.deepStrictEqual([pair.machines.a.size, pair.machines.b.size], [0, 0])
    for (const { message, to } of [...pair.sent]) {
      pair.receive(to, message)
      pair.advance(1)
    }
    assert.deepStrictEqual(pair.accepted.map((reader) => reader.text), ["once"])
    assert.deepStrictEqual([pair.machines.a.size, pair.machines.b.size], [0, 0])
  })

  it("a channel sends large amounts of data over streams, and retries failed requests", () => {
    const pair = new Pair()
    const text = "0123456789".repeat(300_000)
    pair.hasStreams = false
    assert.isFalse(pair.write(text).isReady)
    pair.advance(1000)
    assert.strictEqual(pair.accepted.length, 0)
    pair.hasStreams = true
    pair.advance(5000)
    assert.isTrue(pair.accepted[0]!.text === text)
    // the text needs 3 requests of 1 MiB each
    assert.isBelow(pair.requests, 10)
  })

  it("a channel makes the writer wait while the receiver does not read", () => {
    const pair = new Pair()
    pair.write("first")
    pair.advance(10)
    const [reader] = pair.accepted
    reader!.isReading = false
    const part = "x".repeat(1_000_000)
    let expected = 5
    let isReady = true
    while (isReady && expected < 20_000_000) {
      const result = pair.write(part)
      expected += part.length
      pair.advance(10_000)
      isReady = result.isReady
    }
    assert.isBelow(reader!.text.length, 6_000_000)
    reader!.isReading = true
    reader!.channel!.unread = 0
    pair.advance(10_000)
    assert.strictEqual(reader!.text.length, expected)
  })

  it("a channel continues after a refuted suspicion", () => {
    const pair = new Pair()
    pair.write("before ")
    pair.advance(100)
    pair.alive("a", "b", 2)
    pair.advance(100)
    pair.write("after")
    pair.advance(100)
    assert.deepStrictEqual([pair.accepted[0]!.text, pair.reader.ended], ["before after", undefined])
  })

  it("a channel ends when the membership reports the member as dead", () => {
    const pair = new Pair()
    pair.write("x")
    pair.advance(100)
    pair.dead("a", "b")
    assert.strictEqual(pair.reader.ended, "MemberGone")
  })

  it("a channel ends within 11 s if the other member has declared this node dead by mistake", () => {
    const pair = new Pair()
    pair.write("x")
    pair.advance(100)
    pair.dead("b", "a")
    assert.strictEqual(pair.accepted[0]!.ended, "MemberGone")
    pair.alive("b", "a", 2)
    pair.advance(11_000)
    assert.strictEqual(pair.reader.ended, "Closed")
  })

  it("a channel waits until the other member knows this node", () => {
    const pair = new Pair()
    pair.dead("b", "a")
    pair.write("x")
    pair.advance(2000)
    assert.deepStrictEqual([pair.accepted.length, pair.reader.ended], [0, undefined])
    pair.alive("b", "a", 2)
    pair.advance(2000)
    assert.strictEqual(pair.accepted[0]!.text, "x")
  })

  it("a channel fails to open if the member does not serve the endpoint, does not answer, or is unknown", () => {
    const reasons = (["other", "test", "unknown"] as const).map((endpoint) => {
      const pair = new Pair()
      if (endpoint === "test") pair.copies = () => 0
      const { handlers } = pair.reader
      const channel = new Channel(endpoint === "unknown" ? "c" : "b", endpoint, handlers)
      pair.nodes.a.step(() => pair.machines.a.write(channel, new Uint8Array(1), () => {}))
      pair.advance(10_000)
      assert.isFalse(channel.wasOpen)
      return pair.reader.ended
    })
    assert.deepStrictEqual(reasons, ["NotServed", "NoAnswer", "NotMember"])
  })

  it("a channel ignores data unless the sender knows the random ids of both ends", () => {
    const pair = new Pair()
    pair.write("x")
    pair.advance(10)
    const { id, remoteId } = pair.channel
    for (const [channel, sender] of [[remoteId, id ^ 1], [remoteId ^ 1, id]] as const) {
      pair.receive("b", { _tag: "ChannelData", channel, sender, number: 2, ack: 0, bytes: Uint8Array.of(33) })
    }
    pair.advance(100)
    assert.deepStrictEqual([pair.accepted[0]!.text, pair.reader.ended], ["x", undefined])
  })

  it.prop(
    "no incoming message can make a channel throw",
    { messages: Arbitrary.array(Arbitraries.message, { maxLength: 5 }) },
    ({ messages }) => {
      const pair = new Pair()
      pair.write("x")
      pair.advance(10)
      const { id, remoteId } = pair.channel
      for (const message of messages) {
        const aimed = "channel" in message ? { ...message, channel: remoteId, sender: id } as Message : message
        pair.receive("b", aimed)
        pair.nodes.b.step(() => pair.machines.b.respond(senderAt(addresses.a), aimed as never))
        pair.advance(10)
      }
    }
  )
})
