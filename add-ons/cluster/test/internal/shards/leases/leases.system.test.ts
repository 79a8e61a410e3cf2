/** Runners whose shard locks are leases. */
import { ClusterBus, Membership, Swim } from "@effect-gossip/core"
import { Lease } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Context, Effect, Exit, Fiber, Layer, Redacted, Schema, Stream } from "effect"
import { Entity, Sharding, Snowflake } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { logTo } from "../../../../../../packages/core/test/support/logs.ts"
import * as ClusterTest from "../../../../src/ClusterTest.ts"
import * as GossipCluster from "../../../../src/GossipCluster.ts"
import { shardsWithoutOwner } from "../../../../src/internal/status/unownedShards.ts"
import { cluster, visitAll } from "../../../support/rooms.ts"

/** The nodes at which handlers have started, and the warnings of all nodes. */
class Log extends Context.Service<Log, { starts: Array<string>; warnings: Array<string> }>()("test/Log") {
  static readonly layer = Layer.unwrap(
    Effect.map(Log, ({ warnings }) => logTo(warnings))
  ).pipe(Layer.provideMerge(Simulation.shared(Layer.sync(Log, () => ({ starts: [], warnings: [] })))))
}

const Worker = Entity.make("Worker", [
  Rpc.make("Work", { payload: { millis: Schema.Int }, success: Schema.String }),
  Rpc.make("Watch", { success: Schema.String, stream: true })
])

const Workers = Worker.toLayer(Effect.gen(function*() {
  const { starts } = yield* Log
  const { id } = yield* (yield* Membership.Membership).self
  return {
    Work: ({ payload }) =>
      Effect.sync(() => starts.push(id)).pipe(Effect.andThen(Effect.sleep(payload.millis)), Effect.as(id)),
    Watch: () => Rpc.fork(Stream.concat(Stream.make(id), Stream.never))
  }
})).pipe(Layer.provide(Log.layer))

const worker = Effect.map(Worker.client, (worker) => worker("a"))
const work = (millis: number) => Effect.flatMap(worker, (worker) => worker.Work({ millis }))

const layerOf = (config?: ClusterTest.ClusterOptions["shardingConfig"]) =>
  Layer.provideMerge(ClusterTest.layer(Workers, { shardingConfig: { shardsPerGroup: 10, ...config } }), Log.layer)

const options = {
  nodes: 2,
  minimumLogLevel: "Warn",
  layer: layerOf()
} as const

const started = Effect.fnUntraced(function*(sim: Simulation.Simulation<ClusterTest.Services | Log>) {
  yield* sim.until(ClusterTest.isServed(sim), { atMost: "1 second" })
  const host = yield* ClusterTest.runnerOf(sim, Worker, "a")
  return { host, other: host === "n0" ? "n1" : "n0", ...yield* sim.peek("n0", Log) }
})

for (const nodes of [1, 3]) {
  it.simulation(
    `entities answer within 1 s after ${nodes} runners start`,
    cluster(nodes),
    (sim) => sim.on("n0", visitAll)
  )
}

it.simulation("the queued calls of a paused runner move to the next owner", options, (sim) =>
  Effect.gen(function*() {
    const { host, other, starts } = yield* started(sim)
    yield* sim.inject(Fault.pause(host, { at: "5 millis", for: "5 seconds" }))
    yield* sim.on(host, Effect.all([work(10), work(10), work(10)], { concurrency: 3 }))
    assert.deepStrictEqual(starts, [host, other, other])
  }))

it.simulation(
  "the shards of a killed runner move only when its leases have expired",
  options,
  (sim) =>
    Effect.gen(function*() {
      const { host, other } = yield* started(sim)
      yield* sim.advance("1 second")
      yield* sim.kill(host)
      const killedAt = sim.now()
      yield* sim.advance("800 millis")
      assert.include((yield* sim.knownMembers(other)).find(({ id }) => id === host), { status: "Dead" })
      assert.strictEqual(yield* sim.on(other, Effect.timeout(work(0), "4 seconds")), other)
      // a lease lasts 3 s, and its last renewal can be a second old
      assert.isAtLeast(sim.now() - killedAt, 2000)
    })
)

it.simulation("open calls to a frozen runner move with its shards", options, (sim) =>
  Effect.gen(function*() {
    const { host, other, starts } = yield* started(sim)
    yield* sim.on(other, work(0))
    yield* sim.inject(Fault.pause(host, { for: "6 seconds" }))
    yield* sim.on(other, Effect.timeout(work(0), "4 seconds"))
    yield* sim.advance("4 seconds")
    assert.deepStrictEqual(starts, [host, other])
  }))

it.simulation(
  "local and remote calls and streams move if their runner loses the store",
  options,
  (sim) =>
    Effect.gen(function*() {
      const { host, other } = yield* started(sim)
      const watch = Effect.flatMap(worker, (worker) => Stream.runCollect(Stream.take(worker.Watch(), 2)))
      const calls = Effect.timeout(Effect.all([work(4000), watch], { concurrency: 2 }), "15 seconds")
      yield* sim.inject(Fault.storeOutage({ group: [host] }))
      for (const result of yield* Effect.forEach([host, other], (node) => sim.on(node, calls), { concurrency: 2 })) {
        assert.deepStrictEqual(result, [other, [host, other]])
      }
    })
)

it.simulation("a runner that stops in order finishes its open calls", options, (sim) =>
  Effect.gen(function*() {
    const { host, other, starts } = yield* started(sim)
    const call = yield* Effect.forkChild(sim.on(other, work(6000)))
    yield* sim.advance("500 millis")
    yield* sim.stop(host)
    assert.strictEqual(yield* Fiber.join(call), host)
    assert.deepStrictEqual(starts, [host])
  }))

it.simulation("a call runs again after a reset of its connection", options, (sim) =>
  Effect.gen(function*() {
    const { host, other, starts } = yield* started(sim)
    yield* sim.inject(Fault.resetConnections([host], { at: "500 millis" }))
    assert.strictEqual(yield* sim.on(other, Effect.timeout(work(1000), "5 seconds")), host)
    assert.deepStrictEqual(starts, [host, host])
  }))

it("a call waits while its link is missing, and the caller logs the link", () => {
  const lines: Array<string> = []
  const parts = logTo(lines)
  Simulation.runSync({ ...options, nodes: 3, parts }, (sim) =>
    Effect.gen(function*() {
      const { host, other, starts } = yield* started(sim)
      yield* sim.inject(Fault.missingLink(other, host, { for: "15 seconds" }))
      const call = yield* Effect.forkChild(sim.on(other, Effect.timeout(work(0), "30 seconds")))
      yield* sim.advance("14 seconds")
      assert.isUndefined(call.pollUnsafe())
      assert.include(lines.join("\n"), `calls from ${other} do not reach the member ${host}`)
      assert.strictEqual(yield* Fiber.join(call), host)
      assert.deepStrictEqual(starts, [host])
    }))
})

const SlowWorkers = Worker.toLayer(Effect.gen(function*() {
  const { id } = yield* (yield* Membership.Membership).self
  yield* Effect.sleep("2 seconds")
  return { Work: () => Effect.succeed(id), Watch: () => Stream.make(id) }
}))

it.simulation("calls and streams move if their runner stops while their entity starts", {
  ...options,
  layer: Layer.provideMerge(ClusterTest.layer(SlowWorkers, { shardingConfig: { shardsPerGroup: 10 } }), Log.layer)
}, (sim) =>
  Effect.gen(function*() {
    const { host, other } = yield* started(sim)
    const watch = Effect.flatMap(worker, (worker) => Stream.runCollect(worker.Watch()))
    const calls = yield* Effect.forkChild(sim.on(other, Effect.all([work(0), watch], { concurrency: 2 })))
    yield* sim.advance("500 millis")
    yield* sim.stop(host)
    assert.deepStrictEqual(yield* Fiber.join(calls), [other, [other]])
  }))

it.simulation(
  "a runner that stops interrupts a call after entityTerminationTimeout",
  { ...options, layer: layerOf({ entityTerminationTimeout: "1 second" }) },
  (sim) =>
    Effect.gen(function*() {
      const { host, other, starts } = yield* started(sim)
      const call = yield* Effect.forkChild(sim.on(other, Effect.exit(work(6000))))
      yield* sim.advance("500 millis")
      yield* sim.stop(host)
      assert.isTrue(Exit.hasInterrupts(yield* Fiber.join(call)))
      assert.deepStrictEqual(starts, [host])
    })
)

it.simulation("a runner that stops finishes the calls of an entity whose shard is already moving", {
  ...options,
  gossip: { seeds: ["n0", "n1"] },
  layer: ({ name }) => name === "caller" ? layerOf({ assignedShardGroups: [] }) : options.layer
}, (sim) =>
  Effect.gen(function*() {
    const { host, other, starts } = yield* started(sim)
    yield* sim.stop(host)
    const call = yield* Effect.forkChild(Effect.andThen(sim.join("caller"), sim.on("caller", work(6000))))
    yield* sim.advance("2 seconds")
    assert.deepStrictEqual(starts, [other])
    yield* sim.start(host)
    yield* sim.advance("1 second")
    yield* sim.stop(other)
    assert.strictEqual(yield* Fiber.join(call), other)
  }))

it.simulation(
  "shards without an owner have a metric and one warning",
  { ...options, nodes: 1 },
  (sim) =>
    Effect.gen(function*() {
      const { warnings } = yield* started(sim)
      const gauge = () => sim.metrics().find(({ id }) => id === shardsWithoutOwner.id)?.state
      yield* sim.inject(Fault.storeOutage({ for: "30 seconds" }))
      yield* sim.advance("29 seconds")
      assert.deepStrictEqual(gauge(), { value: 10 })
      yield* sim.advance("4 seconds")
      assert.deepStrictEqual(gauge(), { value: 0 })
      assert.lengthOf(warnings.filter((line) => line.startsWith("10 of 10 shards have had no owner")), 1)
      assert.isBelow(warnings.length, 8, warnings.join("\n"))
    })
)

it.simulation("a runner with a wrong key takes no shard, and says why", {
  ...options,
  gossip: ({ name }) => ({
    keys: Redacted.make(`${name === "odd" ? "a" : "m"}J3x0c8Qy1vT5nK7bW2eR9uZ4aH6sD0fG8jL1pO3iYk=`)
  })
}, (sim) =>
  Effect.gen(function*() {
    const { host, other, warnings } = yield* started(sim)
    yield* sim.join("odd")
    yield* sim.advance("8 seconds")
    yield* sim.crash(host)
    assert.strictEqual(yield* sim.on(other, Effect.timeout(work(0), "4 seconds")), other)
    assert.isEmpty(yield* sim.peek("odd", Lease.Lease.use(({ held }) => held)))
    assert.lengthOf(warnings.filter((line) => line.startsWith("odd takes no shards")), 1)
  }))

for (const nodes of [2, 3]) {
  it.simulation(
    `one of ${nodes} runners gives up its shards while it reaches only the store`,
    cluster(nodes),
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(ClusterTest.isServed(sim), { atMost: "1 second" })
        yield* sim.partition(["n1"])
        yield* sim.advance("12 seconds")
        yield* sim.on("n0", visitAll)
        yield* sim.heal
        yield* sim.until(ClusterTest.isServed(sim), { atMost: "30 seconds", every: "500 millis" })
      })
  )
}

it.simulation(
  "a runner gives up its shards while only datagrams reach it",
  cluster(3),
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" })
      const firewall = yield* sim.inject(Fault.blockTcp(["n0"]))
      yield* sim.advance("25 seconds")
      yield* sim.on("n1", visitAll)
      yield* firewall.end
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "30 seconds", every: "500 millis" })
    })
)

it.simulation(
  "a runner uses the machine id of its lease, even if its first choice is taken",
  options,
  (sim) =>
    Effect.gen(function*() {
      yield* started(sim)
      const taken = Array.from({ length: 900 }, (_, id) => `machine-id:${id}`)
      yield* sim.on("n0", Lease.Lease.use((lease) => lease.acquire(taken)))
      yield* sim.join("n2")
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "5 seconds" })
      const snowflake = yield* sim.peek("n2", Sharding.Sharding.use(({ getSnowflake }) => getSnowflake))
      assert.isTrue((yield* sim.peek("n2", Lease.Lease)).holds(`machine-id:${Snowflake.machineId(snowflake)}`))
    })
)

for (const [name, parts] of Object.entries({ Swim: Swim.layer(), ClusterBus: ClusterBus.layer() })) {
  it.simulation(`all shards are served while a runner reaches neither the store nor two others, with ${name}`, {
    ...cluster(5),
    parts
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" })
      yield* sim.partition(["n4"], ["n0", "n1"])
      yield* sim.inject(Fault.storeOutage({ group: ["n4"] }))
      yield* sim.advance("5 seconds")
      yield* sim.on("n2", visitAll)
    }))
}

it.simulation("a job and an entity share the leases of a node", {
  nodes: 3,
  layer: Layer.merge(
    Layer.provideMerge(Workers, GossipCluster.layer({ storage: "leases" })),
    Lease.layer()
  ).pipe(Layer.provide(LeaseTest.layerStore))
}, (sim) => sim.on("n0", Effect.timeout(Lease.withLease("report", work(0)), "10 seconds")))
