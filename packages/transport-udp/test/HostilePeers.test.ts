import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Metric from "effect/Metric"
import { echo, roundTrip } from "../../testkit/src/internal/transportSuite/ends.ts"
import * as metrics from "../src/internal/metrics.ts"
import { bytes, connect, eventually, open, withMetrics } from "./utils.ts"

describe("hostile peers", () => {
  it.live("a host can open maxInboundConnections connections, and another one after one has closed", () =>
    Effect.gen(function*() {
      const transport = yield* open({ maxInboundConnections: 3 })
      yield* transport.accept(echo)
      const peers = yield* Effect.replicateEffect(connect(transport.address), 4)
      yield* peers[3]!.ended
      assert.deepStrictEqual(peers.map((peer) => peer.hasEnded()), [false, false, false, true])
      assert.strictEqual((yield* Metric.value(metrics.connectionsRefused)).count, 1)
      assert.strictEqual((yield* Metric.value(metrics.connectionsOpen)).value, 3)
      peers[0]!.socket.end()
      yield* peers[0]!.ended
      assert.deepStrictEqual(yield* roundTrip(transport, transport.address, bytes(1)), bytes(1))
    }).pipe(withMetrics))

  // other systems have only one loopback address
  it.live.runIf(process.platform === "linux")(
    "a host at the limit loses its newest connection to another host",
    () =>
      Effect.gen(function*() {
        const transport = yield* open({ maxInboundConnections: 3 })
        yield* transport.accept(echo)
        const peers = yield* Effect.replicateEffect(connect(transport.address, { localAddress: "127.0.0.2" }), 3)
        assert.deepStrictEqual(yield* roundTrip(transport, transport.address, bytes(1)), bytes(1))
        yield* peers[2]!.ended
        assert.deepStrictEqual(peers.map((peer) => peer.hasEnded()), [false, false, true])
      })
  )

  it.live("at most 128 closed connections wait for their peers", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      yield* transport.accept(() => Effect.void)
      const peers = yield* Effect.replicateEffect(connect(transport.address, { allowHalfOpen: true }), 130)
      // a write fails if the transport has freed its socket
      const freed = () => peers.filter(({ socket }) => !socket.write(bytes(1))).length
      yield* eventually("two freed sockets", freed, (count) => count === 2)
    }))

  it.live("the transport survives peers that reset their connections at once", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      yield* transport.accept(echo)
      for (let i = 0; i < 100; i++) {
        const { socket } = yield* connect(transport.address)
        if (i % 2 === 0) socket.write(bytes(i))
        socket.resetAndDestroy()
      }
      assert.deepStrictEqual(yield* roundTrip(transport, transport.address, bytes(1)), bytes(1))
    }))
})
