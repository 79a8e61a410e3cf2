/** A process with one idle node that hosts entities. */
import * as Cluster from "@effect-gossip/cluster"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Array, Effect, Layer, References, Schema } from "effect"
import * as Entity from "effect/cluster/Entity"
import * as Rpc from "effect/rpc/Rpc"
import { idleAfter } from "../../../../lab/src/bench/costs/idleAfter.ts"

/** Hosts an entity, and calls it on each runner. */
const runEntities = Effect.gen(function*() {
  const Echo = Entity.make("Echo", [Rpc.make("Ping")])
  const handlers = { Ping: () => Effect.void }
  const runner = yield* Layer.build(Cluster.GossipCluster.layer({ storage: "leases" }))
  if (process.env["SETUP"] === "durable") {
    const Durable = Cluster.DurableEntity.make(Echo, { state: Schema.Int, initial: 0 })
    yield* Effect.provideContext(Layer.build(Durable.toLayer(() => Durable.of(handlers))), runner)
  } else {
    yield* Effect.provideContext(Layer.build(Echo.toLayer(handlers)), runner)
  }
  const echoOf = yield* Effect.provideContext(Echo.client, runner)
  yield* Effect.forEach(Array.range(1, 20), (id) => echoOf(String(id)).Ping(), { concurrency: "unbounded" })
})

idleAfter(runEntities).pipe(
  Effect.provide(LeaseNode.layer({ cluster: "idle" })),
  Effect.provideService(References.MinimumLogLevel, "Error"),
  NodeRuntime.runMain
)
