import { Address, MemoryTransport, SealedTransport, Transport } from "@effect-gossip/core"
import * as TransportSuite from "@effect-gossip/testkit/TransportSuite"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Redacted } from "effect"
import { Base64, Hex } from "effect/encoding"
import { TestClock } from "effect/testing"
import { hkdf } from "../../src/internal/security/hkdf.ts"

const keys = Redacted.make(Base64.encode(new Uint8Array(32).fill(1)))
const addressOf = (index: number) => Address.makeUnsafe({ host: `10.0.0.${index + 1}`, port: 7946 })

TransportSuite.suite("SealedTransport after its first 30 s", {
  layer: ({ address, index, maxDatagramSize = 1400, maxExchangeSize = 4 * 1024 * 1024, ...options }) =>
    SealedTransport.layer({ keys }).pipe(
      Layer.provide(MemoryTransport.layer({
        ...options,
        address: address ?? addressOf(index),
        maxDatagramSize: maxDatagramSize + 30,
        maxExchangeSize: maxExchangeSize + 78
      })),
      Layer.tap(() => Effect.sleep("31 seconds"))
    ),
  shared: MemoryTransport.layerNetwork,
  unreachable: addressOf(250),
  time: "VirtualTime"
})

/** Two sealed transports on a wire that the test controls. */
const makePair = Effect.gen(function*() {
  const receivers = new Map<Address.Address, Transport.DatagramReceiver>()
  const wire = {
    datagrams: [] as Array<Uint8Array>,
    isCut: false,
    serve: undefined as unknown as Transport.Handler,
    exchange: (request: Uint8Array) => wire.serve(addressOf(0), request)
  }
  const received: Array<number> = []
  const refusals: Array<string> = []
  const start = Effect.fnUntraced(function*(address: Address.Address) {
    const { transport } = yield* Effect.provideService(SealedTransport.make({ keys }), Transport.Transport, {
      address,
      maxDatagramSize: 1400,
      maxExchangeSize: 1400,
      resolve: (address) => Effect.succeed([address]),
      send: (to, datagram) => {
        wire.datagrams.push(datagram)
        if (!wire.isCut) receivers.get(to)?.(address, datagram)
        return undefined
      },
      listen: (receive) => Effect.sync(() => void receivers.set(address, receive)),
      exchange: (_, request) => wire.exchange(request),
      serve: (handler) => Effect.sync(() => void (wire.serve = handler))
    })
    yield* transport.listen((_, payload) => received.push(payload[0]!), (reason) => refusals.push(reason))
    yield* transport.serve((_, request) => Effect.as(Effect.sync(() => received.push(request[0]!)), request))
    yield* TestClock.adjust("1 second")
    return transport
  })
  const client = yield* start(addressOf(0))
  const restartServer = Effect.andThen(TestClock.adjust("1 second"), start(addressOf(1)))
  yield* restartServer
  return {
    wire,
    received,
    refusals,
    restartServer,
    /** Sends 20 equal bytes, and returns the sealed datagram. */
    send: (byte: number) => {
      const index = wire.datagrams.length
      client.send(addressOf(1), new Uint8Array(20).fill(byte))
      return wire.datagrams[index]!
    },
    inject: (datagram: Uint8Array) => receivers.get(addressOf(1))!(addressOf(0), datagram),
    request: (byte: number) => client.exchange(addressOf(1), Uint8Array.of(byte))
  }
})

describe("SealedTransport", () => {
  it("derives keys as test case 3 of RFC 5869 does", () =>
    assert.strictEqual(
      Hex.encode(hkdf(new Uint8Array(22).fill(0x0b), "")),
      "8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d"
    ))

  it.effect("challenges a session once after its start, and loses no datagram", () =>
    Effect.gen(function*() {
      const { received, send, wire } = yield* makePair
      for (const byte of [1, 2, 3]) assert.notInclude(Hex.encode(send(byte)), `0${byte}`.repeat(8))
      assert.deepStrictEqual(received, [1, 2, 3])
      assert.deepStrictEqual(wire.datagrams.map(({ length }) => length), [50, 39, 39, 50, 50])
    }))

  it.effect("needs no handshake after its first 30 s, and accepts each datagram once in any order", () =>
    Effect.gen(function*() {
      const { inject, received, refusals, send, wire } = yield* makePair
      yield* TestClock.adjust("30 seconds")
      wire.isCut = true
      const sent = [0, 1, 2].map(send)
      for (const index of [2, 0, 2, 1, 0]) inject(sent[index]!)
      assert.deepStrictEqual([received, refusals], [[2, 0, 1], ["Replay", "Replay"]])
    }))

  it.effect("ignores a datagram in which any bit has changed", () =>
    Effect.gen(function*() {
      const { inject, received, send, wire } = yield* makePair
      yield* TestClock.adjust("30 seconds")
      wire.isCut = true
      const sealed = send(1)
      for (let bit = 0; bit < 8 * sealed.length; bit++) inject(sealed.with(bit >> 3, sealed[bit >> 3]! ^ 1 << bit % 8))
      assert.deepStrictEqual([received, wire.datagrams.length], [[], 1])
    }))

  it.effect("refuses a datagram that an attacker has held back for a minute", () =>
    Effect.gen(function*() {
      const { inject, received, send, wire } = yield* makePair
      send(1)
      wire.isCut = true
      const held = send(2)
      wire.isCut = false
      yield* TestClock.adjust("1 minute")
      inject(held)
      assert.deepStrictEqual(received, [1])
    }))

  it.effect("refuses the datagrams that it has received before a restart", () =>
    Effect.gen(function*() {
      const { inject, received, restartServer, send, wire } = yield* makePair
      send(1)
      yield* restartServer
      for (const datagram of wire.datagrams.slice()) inject(datagram)
      send(2)
      assert.deepStrictEqual(received, [1, 2])
    }))

  it.effect("executes no recorded request again, and accepts no recorded response", () =>
    Effect.gen(function*() {
      const { received, request, restartServer, wire } = yield* makePair
      const { exchange } = wire
      let recorded: ReadonlyArray<Uint8Array> = []
      wire.exchange = (bytes) => Effect.tap(exchange(bytes), (answer) => Effect.sync(() => recorded = [bytes, answer]))
      assert.deepStrictEqual(yield* request(1), Uint8Array.of(1))
      yield* Effect.exit(exchange(recorded[0]!))
      yield* restartServer
      yield* Effect.exit(exchange(recorded[0]!))
      assert.deepStrictEqual(received, [1])
      wire.exchange = () => Effect.succeed(recorded[1]!)
      assert.strictEqual((yield* Effect.flip(request(1))).reason._tag, "NotAuthenticated")
    }))

  it.effect.each([Redacted.make("hunter2"), Redacted.make(""), "hunter2"])(
    "refuses an invalid key without showing it (%#)",
    (keys) =>
      Effect.gen(function*() {
        const { message } = yield* Effect.flip(SealedTransport.make({ keys: keys as Redacted.Redacted<string> }))
        assert.match(message, /^option keys: /)
        assert.notInclude(message, "hunter2")
      }).pipe(
        Effect.provide(Layer.provide(MemoryTransport.layer({ address: addressOf(0) }), MemoryTransport.layerNetwork))
      )
  )
})
