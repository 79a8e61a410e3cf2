import { Fault, Invariant, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import { Entity, MessageStorage, RunnerStorage } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../src/ClusterTest.ts"
import * as GossipCluster from "../src/GossipCluster.ts"
import { voters } from "./rooms.ts"

const isScale = process.env["TEST_SCALE"] === "true"
const { protocol } = ClusterTest

it.simulation("no shard has two owners, and all shards are served 30 s after the last fault [slow]", {
  nodes: 4,
  protocol,
  gossip: { seeds: ["n0", "n1", "n2"] },
  layer: ClusterTest.layer(Layer.empty, { voters, shardingConfig: { shardsPerGroup: 30 } }),
  seeds: isScale ? 100 : 2,
  faults: {
    kinds: ["Crash", "Pause", "Partition", "OneWayPartition", "ClockDrift", "ClockJump"],
    driftRates: [0.96, 1.04],
    minFaults: 3,
    maxFaults: 8,
    within: "25 seconds",
    longest: "12 seconds",
    stayAway: false
  },
  invariants: [ClusterTest.oneOwner, ClusterTest.allServed({ within: "30 seconds" })]
})

it.simulation("no shard moves while 5% of the datagrams are lost", {
  nodes: 3,
  protocol,
  link: { loss: 0.05 },
  layer: ClusterTest.layer(Layer.empty, { voters, shardingConfig: { shardsPerGroup: 30 } }),
  invariants: [ClusterTest.allServed({ within: "15 seconds" }), Invariant.leases],
  checkEvery: "250 millis"
}, (sim) => sim.advance(isScale ? "1 hour" : "2 minutes"))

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

/** The state of the database, as one node sees it. */
class Database extends Context.Service<Database, { state: "Up" | "Stalled" | "SessionEnded" }>()("test/Database") {}

const locksInDatabase = Layer.effect(
  RunnerStorage.RunnerStorage,
  Effect.gen(function*() {
    const database = yield* Database
    // as in SQL storage, an interrupted call ends the session
    const lock: RunnerStorage.RunnerStorage["Service"]["acquire"] = Effect.fnUntraced(function*(_, shards) {
      while (database.state === "Stalled") yield* Effect.sleep("100 millis")
      return database.state === "Up" ? [...shards] : []
    }, Effect.onInterrupt(() => Effect.sync(() => database.state = "SessionEnded")))
    return { ...yield* RunnerStorage.makeMemory, acquire: lock, refresh: lock }
  })
).pipe(Layer.provideMerge(Layer.sync(Database, () => ({ state: "Up" as const }))))

const withDatabase = {
  nodes: 3,
  protocol,
  layer: Workers.pipe(
    Layer.provideMerge(GossipCluster.layer({ storage: "byo" })),
    Layer.provideMerge([locksInDatabase, MessageStorage.layerNoop])
  )
}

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
  protocol,
  layer: ClusterTest.layer(Workers, { voters })
}, (sim) =>
  Effect.gen(function*() {
    const calls = yield* busy(sim)
    yield* sim.inject([Fault.partition(["n2"]), Fault.clockJump("n2", "-1 hour")])
    yield* sim.advance("3 seconds")
    assert.strictEqual(calls.count, 0)
  }))

it.simulation(
  "a runner that is cut off from gossip notices that its database session has ended",
  withDatabase,
  (sim) =>
    Effect.gen(function*() {
      const calls = yield* busy(sim)
      const database = yield* sim.peek("n2", Database)
      yield* sim.partition(["n2"])
      yield* sim.advance("2 seconds")
      assert.isAbove(calls.count, 0)
      database.state = "SessionEnded"
      yield* sim.advance("1500 millis")
      assert.strictEqual(calls.count, 0)
    })
)

it.simulation(
  "entities survive a short stall of the database, and stop before their locks expire",
  withDatabase,
  (sim) =>
    Effect.gen(function*() {
      const calls = yield* busy(sim)
      const database = yield* sim.peek("n2", Database)
      database.state = "Stalled"
      yield* sim.advance("8 seconds")
      assert.isAbove(calls.count, 0)
      yield* sim.advance("15 seconds")
      assert.strictEqual(calls.count, 0)
    })
)

it.simulation(
  "a runner keeps its session if the database stalls while shards move",
  withDatabase,
  Effect.fnUntraced(function*(sim) {
    const calls = yield* busy(sim)
    const database = yield* sim.peek("n2", Database)
    database.state = "Stalled"
    yield* sim.crash("n1")
    yield* sim.advance("6 seconds")
    assert.strictEqual(database.state, "Stalled")
    assert.isAbove(calls.count, 0)
  })
)
