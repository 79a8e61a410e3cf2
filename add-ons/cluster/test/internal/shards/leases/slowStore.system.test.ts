/** Entities on leases from a store whose calls take almost half of the lease duration. */
import { Lease } from "@effect-gossip/lease"
import { LeaseStore } from "@effect-gossip/lease/LeaseStore"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { ShardId } from "effect/cluster"
import * as ClusterTest from "../../../../src/ClusterTest.ts"
import * as ShardLeases from "../../../../src/internal/shards/leases/shardLeases.ts"
import { cluster, underCalls, visitAll } from "../../../support/rooms.ts"

/** Each call takes `latency()` milliseconds, and takes effect after half of this time. */
const slowStore = (latency: () => number) => {
  const slow = <A, E>(call: Effect.Effect<A, E>) =>
    Effect.suspend(() => {
      const way = latency() / 2
      return Effect.tap(Effect.delay(call, way), Effect.sleep(way))
    })
  return Layer.effect(
    LeaseStore,
    LeaseStore.useSync((store) => ({
      list: slow(store.list),
      read: (key) => slow(store.read(key)),
      compareAndSet: (...write) => slow(store.compareAndSet(...write)),
      delete: (key, expected) => slow(store.delete(key, expected))
    }))
  ).pipe(Layer.provide(LeaseTest.layerStore))
}

const slowCluster = (nodes: number, latency: () => number) => {
  const options = cluster(nodes)
  return { ...options, layer: Layer.provide(options.layer, slowStore(latency)) }
}

const describeGrant = ({ name, token }: Lease.HeldLease) => `${name} ${token}`

let latency = 0

it.simulation(
  "no entity restarts while each call of the store takes 1.4 s",
  slowCluster(2, () => latency),
  (sim) =>
    Effect.gen(function*() {
      const slowTime = Effect.andThen(Effect.sync(() => latency = 1400), sim.advance("12 seconds"))
      const { failures, longest, starts } = yield* underCalls(sim, slowTime)
      assert.deepStrictEqual({ failures, starts }, { failures: [], starts: 0 })
      assert.isBelow(longest, 200)
    }).pipe(Effect.ensuring(Effect.sync(() => latency = 0)))
)

it.simulation(
  "a runner releases a late grant when it asks for other shards",
  slowCluster(1, () => 400),
  (sim) =>
    sim.on(
      "n0",
      Effect.gen(function*() {
        const lease = yield* Lease.Lease
        const shards = yield* ShardLeases.make(300)
        yield* Effect.sleep("10 seconds")
        yield* Effect.timeoutOption(shards.acquire([ShardId.make("other", 1)]), 300)
        while (!lease.holds("other:1")) yield* Effect.sleep(70)
        yield* Effect.timeoutOption(shards.acquire([ShardId.make("other", 2)]), 300)
        assert.isFalse(lease.holds("other:1"))
      })
    )
)

for (const millis of [1100, 1400]) {
  it.simulation(
    `runners start, crash and stop while each call of the store takes ${millis} ms`,
    slowCluster(3, () => millis),
    (sim) =>
      Effect.gen(function*() {
        const servedWithin = (atMost: number) =>
          sim.until(ClusterTest.isServed(sim), { atMost, every: 500 }).pipe(
            Effect.andThen(Effect.suspend(() => sim.on(sim.running()[0]!, visitAll)))
          )
        yield* servedWithin(45_000)
        yield* sim.crash("n0")
        yield* servedWithin(20_000)
        const held = sim.peek("n2", Lease.Lease.use(({ held }) => Effect.map(held, (all) => all.map(describeGrant))))
        const before = yield* held
        yield* sim.crash("n1")
        yield* servedWithin(20_000)
        assert.includeMembers(yield* held, before, "the last runner keeps its leases")
        yield* sim.join("m0")
        yield* servedWithin(20_000)
        yield* sim.stop("n2")
        yield* servedWithin(20_000)
      })
  )
}
