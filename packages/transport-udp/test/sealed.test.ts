import { SealedTransport, type Transport } from "@effect-gossip/core"
import { Cipher, portable } from "@effect-gossip/core/Cipher"
import { echo, roundTrip } from "@effect-gossip/testkit/TransportSuite"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, type Redacted } from "effect"
import { bytes, connect, eventually } from "./utils.ts"

const udp = () => Layer.build(UdpTransport.layer({ host: "127.0.0.1", port: 0 }))

/** Seals a transport, which then sends all received bytes back. */
const seal = Effect.fnUntraced(function*(keys: Redacted.Redacted<string>, inner: Context.Context<Transport.Transport>) {
  const { transport } = yield* Effect.provideContext(SealedTransport.make({ keys }), inner)
  yield* transport.accept(echo)
  return transport
})

describe("a sealed UDP transport", () => {
  it.live("understands a peer with the portable cipher", () =>
    Effect.gen(function*() {
      const keys = yield* SealedTransport.generateKey
      const server = yield* seal(keys, yield* udp())
      const client = yield* seal(keys, Context.add(yield* udp(), Cipher, portable))
      assert.deepStrictEqual(yield* roundTrip(client, server.address, bytes(1, 2)), bytes(1, 2))
    }))

  it.live("answers a member while a stranger on the same host opens 300 silent connections", () =>
    Effect.gen(function*() {
      const keys = yield* SealedTransport.generateKey
      const server = yield* seal(keys, yield* udp())
      const silent = yield* Effect.replicateEffect(connect(server.address), 300)
      yield* eventually(
        "256 handshakes",
        () => silent.filter((peer) => !peer.hasEnded()).length,
        (open) => open === 256
      )
      const client = yield* seal(keys, yield* udp())
      assert.deepStrictEqual(yield* roundTrip(client, server.address, bytes(1)), bytes(1))
    }))
})
