import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as TestClock from "effect/testing/TestClock"
import { echo, roundTrip } from "../../../testkit/src/internal/transportSuite/ends.ts"
import { peer } from "../../../testkit/src/internal/transportSuite/peer.ts"
import * as Address from "../../src/Address.ts"
import * as MemoryTransport from "../../src/transport/MemoryTransport.ts"
import { Transport } from "../../src/transport/Transport.ts"
import { reasonOf } from "../support/failures.ts"
import { logTo } from "../support/logs.ts"

// These tests cover only behaviour that is specific to this transport. The conformance suite of the testkit covers the
// rules for all transports.

const addressOf = (index: number) => Address.makeUnsafe({ host: `10.0.${index >> 8}.${index & 0xff}`, port: 7946 })
const here = addressOf(1)
const there = addressOf(2)

const bytes = (...values: ReadonlyArray<number>) => Uint8Array.from(values)
const numbers = (packet: MemoryTransport.Packet) => Array.from(packet.payload)

/** A network model that holds back all datagrams and connections until the test delivers them. */
const held = () => {
  const datagrams: Array<() => MemoryTransport.Arrival> = []
  const dials: Array<MemoryTransport.Dial> = []
  const model: MemoryTransport.NetworkModel = {
    datagram: (packet, to, deliver) => void datagrams.push(() => deliver(packet, to)),
    connect: (dial) => void dials.push(dial)
  }
  return { network: MemoryTransport.makeNetwork(model), datagrams, dials }
}

describe("MemoryTransport", () => {
  it.effect("connects the transports of one network", () =>
    Effect.gen(function*() {
      const open = (address: Address.Address) =>
        Effect.map(Layer.build(MemoryTransport.layer({ address })), (context) => Context.get(context, Transport))
      const a = peer(yield* open(here))
      const b = peer(yield* open(there))
      yield* b.accept(echo)
      assert.deepStrictEqual(yield* roundTrip(a, there, bytes(1, 2)), bytes(1, 2))
      const network = yield* MemoryTransport.MemoryNetwork
      assert.deepStrictEqual(network.addresses(), [here, there])
    }).pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))

  it.effect("logs the defect of a handler as an error, at a limited rate", () => {
    const lines: Array<string> = []
    return Effect.gen(function*() {
      const a = peer(yield* MemoryTransport.makeNetwork().open({ address: here }))
      yield* a.accept(() => Effect.die("my bug"))
      yield* Effect.replicateEffect(Effect.exit(roundTrip(a, here, bytes(1))), 15)
      assert.lengthOf(lines.filter((line) => line.includes("my bug")), 10)
    }).pipe(Effect.provide(logTo(lines, "Error")))
  })

  it.effect("has the default limits of all transports", () =>
    Effect.gen(function*() {
      const a = peer(yield* MemoryTransport.makeNetwork().open({ address: here }))
      assert.strictEqual(a.maxDatagramSize, 1400)
    }))

  it.effect("refuses invalid options, and opens no transport", () =>
    Effect.gen(function*() {
      const network = MemoryTransport.makeNetwork()
      const refused = Effect.fnUntraced(function*(options: Partial<MemoryTransport.Options>) {
        const reason = yield* reasonOf(network.open({ address: here, ...options }))
        assert.strictEqual(reason._tag, "InvalidOption")
        assert.include(reason.message, Object.keys(options)[0]!)
      })
      yield* refused({ address: "nowhere" as Address.Address })
      yield* refused({ maxDatagramSize: 0 })
      assert.deepStrictEqual(network.addresses(), [])
    }))

  it.effect("drops a datagram if no transport is open at its destination", () =>
    Effect.gen(function*() {
      const network = MemoryTransport.makeNetwork()
      const a = peer(yield* network.open({ address: here }))
      const atSender = yield* a.datagrams
      yield* a.send(there, bytes(1))
      const atDestination = yield* peer(yield* network.open({ address: there })).datagrams
      yield* a.send(there, bytes(2))
      yield* a.send(here, bytes(3))
      assert.deepStrictEqual((yield* atDestination.pull).map(numbers), [[2]])
      assert.deepStrictEqual((yield* atSender.pull).map(numbers), [[3]])
    }))

  it.effect("copies the payload even if it is a Node.js Buffer", () =>
    Effect.gen(function*() {
      class BufferLike extends Uint8Array<ArrayBuffer> {
        override slice(start?: number, end?: number) {
          return this.subarray(start, end)
        }
      }
      const a = peer(yield* MemoryTransport.makeNetwork().open({ address: here }))
      const receiver = yield* a.datagrams
      const buffer = BufferLike.from([1, 2, 3])
      yield* a.send(here, buffer)
      const [packet] = yield* receiver.pull
      packet.payload.fill(9)
      assert.deepStrictEqual(Array.from(buffer), [1, 2, 3])
      yield* a.accept(echo)
      const answer = yield* roundTrip(a, here, buffer)
      answer.fill(9)
      assert.deepStrictEqual(Array.from(buffer), [1, 2, 3])
    }))

  it.effect("a write waits when 4 MiB are unread", () =>
    Effect.gen(function*() {
      const a = yield* MemoryTransport.makeNetwork().open({ address: here })
      yield* a.accept(() => Effect.never)
      const { write } = yield* (yield* a.connect(here)).writer
      yield* write(new Uint8Array(4 * 1024 * 1024))
      const waiting = yield* Effect.forkChild(write(bytes(1)))
      yield* TestClock.adjust("1 hour")
      assert.isUndefined(waiting.pollUnsafe())
    }))

  it.effect("a handler can use the services that were available when `accept` was called", () =>
    Effect.gen(function*() {
      const Name = Context.Reference<string>("Name", { defaultValue: () => "nobody" })
      const network = MemoryTransport.makeNetwork()
      const a = peer(yield* network.open({ address: here }))
      const name = yield* Deferred.make<string>()
      yield* Effect.provideService(a.accept(() => Effect.asVoid(Deferred.complete(name, Name))), Name, "server")
      yield* Effect.provideService(a.connect(here), Name, "client")
      assert.strictEqual(yield* Deferred.await(name), "server")
    }))

  it.effect("passes a message through thousands of nodes without nesting their call stacks", () =>
    Effect.gen(function*() {
      const network = MemoryTransport.makeNetwork()
      const count = 3000
      const isConnected = yield* Deferred.make<void>()
      const isDone = yield* Deferred.make<void>()
      for (let i = 0; i < count; i++) {
        const node = peer(yield* network.open({ address: addressOf(i) }))
        const receiver = yield* node.datagrams
        const pass = i + 1 < count ? node.send(addressOf(i + 1), bytes(1)) : Deferred.succeed(isDone, undefined)
        yield* Effect.forkScoped(Effect.andThen(receiver.pull, pass), { startImmediately: true })
        const connect = i + 1 < count
          ? Effect.orDie(Effect.scoped(node.connect(addressOf(i + 1))))
          : Deferred.succeed(isConnected, undefined)
        yield* node.accept(() => Effect.asVoid<unknown, never, never>(connect))
      }
      const first = peer(yield* network.open({ address: addressOf(count) }))
      yield* first.send(addressOf(0), bytes(1))
      yield* Deferred.await(isDone)
      yield* first.connect(addressOf(0))
      yield* Deferred.await(isConnected)
    }))

  it.effect.prop(
    "delivers any payload unchanged",
    { payloads: Schema.Array(Schema.Array(Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 255 })))) },
    ({ payloads }) =>
      Effect.gen(function*() {
        const network = MemoryTransport.makeNetwork()
        const a = peer(yield* network.open({ address: here }))
        const b = peer(yield* network.open({ address: there }))
        const receiver = yield* b.datagrams
        yield* b.accept(echo)
        for (const payload of payloads) {
          yield* a.send(there, Uint8Array.from(payload))
          assert.deepStrictEqual((yield* receiver.pull).map(numbers), [Array.from(payload)])
          assert.deepStrictEqual(
            Array.from(yield* roundTrip(a, there, Uint8Array.from(payload))),
            Array.from(payload)
          )
        }
      }).pipe(Effect.scoped)
  )
})

describe("MemoryTransport network models", () => {
  it.effect("a network model decides when and how often a datagram arrives, and learns whether it was received", () =>
    Effect.gen(function*() {
      const { datagrams, network } = held()
      const a = peer(yield* network.open({ address: here }))
      const b = peer(yield* network.open({ address: there }))
      yield* a.send(there, bytes(1))
      yield* a.send(there, bytes(2))
      yield* a.send(addressOf(3), bytes(3))
      assert.strictEqual(datagrams[0]!(), "NotReceiving")
      const receiver = yield* b.datagrams
      assert.strictEqual(datagrams[1]!(), "Received")
      assert.strictEqual(datagrams[0]!(), "Received")
      assert.strictEqual(datagrams[2]!(), "NoSuchAddress")
      assert.deepStrictEqual((yield* receiver.pull).map(numbers), [[2], [1]])
    }))

  it.effect("a network model decides when a connection opens, and which bytes arrive", () =>
    Effect.gen(function*() {
      const { dials, network } = held()
      const a = yield* network.open({ address: here })
      const connecting = yield* Effect.forkChild(a.connect(there))
      yield* TestClock.adjust("1 hour")
      assert.isUndefined(connecting.pollUnsafe())
      dials[0]!.settle(undefined)
      dials[0]!.caller.data(bytes(7))
      const { pull } = yield* (yield* Fiber.join(connecting)).reader
      assert.deepStrictEqual(yield* pull, [bytes(7)])
    }))

  it.effect("a network model learns whether the peer would accept a connection", () =>
    Effect.gen(function*() {
      const { dials, network } = held()
      const a = yield* network.open({ address: here })
      yield* Effect.forkChild(a.connect(there), { startImmediately: true })
      assert.strictEqual(dials[0]!.refusal(), "Unreachable")
      const b = yield* network.open({ address: there })
      assert.strictEqual(dials[0]!.refusal(), "NotAccepted")
      yield* b.accept(echo)
      assert.isUndefined(dials[0]!.refusal())
    }))
})
