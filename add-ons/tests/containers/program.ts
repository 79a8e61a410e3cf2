/** Runs a node with the feature that its argument names, and prints a number that shows whether the state has lasted. */
import { DurableEntity, GossipCluster } from "@effect-gossip/cluster"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { Effect, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"

const Node = LeaseNode.layer({ cluster: "shop", host: "127.0.0.1", leaveTimeout: 0 })
const Visits = Entity.make("Visits", [Rpc.make("Add", { success: Schema.Int })])
const Entities = DurableEntity.make(Visits, { state: Schema.Int, initial: 0 })
  .toLayer((state) => ({ Add: () => state.update((count) => count + 1) }))
  .pipe(Layer.provideMerge(GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 4 } })))

const features: Record<string, Effect.Effect<number, { readonly message: string }>> = {
  none: Effect.provide(Effect.succeed(0), Node),
  lease: Effect.provide(
    Lease.withLease("job", ({ token }) => Effect.succeed(token)),
    Layer.provide(Lease.layer(), Node)
  ),
  entity: Effect.provide(Effect.flatMap(Visits.client, (client) => client("a").Add()), Layer.provide(Entities, Node))
}

const result = Effect.match(features[process.argv[2]!]!, {
  onFailure: ({ message }) => `refused: ${message}`,
  onSuccess: (value) => `result: ${value}`
})
console.log(await Effect.runPromise(result))
