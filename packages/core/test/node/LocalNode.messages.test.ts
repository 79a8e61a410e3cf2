import type { Message } from "@effect-gossip/core/internal/testing"
import { Transport } from "@effect-gossip/core/Transport"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { constVoid } from "effect/Function"
import * as Schema from "effect/Schema"
import * as TestClock from "effect/testing/TestClock"
import * as Tracer from "effect/Tracer"
import { peer as makePeer } from "../../../testkit/src/internal/transportSuite/peer.ts"
import { builtIn } from "../../src/node/builtInProtocol.ts"
import * as Node from "../../src/node/internal/node.ts"
import * as Frame from "../support/wire.ts"
import { cluster, here, makeProtocol, network, peer, type Probe, setup, syncRequest } from "./probedNode.ts"

describe("LocalNode: messages", () => {
  it.effect("receives datagrams as soon as it is created", () =>
    Effect.gen(function*() {
      const open = yield* network
      const remote = makePeer(yield* open(peer))
      const node = yield* Node.make({ id: "a", cluster: "default", ...Node.defaults }).pipe(
        Effect.provideService(Transport, yield* open(here))
      )
      yield* remote.send(here, Frame.encode(cluster, { _tag: "Ack", nonce: 1 }))
      const events: Array<string> = []
      yield* node.attach(makeProtocol(events))
      yield* Effect.forEach([1, 2, 3, 4, 5], () => TestClock.adjust("1 millis"), { discard: true })
      assert.deepStrictEqual(events, ["started", "got Ack"])
    }))

  it.effect("passes a message to the protocol that handles its kind, and sends the response", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      yield* fixture.send({ _tag: "Ping", nonce: 5, target: "a", table: 0 })
      assert.deepStrictEqual(fixture.received, [{ _tag: "Ack", nonce: 5 }])
      assert.strictEqual(fixture.count("gossip_messages_total", "Ping"), 1)
      assert.strictEqual(fixture.count("gossip_datagrams_total", "out"), 1)
    }))

  it.effect("fills the free space of a datagram with updates from all protocols", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const rooms: Array<number> = []
      const riders = [[], [1, 2], [], [3]].map((nonces) =>
        nonces.map((nonce) => Frame.encodeMessage({ _tag: "Nack", nonce }))
      )
      for (const [index, messages] of riders.entries()) {
        yield* fixture.node.attach(builtIn({
          name: `${index}`,
          messages: Schema.Union([]),
          accepts: "Anyone",
          make: () => ({
            start: constVoid,
            receive: constVoid,
            piggyback: (room) => {
              rooms.push(room)
              return messages
            }
          })
        }))
      }
      yield* fixture.settle
      yield* fixture.send({ _tag: "Ping", nonce: 5, target: "a", table: 0 })
      assert.deepStrictEqual(
        fixture.received.map((message) => message._tag === "Nack" || message._tag === "Ack" ? message.nonce : -1),
        [5, 1, 2, 3]
      )
      const [, first, second, third] = rooms
      const size = riders[1]!.reduce((sum, { length }) => sum + length, 0)
      assert.deepStrictEqual([first, second, third], [rooms[0], rooms[0]! - size, rooms[0]! - size])
    }))

  it.effect("drops and counts frames that are malformed or belong to another cluster", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const send = (bytes: Uint8Array) => Effect.andThen(fixture.remote.send(here, bytes), fixture.settle)
      const frame = Frame.encode(cluster, { _tag: "Ping", nonce: 5, target: "a", table: 0 })
      yield* send(new Uint8Array(0))
      yield* send(frame.subarray(0, 12))
      yield* send(frame.with(1, 9))
      yield* send(frame.with(3, frame[3]! ^ 1))
      yield* send(frame.with(20, 100))
      yield* send(Frame.assemble(Frame.toName(cluster, "previous"), [frame.subarray(Frame.headerSize)]))
      yield* send(Frame.encode(cluster, { _tag: "Left", id: "b", address: peer, incarnation: 1 }))
      assert.deepStrictEqual(fixture.received, [])
      assert.strictEqual(fixture.count("gossip_drops_total", "Misdirected"), 2)
      assert.strictEqual(fixture.count("gossip_drops_total", "Malformed"), 2)
      assert.strictEqual(fixture.count("gossip_drops_total", "ForeignVersion"), 1)
      assert.strictEqual(fixture.count("gossip_drops_total", "UndecodableMessage"), 1)
      assert.strictEqual(fixture.count("gossip_drops_total", "Unexpected"), 1)
      assert.strictEqual(fixture.count("gossip_protocol_restarts_total"), 0)
    }))

  it.effect("refuses a second protocol for the same message", () =>
    Effect.gen(function*() {
      const { node } = yield* setup()
      const defect = yield* Effect.catchDefect(node.attach({ ...makeProtocol([]), name: "second" }), Effect.succeed)
      assert.match(String(defect), /"second", because "probe" already handles the message Ping/)
    }))

  it.effect("an unknown peer reaches a protocol for members only with messages in fromAnyone", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const events: Array<string> = []
      const messages = Schema.Union([Frame.Nack, Frame.Left])
      yield* fixture.node.attach(builtIn<Message, Probe>({
        ...makeProtocol(events),
        messages,
        accepts: "Members",
        fromAnyone: ["Left"]
      }))
      yield* fixture.settle
      yield* fixture.send({ _tag: "Nack", nonce: 1 })
      yield* fixture.send({ _tag: "Left", id: "b", address: peer, incarnation: 1 })
      assert.deepStrictEqual(events, ["started", "got Left"])
      assert.strictEqual(fixture.count("gossip_drops_total", "NotMember"), 1)
    }))

  it.effect("an unknown peer can answer a protocol for members only if the request is in fromAnyone", () =>
    Effect.gen(function*() {
      const { accept, events, node, settle } = yield* setup()
      yield* accept(Frame.encode(cluster, { _tag: "Welcome", id: "b", address: peer }))
      const { askCallback } = yield* node.attach(builtIn<Message, Probe>({
        ...makeProtocol(events),
        messages: Schema.Union([Frame.Nack, Frame.Left]),
        accepts: "Members",
        fromAnyone: ["Left"]
      }))
      const ask = Effect.fnUntraced(function*(request: Message) {
        const outcome = yield* askCallback<string>(({ context }, complete) =>
          context.request(peer, request, (response, failure) => complete(response?._tag ?? failure!.problem))
        ).pipe(Effect.forkScoped)
        yield* Effect.repeat(settle, { times: 3 })
        return yield* Fiber.join(outcome)
      })
      assert.strictEqual(yield* ask({ _tag: "Nack", nonce: 1 }), "it is not a live member")
      assert.strictEqual(yield* ask({ _tag: "Left", id: "b", address: peer, incarnation: 1 }), "Left")
    }))

  it.effect("continues to send after a defect in the transport", () =>
    Effect.gen(function*() {
      let sends = 0
      const fixture = yield* setup({}, [], (transport) => ({
        ...transport,
        send: (to, datagram) => {
          if (sends++ === 0) throw new Error("broken send")
          return transport.send(to, datagram)
        }
      }))
      yield* fixture.send({ _tag: "Ping", nonce: 1, target: "a", table: 0 })
      yield* fixture.send({ _tag: "Ping", nonce: 2, target: "a", table: 0 })
      assert.deepStrictEqual(fixture.received, [{ _tag: "Ack", nonce: 2 }])
      assert.strictEqual(fixture.count("gossip_drops_total", "SendFailed"), 1)
    }))

  it.effect("creates no tracing span for a request that it sends or answers", () =>
    Effect.gen(function*() {
      const spans: Array<Tracer.Span> = []
      const tracer = Tracer.make({
        span: (options) => {
          const span = new Tracer.NativeSpan(options)
          spans.push(span)
          return span
        }
      })
      const fixture = yield* Effect.provideService(setup(), Tracer.Tracer, tracer)
      yield* fixture.accept(Frame.encode(cluster, { _tag: "Welcome", id: "b", address: peer }))
      yield* fixture.send({ _tag: "Ack", nonce: 21 })
      yield* fixture.settle
      const { ask } = yield* fixture.connect()
      yield* ask(syncRequest)
      assert.deepStrictEqual(spans.map(({ name }) => name), [])
      // the peer answers with a copy of the request, which also counts as a response
      assert.include(fixture.events, "SyncRequest")
    }))
})
