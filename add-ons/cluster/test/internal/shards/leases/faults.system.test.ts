import { LeaseStore } from "@effect-gossip/lease/LeaseStore"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../../src/ClusterTest.ts"

const isScale = process.env["TEST_SCALE"] === "true"

it.simulation("no shard has two owners, and all shards are served 30 s after the last fault", {
  nodes: 4,
  gossip: { seeds: ["n0", "n1", "n2"] },
  layer: ClusterTest.layer(Layer.empty, { shardingConfig: { shardsPerGroup: 30 } }),
  seeds: isScale ? 100 : 2,
  faults: {
    kinds: ["Crash", "Pause", "Partition", "OneWayPartition", "StoreOutage", "ClockDrift", "ClockJump"],
    driftRates: [0.96, 1.04],
    minFaults: 3,
    maxFaults: 8,
    within: "25 seconds",
    longest: "12 seconds",
    stayDown: false
  },
  invariants: [ClusterTest.oneOwner, ClusterTest.allServed({ within: "30 seconds" })]
})

it.simulation("no shard moves while 5% of the datagrams are lost", {
  nodes: 3,
  link: { loss: 0.05 },
  layer: ClusterTest.layer(Layer.empty, { shardingConfig: { shardsPerGroup: 30 } }),
  invariants: [ClusterTest.allServed({ within: "15 seconds" }), LeaseTest.oneHolder],
  checkEvery: "250 millis"
}, (sim) => sim.advance(isScale ? "1 hour" : "2 minutes"))

const emptyStore = Effect.gen(function*() {
  const store = yield* LeaseStore
  const records = yield* store.list
  yield* Effect.forEach(records, ({ key, version }) => store.delete(key, version), { concurrency: "unbounded" })
})

it.simulation("no shard has two owners after the store was emptied, and all shards are served again", {
  nodes: 3,
  layer: ClusterTest.layer(Layer.empty, { shardingConfig: { shardsPerGroup: 30 } }),
  invariants: [ClusterTest.oneOwner, LeaseTest.oneHolder, ClusterTest.allServed({ within: "15 seconds" })],
  checkEvery: "50 millis"
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.advance("12 seconds")
    yield* sim.inject(Fault.storeOutage({ group: ["n2"], mode: "refuse", for: "3 seconds" }))
    yield* sim.on("n0", emptyStore)
    yield* sim.advance("20 seconds")
  }))

/** The number of calls that a node is handling. */
class Calls extends Context.Service<Calls, { count: number }>()("test/Calls") {}

const Worker = Entity.make("Worker", [Rpc.make("Work")])
const Workers = Worker.toLayer(Effect.map(Calls, (calls) => ({
  Work: () =>
    Effect.acquireUseRelease(
      Effect.sync(() => calls.count++),
      () => Effect.never,
      () => Effect.sync(() => calls.count--)
    )
}))).pipe(Layer.provideMerge(Layer.sync(Calls, () => ({ count: 0 }))))

const work = Effect.gen(function*() {
  const worker = yield* Worker.client
  for (let index = 0; index < 20; index++) yield* Effect.forkScoped(worker(`w${index}`).Work())
})

/** Starts calls that never end, and returns the counter of the calls that node n2 is handling. */
const busy = Effect.fnUntraced(function*(sim: Simulation.Simulation<Calls | Effect.Services<typeof Worker.client>>) {
  yield* sim.advance("12 seconds")
  yield* sim.on("n2", work)
  yield* sim.advance("1 second")
  const calls = yield* sim.peek("n2", Calls)
  assert.isAbove(calls.count, 0)
  return calls
})

it.simulation("a runner stops its entities before its leases end, even if its clock was set back", {
  nodes: 3,
  layer: ClusterTest.layer(Workers)
}, (sim) =>
  Effect.gen(function*() {
    const calls = yield* busy(sim)
    yield* sim.inject([Fault.partition(["n2"]), Fault.storeOutage({ group: ["n2"] }), Fault.clockJump("n2", "-1 hour")])
    yield* sim.advance("3 seconds")
    assert.strictEqual(calls.count, 0)
  }))
