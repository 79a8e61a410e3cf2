/** The old owner of a shard must have stopped its entities before another runner can start them. */
import { Lease } from "@effect-gossip/lease"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Clock, Context, DateTime, Effect, Layer } from "effect"
import { Entity, ShardId, Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as GossipCluster from "../../../src/GossipCluster.ts"
import { Database, layer as layerDatabase } from "./database/simulatedDatabase.ts"

/** The number of copies of the entity that run now, and the highest number that have run at the same time. */
class Copies extends Context.Service<Copies, { live: number; most: number }>()("test/Copies") {}

const Worker = Entity.make("Worker", [Rpc.make("Ping"), Rpc.make("Work")])

/** The milliseconds that the finalizer of the entity takes, and those of its uninterruptible handler `Work`. */
interface Times {
  readonly finalizer?: number
  readonly handler?: number
}

const workers = ({ finalizer = 0, handler = 0 }: Times) =>
  Worker.toLayer(Effect.gen(function*() {
    const copies = yield* Copies
    const start = Effect.sync(() => {
      copies.live++
      copies.most = Math.max(copies.most, copies.live)
    })
    const endAfter = (millis: number) => Effect.delay(Effect.sync(() => void copies.live--), millis)
    const runFor = (millis: number) => Effect.uninterruptible(Effect.andThen(start, endAfter(millis)))
    // In a test of a slow handler, a copy counts as running only while it handles a call.
    if (handler === 0) yield* Effect.acquireRelease(start, () => endAfter(finalizer))
    return { Ping: () => handler === 0 ? Effect.void : runFor(0), Work: () => runFor(handler) }
  })).pipe(Layer.provideMerge(Simulation.shared(Layer.sync(Copies, () => ({ live: 0, most: 0 })))))

const withLeases = (times: Times) =>
  ClusterTest.layer(workers(times), { shardingConfig: { shardsPerGroup: 1, entityTerminationTimeout: 1000 } })

const withDatabase = (times: Times, shardLockExpiration = 35_000) => {
  const shardingConfig = { shardsPerGroup: 1, entityTerminationTimeout: 1000, shardLockExpiration }
  return workers(times).pipe(
    Layer.provideMerge(GossipCluster.layer({ storage: "byo", shardingConfig })),
    Layer.provideMerge(layerDatabase)
  )
}

type Sim = Simulation.Simulation<Sharding.Sharding | Copies>

const pair = { nodes: 2, gossip: { seeds: ["n0", "n1"] } }

const worker = Effect.map(Worker.client, (client) => client("a"))
const ping = Effect.flatMap(worker, (worker) => worker.Ping())
const startWork = Effect.flatMap(worker, (worker) => worker.Work(undefined, { discard: true }))

const hasShard = (sim: Sim, name: string) =>
  Effect.map(sim.peek(name, Sharding.Sharding), (sharding) => sharding.hasShardId(ShardId.make("default", 1)))

/** Starts the entity in a cluster of two runners. */
const startEntity = Effect.fnUntraced(function*(sim: Sim) {
  yield* sim.advance("5 seconds")
  yield* sim.on("n0", ping)
  const [owner, other] = (yield* hasShard(sim, "n0")) ? ["n0", "n1"] as const : ["n1", "n0"] as const
  return { owner, other, copies: yield* sim.peek("n0", Copies) }
})

describe("a shard that moves without a fault", () => {
  const move = Effect.fnUntraced(function*(sim: Sim, cause: "stop" | "start", { handler }: Times) {
    const { copies, other, owner } = yield* startEntity(sim)
    if (cause === "start") {
      // The shard goes to the other runner now, and returns when its first owner starts again.
      yield* sim.stop(owner)
      yield* sim.on(other, ping)
    }
    if (handler !== undefined) yield* sim.on(other, startWork)
    yield* sim.advance("100 millis")
    yield* Effect.forkScoped(cause === "stop" ? sim.stop(owner) : sim.start(owner))
    yield* sim.advance("2 seconds")
    assert.strictEqual(copies.live, 1)
    yield* sim.on(other, ping)
    assert.isTrue(yield* hasShard(sim, cause === "stop" ? other : owner))
    assert.strictEqual(copies.most, 1)
  })

  // The work takes longer than a lease, and longer than `entityTerminationTimeout`.
  for (const [name, times] of [["finalizer", { finalizer: 5000 }], ["handler", { handler: 5000 }]] as const) {
    for (const cause of ["stop", "start"] as const) {
      const title = `keeps its lock until slow work has ended: a ${name}, after the ${cause} of a runner`
      const program = (sim: Sim) => move(sim, cause, times)
      it.simulation(`${title}, with leases`, { ...pair, layer: withLeases(times) }, program)
      it.simulation(`${title}, with a database`, { ...pair, layer: withDatabase(times) }, program)
    }
  }
})

describe("a runner that cannot renew its locks", () => {
  for (const delay of [0, 250, 500]) {
    it.simulation(
      `stops its entities before its leases end, which leaves them 0.3 s: after an outage at ${delay} ms`,
      { ...pair, layer: withLeases({ finalizer: 300 }) },
      Effect.fnUntraced(function*(sim) {
        const { copies, other, owner } = yield* startEntity(sim)
        yield* sim.advance(delay)
        yield* sim.inject([Fault.partition([owner]), Fault.storeOutage({ group: [owner] })])
        yield* sim.on(other, Effect.forkScoped(ping))
        let expiresAt = 0
        const hasStopped = Effect.map(sim.peek(owner, Lease.Lease.use(({ held }) => held)), (leases) => {
          const lease = leases.find(({ name }) => name === "default:1")
          if (lease !== undefined) expiresAt = DateTime.toEpochMillis(lease.expiresAt)
          return copies.live === 0
        })
        yield* sim.until(hasStopped, { atMost: "4 seconds" })
        assert.isBelow(yield* sim.on(owner, Clock.currentTimeMillis), expiresAt + 300)
        yield* sim.until(Effect.sync(() => copies.live === 1), { atMost: "5 seconds" })
        assert.strictEqual(copies.most, 1)
      })
    )
  }

  for (const expiration of [35_000, 5000]) {
    it.simulation(
      `leaves its entities 40% of shardLockExpiration, minus 0.75 s, to stop: ${expiration} ms`,
      { ...pair, layer: withDatabase({}, expiration) },
      Effect.fnUntraced(function*(sim) {
        const { copies, owner } = yield* startEntity(sim)
        const database = yield* sim.peek(owner, Database)
        database.isStalled = true
        yield* sim.until(Effect.sync(() => copies.live === 0), { atMost: expiration })
        const now = yield* sim.on(owner, Clock.currentTimeMillis)
        const expiresAt = database.runners.get(owner)!.seenAt + expiration
        assert.isAtLeast(expiresAt - now, 0.4 * expiration - 750)
      })
    )
  }
})

it.simulation(
  "a frozen runner stops its entities within 0.6 s after it resumes",
  { ...pair, layer: withLeases({}) },
  Effect.fnUntraced(function*(sim) {
    const { copies, owner } = yield* startEntity(sim)
    yield* sim.inject(Fault.pause(owner, { for: "10 seconds" }))
    yield* sim.advance("10600 millis")
    assert.strictEqual(copies.live, 0)
  })
)
