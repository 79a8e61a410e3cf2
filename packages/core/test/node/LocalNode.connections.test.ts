import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as TestClock from "effect/testing/TestClock"
import { recordHeader, RecordType } from "../../src/node/internal/link/connections/records.ts"
import { recordsOf } from "../support/records.ts"
import * as Frame from "../support/wire.ts"
import { cluster, hello, here, peer, setup, syncRequest } from "./probedNode.ts"

describe("LocalNode: connections", () => {
  it.effect("responds to requests from peers, and refuses requests that it cannot decode", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const { ask } = yield* fixture.connect()
      for (
        const bytes of [
          new Uint8Array(0),
          new Uint8Array([1, 2, 3]),
          syncRequest.subarray(0, -1),
          Uint8Array.of(...syncRequest, 0),
          Uint8Array.of(...syncRequest, ...syncRequest),
          Frame.encodeMessage({ _tag: "Ping", nonce: 1, target: "a", table: 1 })
        ]
      ) assert.lengthOf(yield* ask(bytes), 0)
      const notServed = yield* ask(Frame.encodeMessage({ _tag: "Left", id: "b", address: peer, incarnation: 1 }))
      assert.deepStrictEqual([...notServed], [0])
      assert.strictEqual(Frame.decodeMessage(yield* ask(syncRequest))?._tag, "SyncResponse")
      assert.strictEqual(fixture.count("gossip_requests_total", "refused"), 7)
      assert.strictEqual(fixture.count("gossip_requests_total", "answered"), 1)
    }))

  it.effect("refuses a connection that is meant for another node", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const { answer } = yield* fixture.connect(Frame.encode(cluster, { ...hello, to: "previous" }))
      assert.deepStrictEqual(Frame.decode(answer).messages, [{ _tag: "Refusal", reason: "Misdirected" }])
    }))

  it.effect("refuses a connection from another cluster, and names its own cluster", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const { answer } = yield* fixture.connect(Frame.encode(Frame.clusterHash("other"), hello))
      assert.deepStrictEqual(Frame.decode(answer).messages, [
        { _tag: "Refusal", reason: "ForeignCluster", cluster: "default", ready: false }
      ])
    }))

  it.effect("replies with its own version if a peer uses an unsupported version", () =>
    Effect.gen(function*() {
      const fixture = yield* setup()
      const { answer } = yield* fixture.connect(Frame.encode(cluster, hello).with(1, 2))
      assert.deepStrictEqual([...answer.subarray(0, 2)], [0xe6, 4])
      assert.strictEqual(fixture.count("gossip_drops_total", "ForeignVersion"), 1)
    }))

  it.effect.each([[3, "the other node"], [5, "this node"]] as const)(
    "explains why a peer with another version does not answer: %s",
    ([version, older]) =>
      Effect.gen(function*() {
        const fixture = yield* setup()
        yield* fixture.accept(Frame.assemble(cluster, []).with(1, version))
        yield* fixture.send({ _tag: "Ack", nonce: 21 })
        assert.include(
          fixture.events,
          `it speaks version ${version} of the gossip protocol, and this node reads version 4. ` +
            `Upgrade ${older}, one release after the other`
        )
      })
  )

  it.effect("ends an inquiry although the peer keeps the connection alive", () =>
    Effect.gen(function*() {
      const { node, remote, settle } = yield* setup()
      yield* remote.accept((_, socket) =>
        Effect.gen(function*() {
          const { write } = yield* recordsOf(socket)
          yield* write(RecordType.Handshake, Frame.encode(cluster, { _tag: "Welcome", id: "b", address: peer }))
          return yield* Effect.forever(Effect.delay(write(RecordType.Pong, new Uint8Array()), "1 second"))
        }).pipe(Effect.scoped, Effect.ignore)
      )
      const answer = yield* Effect.forkChild(node.queryNodeInfo(peer))
      yield* settle
      yield* TestClock.adjust("10 seconds")
      assert.strictEqual(answer.pollUnsafe()?._tag, "Success")
    }))

  it.effect("closes a watch connection instead of buffering a large record", () =>
    Effect.gen(function*() {
      const { remote, settle } = yield* setup()
      const socket = yield* remote.connect(here)
      const { read, write } = yield* recordsOf(socket)
      yield* write(RecordType.Handshake, Frame.encode(cluster, { ...hello, purpose: "watch" }))
      yield* read
      yield* (yield* socket.writer).write(recordHeader(RecordType.Request, 1024 * 1024))
      const reading = yield* Effect.forkScoped(Effect.isFailure(read))
      yield* settle
      assert.deepStrictEqual(reading.pollUnsafe(), Exit.succeed(true))
    }))
})
