import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import * as TestClock from "effect/testing/TestClock"

const layer = (duration = 3000) => Lease.layer({ duration })

describe("Lease.layer", () => {
  const onNode = <A, E>(effect: Effect.Effect<A, E, Simulation.Services | Lease.Lease>) =>
    Simulation.runSync(
      { nodes: 3, layer: Layer.provideMerge(layer(), LeaseTest.layerStore) },
      (sim) => sim.on("n0", effect)
    )

  it("names LeaseTest if a simulated node has no store", () => {
    const error = Simulation.runSync({ nodes: 1 }, (sim) => sim.on("n0", Effect.flip(Layer.build(layer()))))
    assert.include(error.message, "LeaseTest")
  })

  it("shares its service with an equal layer, and outlives it", () =>
    onNode(Effect.gen(function*() {
      assert.strictEqual(yield* Effect.provide(Lease.Lease, layer()), yield* Lease.Lease)
      yield* Lease.withLease("job", Effect.sleep("5 seconds"))
    })))

  it("takes its missing options from the service of the node", () =>
    Simulation.runSync({ nodes: 1, layer: Layer.provideMerge(layer(5000), LeaseTest.layerStore) }, (sim) =>
      sim.on(
        "n0",
        Effect.gen(function*() {
          assert.strictEqual(yield* Effect.provide(Lease.Lease, Lease.layer()), yield* Lease.Lease)
        })
      )))

  it("gets a working service while the last one closes", () =>
    Simulation.runSync({ nodes: 1, layer: LeaseTest.layerStore }, (sim) =>
      sim.on(
        "n0",
        Effect.gen(function*() {
          const job = Lease.withLease("job", Effect.sleep("1 second"))
          const isDone = Latch.makeUnsafe()
          yield* Effect.forkChild(Effect.provide(Effect.andThen(job, isDone.open), Lease.layer()))
          yield* isDone.await
          yield* Effect.sleep(1)
          yield* Effect.provide(job, Lease.layer())
        })
      )))

  it("fails beside a layer with other options or another store", () => {
    for (const other of [layer(5000), Layer.provide(Lease.layer(), LeaseStore.layerMemory)]) {
      assert.include(String(onNode(Effect.flip(Effect.provide(Effect.void, other)))), "provide one Lease layer")
    }
  })

  it.effect("starts, works and closes under TestClock", () =>
    Effect.gen(function*() {
      const nodes = yield* Effect.forEach(["n0", "n1", "n2"], (name, index) =>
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
