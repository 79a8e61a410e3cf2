import { SealedTransport, Transport } from "@effect-gossip/core"
import { Cipher, portable } from "@effect-gossip/core/Cipher"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, type Redacted } from "effect"
import { bytes, connect, refused, untilRefused, withMetrics } from "./utils.ts"

const udp = (options: Partial<UdpTransport.Options> = {}) =>
  Layer.build(UdpTransport.layer({ host: "127.0.0.1", port: 0, ...options }))

/** Seals a transport, which then returns each request as its response. */
const seal = Effect.fnUntraced(function*(keys: Redacted.Redacted<string>, inner: Context.Context<Transport.Transport>) {
  const { transport } = yield* Effect.provideContext(SealedTransport.make({ keys }), inner)
  yield* transport.serve((_, request) => Effect.succeed(request))
  return transport
})

describe("a sealed UDP transport", () => {
  it.live("understands a peer with the portable cipher", () =>
    Effect.gen(function*() {
      const keys = yield* SealedTransport.generateKey
      const server = yield* seal(keys, yield* udp())
      const client = yield* seal(keys, Context.add(yield* udp(), Cipher, portable))
      assert.deepStrictEqual(yield* client.exchange(server.address, bytes(1, 2)), bytes(1, 2))
    }))

  it.live("answers a member while a stranger on the same host opens 200 slow streams", () =>
    Effect.gen(function*() {
      const keys = yield* SealedTransport.generateKey
      const server = yield* seal(keys, yield* udp({ authenticationTimeout: "1 minute", streamTimeout: "1 minute" }))
      yield* Effect.replicateEffect(connect(server.address), 200)
      yield* untilRefused("unauthenticated", 200 - 64)
      const client = yield* seal(keys, yield* udp())
      assert.deepStrictEqual(yield* client.exchange(server.address, bytes(1)), bytes(1))
    }).pipe(withMetrics))

  it.live("gives the long timeout only to a stream with an authentic preamble", () =>
    Effect.gen(function*() {
      const options = { authenticationTimeout: "1 second", streamTimeout: "2 seconds" } as const
      const server = Context.get(yield* udp(options), Transport.Transport)
      yield* server.serve(() => Effect.never, { preambleSize: 1, isAuthentic: ([first]) => first === 1 })
      for (const first of [0, 1]) (yield* connect(server.address)).socket.write(bytes(0, 0, 0, 9, first))
      yield* untilRefused("timeout", 1)
      assert.strictEqual(yield* refused("unauthenticated"), 1)
    }).pipe(withMetrics))
})
