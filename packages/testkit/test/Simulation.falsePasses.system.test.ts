/** Tests that a simulation does not pass only because it could not see a fault of the application. */
import * as Gossip from "@effect-gossip/core/Gossip"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import { assert, describe } from "@effect/vitest"
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Data from "effect/Data"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Metric from "effect/Metric"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import * as Schema from "effect/Schema"
import * as Fault from "../src/Fault.ts"
import * as Invariant from "../src/Invariant.ts"
import * as Simulation from "../src/Simulation.ts"
import { it } from "../src/Vitest.ts"

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

const setPrice = (price: number) => Prices.use((prices) => prices.set("tea", price))
const isNegative = Prices.use((prices) => Effect.map(prices.get("tea"), Option.exists((price) => price < 0)))

type Sim = Simulation.Simulation<Prices>

describe("while n0 is paused, and n1 has a negative price for 2 s", () => {
  const optionsWith = (read: (sim: Sim, name: string) => Effect.Effect<Option.Option<boolean>, Error>) => ({
    nodes: 2,
    layer: Prices.layer,
    faults: [Fault.pause("n0", { at: "2 seconds", for: "8 seconds" })],
    invariants: [Invariant.always<Prices>("no price is negative", (sim) =>
      Effect.gen(function*() {
        for (const name of sim.running()) {
          if (Option.contains(yield* read(sim, name), true)) return yield* Effect.fail(`${name} has a negative price`)
        }
      }))]
  })
  const program = Effect.fnUntraced(function*(sim: Sim) {
    yield* sim.advance("3 seconds")
    yield* sim.on("n1", setPrice(-1))
    yield* sim.advance("2 seconds")
    yield* sim.on("n1", setPrice(1))
  })

  const checks = [{
    title: "a check with tryOn finds the violation",
    options: optionsWith((sim, name) => sim.tryOn(name, isNegative)),
    message: /is violated after 3.* n1 has a negative price/
  }, {
    title: "a check that waits is blamed, and told to use tryOn",
    options: optionsWith((sim, name) => Effect.asSome(sim.on(name, isNegative))),
    message: /is at fault, not the application: it has waited for 5 s.*`sim.tryOn`/
  }, {
    title: "a check whose tryOn always takes too long is blamed",
    options: optionsWith((sim, name) => sim.tryOn(name, Effect.delay(isNegative, "2 millis"))),
    message: /n0 does not answer its `sim.tryOn`/
  }]
  for (const { message, options, title } of checks) {
    it(title, () => {
      assert.throws(() => Simulation.runSync(options, program), message)
    })

    it.effect(`${title}, under TestClock`, () =>
      Effect.map(Effect.flip(Simulation.runEffect(options, program)), (error) => assert.match(error.message, message)))
  }
})

it.simulation(
  "tryOn skips a node that is down, but passes on the error of a running one",
  { nodes: 2 },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.crash("n1")
      assert.deepStrictEqual(yield* sim.tryOn("n1", Effect.succeed(1)), Option.none())
      assert.strictEqual(yield* Effect.flip(sim.tryOn("n0", Effect.fail("broken"))), "broken")
    })
)

// The seed is pinned, because with some seeds the node answers the last check in time, and the simulation rightly passes.
it.effect(
  "under TestClock, the error names the cause if tryOn skips a check that yields often",
  () =>
    Effect.gen(function*() {
      const entries = Prices.use((prices) => prices.entries)
      const invariant = Invariant.always("has prices", (sim: Sim) => Effect.asVoid(sim.tryOn("n0", entries)))
      const fill = Prices.use((prices) => prices.setAll(Array.from({ length: 1100 }, (_, key) => [`${key}`, 1])))
      const options = { nodes: 1, seed: 1, layer: Prices.layer, invariants: [invariant] }
      const error = yield* Effect.flip(Simulation.runEffect(options, (sim) => sim.on("n0", fill)))
      assert.match(error.message, /Under `TestClock`, an effect that yields often is skipped/)
    }),
  { tags: "pinned-seed" }
)

it.simulation(
  "a defect in a fiber that the application has forked does not fail the test",
  { nodes: 1 },
  (sim) => Effect.andThen(sim.on("n0", Effect.forkScoped(Effect.die("unseen"))), sim.advance("1 second"))
)

it.simulation("peek shows the clock of the node, even during a pause", { nodes: 1 }, (sim) =>
  Effect.gen(function*() {
    yield* sim.inject([Fault.clockJump("n0", "1 hour"), Fault.pause("n0")])
    const seen = yield* sim.peek("n0", Effect.delay(Clock.currentTimeMillis, "1 second"))
    assert.strictEqual(seen - (yield* Clock.currentTimeMillis), 3_600_000)
  }))

describe("a node whose layer throws some time after its restart", () => {
  const runWith = (delay: Duration.Input, afterRestart: Simulation.Program<unknown, Error>) => () => {
    let starts = 0
    const failAtRestart = Effect.gen(function*() {
      starts++
      if (starts > 1) return yield* Effect.delay(Effect.die("cannot read the stored state"), delay)
    })
    Simulation.runSync({ nodes: 1, layer: Layer.effectDiscard(failAtRestart) }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.crash("n0", { for: "1 second" }))
        yield* sim.advance("1 second")
        yield* afterRestart(sim)
      }))
  }

  it("keeps the cluster from being agreed", () => {
    const run = runWith("2 seconds", (sim) => sim.until(sim.isAgreed, { atMost: "1 second" }))
    assert.throws(run, /did not hold within 1s/)
  })

  it.each(["50 millis", "2 minutes"] as const)("fails a test that has ended %s earlier", (delay) => {
    assert.throws(runWith(delay, () => Effect.void), /cannot read the stored state/)
  })
})

describe.each(["VirtualTime", "TestClock"] as const)("until, with the clock %s", (clock) => {
  it.simulation("keeps its limit if the condition waits", { nodes: 1, clock }, (sim) =>
    Effect.gen(function*() {
      yield* sim.inject(Fault.pause("n0", { for: "20 seconds" }))
      const error = yield* Effect.flip(sim.until(sim.on("n0", Effect.succeed(true)), { atMost: "1 second" }))
      assert.strictEqual(error.reason._tag, "NotReached")
      assert.isBelow(sim.now(), 1200)
    }))

  it.simulation(
    "accepts a condition of 2 ms that holds at the last poll",
    { nodes: 1, clock },
    (sim) =>
      Effect.gen(function*() {
        const dueAt = sim.now() + 1000
        const isDue = Effect.tap(Effect.sync(() => sim.now() >= dueAt), () => Effect.sleep("2 millis"))
        const took = yield* sim.until(sim.on("n0", isDue), { atMost: "1 second" })
        assert.isAtLeast(Duration.toMillis(took), 1002)
      })
  )
})

it.simulation("count refuses a counter that it cannot see", { nodes: 2 }, (sim) =>
  Effect.gen(function*() {
    const failedOrders = Metric.counter("failed_orders")
    assert.strictEqual(sim.count("n0", failedOrders), 0)
    yield* sim.on("n0", Metric.update(failedOrders, 3))
    assert.throws(() => sim.count("n0", failedOrders), /sim.metrics/)
    yield* sim.crash("n1")
    assert.throws(() => sim.count("n1", Gossip.Metrics.drops), /not running/)
  }))

it.effect("under TestClock, the seed decides the random numbers of the program and of a fake", () =>
  Effect.gen(function*() {
    class Fake extends Context.Service<Fake, number>()("Fake") {}
    const layer = Simulation.shared(Layer.effect(Fake, Random.next))
    const drawWith = (seed: number) =>
      Simulation.runEffect({ nodes: 1, seed, layer }, (sim) => Effect.all([Random.next, sim.on("n0", Fake)]))
    assert.deepStrictEqual(yield* drawWith(7), yield* drawWith(7))
    assert.notDeepEqual(yield* drawWith(7), yield* drawWith(8))
  }))

it("names the tag and the fields of an error without a message", () => {
  class OutOfStock extends Data.TaggedError("OutOfStock")<{ readonly item: string }> {}
  const fail = () => Effect.fail(new OutOfStock({ item: "tea" }))
  for (const options of [{ program: fail }, { invariants: [Invariant.always("in stock", fail)] }]) {
    const outcome = Simulation.explore({ nodes: 1, seeds: 1, maxShrinks: 0, ...options })
    assert(outcome._tag === "Failed")
    assert.include(outcome.problem, `OutOfStock { item: "tea" }`)
  }
})
