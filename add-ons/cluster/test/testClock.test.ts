import { GossipCluster } from "@effect-gossip/cluster"
import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import { TestNodes } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"

const Counter = Entity.make("Counter", [Rpc.make("Next", { success: Schema.Int })])

const CounterLive = Counter.toLayer(Effect.sync(() => {
  let count = 0
  return { Next: () => Effect.sync(() => ++count) }
}))

it.effect("two nodes start under TestClock if their layers call an entity", () =>
  Effect.gen(function*() {
    const numbers: Array<number> = []
    const call = Effect.gen(function*() {
      numbers.push(yield* (yield* Counter.client)("visits").Next())
    })
    const node = (host: number) =>
      Layer.effectDiscard(call).pipe(
        Layer.provide(CounterLive),
        Layer.provide(GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 6 } })),
        Layer.provide(Lease.layer()),
        Layer.provide(Gossip.layer({ name: `n${host}`, seeds: ["10.0.0.1:7946", "10.0.0.2:7946"] })),
        Layer.provide([
          Swim.layer(),
          MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${host}:7946`) })
        ])
      )
    yield* TestNodes.start([node(1), node(2)])
    assert.lengthOf(numbers, 2)
  }).pipe(Effect.provide([MemoryTransport.layerNetwork, LeaseStore.layerMemory])))
