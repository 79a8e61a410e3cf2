/** A node with a map and a durable entity, which counts the starts of this program. */
import { DurableEntity, GossipCluster } from "@effect-gossip/cluster"
import { Gossip, ReplicatedMap } from "@effect-gossip/core"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

const Visits = Entity.make("Visits", [Rpc.make("Add", { success: Schema.Int })])
const Entities = DurableEntity.make(Visits, { state: Schema.Int, initial: 0 })
  .toLayer((state) => ({ Add: () => state.update((count) => count + 1) }))
  .pipe(Layer.provideMerge(GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 4 } })))

const Main = Layer.merge(Entities, Flags.layer).pipe(Gossip.provideNode(LeaseNode.layer({ cluster: "shop" })))

Effect.gen(function*() {
  yield* Flags.use((flags) => flags.set("sale", true))
  const visits = yield* (yield* Visits.client)("a").Add()
  yield* Console.log(`visits: ${visits}\nsynced`)
  return yield* Effect.never
}).pipe(Effect.provide(Main), NodeRuntime.runMain)
