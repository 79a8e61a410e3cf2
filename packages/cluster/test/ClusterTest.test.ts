import { Membership } from "@effect-gossip/core/membership/Membership"
import { Fault, Simulation, Timeline } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import * as ClusterCron from "effect/cluster/ClusterCron"
import * as Entity from "effect/cluster/Entity"
import * as Singleton from "effect/cluster/Singleton"
import * as Context from "effect/Context"
import * as Cron from "effect/Cron"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Rpc from "effect/rpc/Rpc"
import * as Schema from "effect/Schema"
import * as ClusterTest from "../src/ClusterTest.ts"

const Counter = Entity.make("Counter", [Rpc.make("Next", { success: Schema.Int })])
const Counters = Counter.toLayer(Effect.sync(() => {
  let count = 0
  return { Next: () => Effect.sync(() => ++count) }
}))
const next = Effect.flatMap(Counter.client, (counter) => counter("a").Next())

it.simulation(
  "an entity answers calls from all nodes, and moves after a crash",
  { nodes: 3, layer: ClusterTest.layer(Counters) },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" })
      for (const [index, name] of sim.running().entries()) {
        assert.strictEqual(yield* sim.on(name, next), index + 1)
      }
      const runner = yield* ClusterTest.runnerOf(sim, Counter, "a")
      yield* sim.crash(runner)
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "30 seconds" })
      assert.strictEqual(yield* sim.on(sim.running()[0]!, next), 1)
    })
)

/** A list that all nodes share. */
class Journal extends Context.Service<Journal, Array<string>>()("test/Journal") {
  static readonly layer = Simulation.shared(Layer.sync(Journal, () => []))
}

const writeName = Effect.gen(function*() {
  const journal = yield* Journal
  journal.push((yield* (yield* Membership).self).id)
})

it.simulation("a singleton runs on one node, and moves to another after a crash", {
  nodes: 3,
  protocol: ClusterTest.protocol,
  layer: ClusterTest.layer(
    Singleton.make("job", Effect.forever(Effect.delay(writeName, "1 second"))).pipe(Layer.provideMerge(Journal.layer))
  )
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" })
    const journal = yield* sim.peek("n0", Journal)
    for (const round of [1, 2]) {
      journal.length = 0
      yield* sim.advance("8 seconds")
      assert.strictEqual(new Set(journal).size, 1, `round ${round}`)
      yield* sim.crash(journal[0]!)
    }
  }))

it.simulation("a cron job runs once per period, even after a crash", {
  nodes: 3,
  protocol: ClusterTest.protocol,
  layer: ClusterTest.layer(
    ClusterCron.make({ name: "report", cron: Cron.parseUnsafe("*/20 * * * * *", "UTC"), execute: writeName }).pipe(
      Layer.provideMerge(Journal.layer)
    ),
    { persistMessages: true, shardingConfig: { entityMessagePollInterval: "1 second" } }
  )
}, (sim) =>
  Effect.gen(function*() {
    const journal = yield* sim.peek("n0", Journal)
    yield* sim.until(Effect.sync(() => journal.length > 0), { atMost: "40 seconds" })
    yield* sim.advance("5 seconds")
    yield* sim.crash(journal[0]!)
    yield* sim.advance("1 minute")
    assert.strictEqual(journal.length, 4)
  }))

it("oneOwner finds two owners if each side of a partition has its own voters", () => {
  const exit = Simulation.run({
    nodes: 3,
    protocol: ClusterTest.protocol,
    layer: ({ name }) => ClusterTest.layer(Counters, { voters: [name] }),
    faults: [Fault.partition(["n2"], { for: "16 seconds" })],
    invariants: [ClusterTest.oneOwner]
  }, () => Effect.void)
  assert.match(String(exit), /host the shard/)
})

it("the steps of a timeline show the calls and moves of entities, and no internal calls", () => {
  const layer = ClusterTest.layer(Counters, { shardingConfig: { shardsPerGroup: 4 } })
  const { timeline } = Simulation.record({ nodes: 2, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      const runner = yield* ClusterTest.runnerOf(sim, Counter, "a")
      yield* sim.on(runner, next)
      yield* sim.stop(runner)
      yield* sim.advance("2 seconds")
      yield* sim.on(sim.running()[0]!, next)
    }))
  assert.deepStrictEqual(Timeline.text(timeline).split("\n").slice(1).map((line) => line.replace(/^ +\S+ s +/, "")), [
    "n0 calls Next() at Counter/a → 1",
    "n0 starts Counter/a",
    "n0 leaves",
    "n0 stops Counter/a",
    "n1 calls Next() at Counter/a → 1",
    "n1 takes over Counter/a from n0"
  ])
})
