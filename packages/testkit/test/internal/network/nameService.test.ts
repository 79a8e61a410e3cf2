import * as Address from "@effect-gossip/core/Address"
import { assert, describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as TestClock from "effect/testing/TestClock"
import * as SimulatedNetwork from "../../../src/SimulatedNetwork.ts"
import { addressOf, both } from "./fixture.ts"

const service = Address.fromStringUnsafe("gossip.local:7000")

const open = Effect.gen(function*() {
  const network = yield* SimulatedNetwork.SimulatedNetwork
  const transport = yield* network.open({ address: addressOf(1) })
  const lookUp = Effect.gen(function*() {
    const fiber = yield* Effect.forkChild(Effect.result(transport.resolve(service)))
    yield* TestClock.adjust("20 millis")
    const result = yield* Fiber.join(fiber)
    return result._tag === "Success" ? [...result.success] : result.failure.reason._tag
  })
  return { lookUp, network, transport }
})

const at = (index: number) => Address.makeUnsafe({ host: Address.parts(addressOf(index)).host, port: 7000 })

const rejected = <A>(effect: Effect.Effect<A, SimulatedNetwork.SimulatedNetworkError>) =>
  Effect.orDie(Effect.flip(effect))

describe("lookups in a simulated network", () => {
  both(
    "resolve to the latest addresses, with the port of the seed",
    Effect.gen(function*() {
      const { lookUp, network, transport } = yield* open
      assert.strictEqual(yield* lookUp, "UnknownHost")
      yield* network.setHost("Gossip.local.", [addressOf(2)])
      assert.deepStrictEqual(yield* lookUp, [at(2)])
      yield* network.setHost("gossip.local", (from) => [from])
      assert.deepStrictEqual(yield* lookUp, [at(1)])
      yield* network.setHost("gossip.local", [])
      assert.strictEqual(yield* lookUp, "UnknownHost")
      assert.deepStrictEqual(yield* transport.resolve(addressOf(9)), [addressOf(9)])
      for (const host of ["10.0.0.1", "gossip.local:7946", ""]) {
        assert.strictEqual((yield* rejected(network.setHost(host, []))).reason._tag, "InvalidHost")
      }
    })
  )

  both(
    "return addresses in random order or with the nearest first",
    Effect.gen(function*() {
      const { lookUp, network } = yield* open
      yield* network.setHost("gossip.local", [8, 4, 3, 2].map(addressOf))
      const orders = new Set<string>()
      for (let i = 0; i < 20; i++) orders.add(String(yield* lookUp))
      assert.isAbove(orders.size, 5)
      const nearest = yield* network.setLookups(addressOf(1), { order: "nearest" })
      const found = yield* lookUp
      // the address ending in .1 shares a 30-bit prefix with .2 and .3, a 29-bit prefix with .4, and a 28-bit prefix
      // with .8
      assert.deepStrictEqual([[...found.slice(0, 2)].sort(), ...found.slice(2)], [[at(2), at(3)], at(4), at(8)])
      yield* nearest.reset
      yield* network.setLookups("all", { answer: "self" })
      assert.deepStrictEqual(yield* lookUp, [at(1)])
    })
  )

  both(
    "fail or take longer during a fault",
    Effect.gen(function*() {
      const { lookUp, network } = yield* open
      yield* network.setHost("gossip.local", [addressOf(2)])
      const failing = yield* network.setLookups("all", { failures: 1 })
      assert.strictEqual(yield* lookUp, "UnknownHost")
      yield* network.setLookups(addressOf(2), { latency: "1 hour" })
      yield* failing.reset
      assert.deepStrictEqual(yield* lookUp, [at(2)])
      const wrong = yield* rejected(network.setLookups("all", { failures: 2 }))
      assert.strictEqual(wrong.message, "link option failures: expected a probability from 0 to 1, received 2")
    })
  )
})
