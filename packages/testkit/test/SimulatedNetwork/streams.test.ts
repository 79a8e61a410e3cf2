import { assert, describe } from "@effect/vitest"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as TestClock from "effect/testing/TestClock"
import * as SimulatedNetwork from "../../src/SimulatedNetwork.ts"
import { addressOf, both, bytes, cluster, pair, reasonOf } from "./fixture.ts"

describe("SimulatedNetwork streams", () => {
  /** Sends a request whose handler responds after 10 ms, and records the times of all events. */
  const exchanging = Effect.gen(function*() {
    const [a, b] = yield* pair
    const started = yield* Deferred.make<void>()
    const interrupted = yield* Deferred.make<void>()
    yield* b.serve((_, request) =>
      Effect.andThen(Deferred.succeed(started, undefined), Effect.as(Effect.sleep("10 millis"), request)).pipe(
        Effect.onInterrupt(() => Deferred.succeed(interrupted, undefined))
      )
    )
    const fiber = yield* Effect.forkChild(a.exchange(b.address, bytes(1, 2, 3)), { startImmediately: true })
    const isDone = () => fiber.pollUnsafe() !== undefined
    const reason = Effect.flatMap(Fiber.await(fiber), (exit) => Effect.map(reasonOf(exit), (reason) => reason._tag))
    return { a, b, fiber, isDone, reason, started, interrupted }
  })

  both(
    "a request and its response each take the latency of the link",
    Effect.gen(function*() {
      const { fiber, isDone } = yield* exchanging
      yield* TestClock.adjust("11999 micros")
      assert.isFalse(isDone())
      yield* TestClock.adjust("1 micros")
      assert.deepStrictEqual(Array.from(yield* Fiber.join(fiber)), [1, 2, 3])
    })
  )

  for (const [when, after] of [["its request", 500], ["its handler", 5000], ["its answer", 11_500]] as const) {
    both(
      `a request fails when a partition starts during ${when}`,
      Effect.gen(function*() {
        const network = yield* SimulatedNetwork.SimulatedNetwork
        const { a, interrupted, reason } = yield* exchanging
        yield* TestClock.adjust(`${after} micros`)
        yield* network.partition(a.address)
        assert.strictEqual(yield* reason, "Unreachable")
        assert.strictEqual(yield* Deferred.isDone(interrupted), when === "its handler")
      })
    )
  }

  both(
    "a one-way partition breaks streams in both directions",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const { b, reason } = yield* exchanging
      yield* network.partitionOneWay(b.address)
      assert.strictEqual(yield* reason, "Unreachable")
    })
  )

  both(
    "a crash breaks the streams of the address",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const { b, reason } = yield* exchanging
      yield* TestClock.adjust("5 millis")
      yield* network.crash(b.address)
      assert.strictEqual(yield* reason, "Unreachable")
    })
  )

  both(
    "a request across a partition fails after the latency of the link",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      yield* network.partition(addressOf(1))
      const { isDone, reason } = yield* exchanging
      assert.isFalse(isDone())
      yield* TestClock.adjust("1 millis")
      assert.strictEqual(yield* reason, "Unreachable")
    })
  )

  both(
    "a request across a partition times out if partitions stall streams",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const { a, isDone, reason } = yield* exchanging
      yield* TestClock.adjust("5 millis")
      yield* network.partition(a.address)
      yield* TestClock.adjust("9990 millis")
      assert.isFalse(isDone())
      yield* TestClock.adjust("5 millis")
      assert.strictEqual(yield* reason, "TimedOut")
    }),
    { cutStreams: "stall" }
  )

  both(
    "resetConnections breaks open streams, but not later ones",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const { a, b, interrupted, reason } = yield* exchanging
      yield* TestClock.adjust("5 millis")
      assert.strictEqual(yield* network.resetConnections(), 1)
      assert.strictEqual(yield* reason, "Unreachable")
      assert.isTrue(yield* Deferred.isDone(interrupted))
      assert.strictEqual(yield* network.resetConnections(), 0)
      const later = yield* Effect.forkChild(a.exchange(b.address, bytes(1)))
      yield* TestClock.adjust("1 second")
      assert.isTrue(Exit.isSuccess(yield* Fiber.await(later)))
    })
  )

  both(
    "resetConnections selects streams by group, whichever side opened them",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const nodes = yield* cluster(3)
      const names = ["a", "b", "c"]
      const addresses = nodes.map((node) => node.address)
      const [a, b, c] = [addresses[0]!, addresses[1]!, addresses[2]!]
      for (const node of nodes) yield* node.serve(() => Effect.never)
      const broken: Array<string> = []
      yield* network.observe((event) => {
        if (event._tag !== "StreamClosed" || event.outcome !== "Broken") return
        broken.push([event.from, event.to].map((address) => names[addresses.indexOf(address)]).join(""))
      })
      const brokenBy = Effect.fnUntraced(function*(breaking: Effect.Effect<number>) {
        const fibers = yield* Effect.forEach(
          nodes.flatMap((from) => addresses.map((to) => [from, to] as const)),
          ([from, to]) => Effect.forkChild(from.exchange(to, bytes(1)), { startImmediately: true })
        )
        broken.length = 0
        const count = yield* breaking
        yield* Fiber.interruptAll(fibers)
        assert.strictEqual(count, broken.length)
        return broken.join(" ")
      })
      assert.strictEqual(yield* brokenBy(network.resetConnections(a)), "aa ab ac ba ca")
      assert.strictEqual(yield* brokenBy(network.resetConnections(a, "others")), "ab ac ba ca")
      assert.strictEqual(yield* brokenBy(network.resetConnections([a, b], "others")), "ac bc ca cb")
      assert.strictEqual(yield* brokenBy(network.resetConnections([a, b], c)), "ac bc ca cb")
      assert.strictEqual(yield* brokenBy(network.resetConnections(b, c)), "bc cb")
      assert.strictEqual(yield* brokenBy(network.resetConnections()), "aa ab ac ba bb bc ca cb cc")
    })
  )

  both(
    "streams lose no data, unless streamLoss breaks them",
    Effect.gen(function*() {
      const network = yield* SimulatedNetwork.SimulatedNetwork
      const first = yield* exchanging
      yield* TestClock.adjust("1 second")
      assert.isTrue(Exit.isSuccess(yield* Fiber.await(first.fiber)))
      yield* network.setDefaultLink({ streamLoss: 1 })
      const second = yield* Effect.forkChild(reasonOf(first.a.exchange(first.b.address, bytes(1))))
      yield* TestClock.adjust("1 second")
      assert.strictEqual((yield* Fiber.join(second))._tag, "Unreachable")
    }),
    { link: { loss: 1, duplication: 1 } }
  )
})
