import { it } from "@effect-gossip/testkit/Vitest"
import { Effect } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../../src/ClusterTest.ts"

const Oven = Entity.make("Oven", [Rpc.make("Bake")])
const Ovens = Oven.toLayer({ Bake: () => Effect.sleep("2 seconds") })

it.simulation("a shard that returns to its runner before its entities have stopped is served right after their stop", {
  nodes: 1,
  layer: ClusterTest.layer(Ovens, { shardingConfig: { shardsPerGroup: 4 } })
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.until(ClusterTest.isServed(sim), { atMost: "1 second" })
    const oven = yield* sim.on("n0", Oven.client)
    for (let id = 0; id < 20; id++) yield* sim.on("n0", Effect.forkScoped(oven(`oven-${id}`).Bake()))
    yield* sim.join("n1")
    yield* sim.advance("1 second")
    yield* sim.stop("n1")
    yield* sim.until(ClusterTest.isServed(sim), { atMost: "2 seconds" })
  }))
