import { Address, Gossip, Lease, LeaseStore, MemoryTransport, Swim } from "@effect-gossip/core"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as ConfigProvider from "effect/ConfigProvider"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as TestClock from "effect/testing/TestClock"

type Leases = Layer.Layer<Lease.Lease, Error, Layer.Services<ReturnType<typeof Lease.layerStore>>>

const voters = ["n0", "n1", "n2"]

describe.each<[string, (duration?: number) => Leases, Leases]>([
  ["voters", (duration = 3000) => Lease.layer({ voters, duration }), Lease.layerConfig()],
  ["a store", (duration = 3000) => Lease.layerStore({ duration }), Lease.layerStoreConfig()]
])("the lease layer for %s", (_, layer, layerConfig) => {
  const onNode = <A, E>(effect: Effect.Effect<A, E, Simulation.Services | Lease.Lease>) =>
    Simulation.runUnsafe({ nodes: 3, layer: layer() }, (sim) => sim.on("n0", effect))

  it("shares its service with an equal layer, and outlives it", () =>
    onNode(Effect.gen(function*() {
      assert.strictEqual(yield* Effect.provide(Lease.Lease, layer()), yield* Lease.Lease)
      yield* Lease.withLease("job", Effect.sleep("5 seconds"))
    })))

  it("reads its options from Config", () =>
    onNode(Effect.gen(function*() {
      const read = (duration: string) =>
        Effect.provide(
          Lease.Lease,
          Layer.provide(layerConfig, ConfigProvider.layer(ConfigProvider.fromUnknown({ voters: "n0,n1,n2", duration })))
        )
      assert.strictEqual(yield* read("3 seconds"), yield* Lease.Lease)
      assert.include((yield* Effect.flip(read("5 seconds"))).message, "provide one Lease layer")
      assert.propertyVal(yield* Effect.flip(read("soon")), "_tag", "ConfigError")
    })))

  it("fails beside a layer with other options or another store", () => {
    for (const other of [layer(5000), Layer.provide(Lease.layerStore(), LeaseStore.layerMemory)]) {
      assert.include(String(onNode(Effect.flip(Effect.provide(Effect.void, other)))), "provide one Lease layer")
    }
  })

  it.effect("starts, works and closes under TestClock", () =>
    Effect.gen(function*() {
      const nodes = yield* Effect.forEach(voters, (name, index) =>
        layer().pipe(
          Layer.provide(Gossip.layer({ name, seeds: ["127.0.0.1:7946"] })),
          Layer.provide(Swim.layer()),
          Layer.provide(MemoryTransport.layer({ address: Address.fromStringUnsafe(`127.0.0.${index + 1}:7946`) })),
          Layer.build,
          Effect.map(Context.get(Lease.Lease))
        ))
      let runs = 0
      for (const { cron } of nodes) yield* Effect.forkScoped(cron("count", "*/10 * * * * *", Effect.sync(() => runs++)))
      const job = yield* Effect.forkScoped(nodes[0]!.withLease("job", Effect.as(Effect.sleep("20 seconds"), "done")))
      yield* TestClock.adjust("35 seconds")
      assert.deepStrictEqual([job.pollUnsafe(), runs], [Exit.succeed("done"), 3])
    }).pipe(Effect.scoped, Effect.provide([MemoryTransport.layerNetwork, LeaseStore.layerMemory])))
})
