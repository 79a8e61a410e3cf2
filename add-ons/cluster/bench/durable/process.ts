/** A runner of `pnpm add-ons bench durable`. All options have their defaults. */
import { EntityStore, GossipCluster } from "@effect-gossip/cluster"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { Array, Effect, Layer, ManagedRuntime, References, Scope } from "effect"
import { ShardId, Sharding, ShardingConfig } from "effect/cluster"
import * as backlog from "./backlog.ts"
import * as Databases from "./databases.ts"
import * as Entities from "./entities.ts"
import * as followers from "./followers.ts"
import * as manyIds from "./manyIds.ts"
import * as Polls from "./polls.ts"
import type { Order } from "./runner.ts"
import * as stored from "./stored.ts"
import * as timers from "./timers.ts"
import * as updates from "./updates.ts"

const shards = Array.makeBy(ShardingConfig.defaults.shardsPerGroup, (index) => ShardId.make("default", index + 1))

const countShards = () => Sharding.Sharding.useSync(({ hasShardId }) => shards.filter(hasShardId).length)

/** The work that this process does for its parent. Arguments and results are JSON. */
const orders = {
  countShards,
  ...updates.orders,
  ...stored.orders,
  ...timers.orders,
  ...backlog.orders,
  ...followers.makeOrders(),
  ...manyIds.makeOrders()
}

export type Orders = typeof orders

const App = Layer.merge(Entities.layer, backlog.layer).pipe(
  Layer.provide(backlog.layerCountingStore),
  Layer.provideMerge(Layer.provide(Polls.layer, EntityStore.layerSql)),
  Layer.provideMerge(GossipCluster.layer({ storage: "leases" })),
  Layer.provide(LeaseNode.layer({ socket: false })),
  Layer.provideMerge(Databases.layer(process.env["DATABASE"]!)),
  Layer.provideMerge(Layer.succeed(References.MinimumLogLevel, "Warn"))
)
const runtime = ManagedRuntime.make(App)

const obey = ({ argument, name }: Order): Effect.Effect<unknown, Error, Layer.Success<typeof App> | Scope.Scope> =>
  name === undefined ? Effect.void : orders[name](argument as never)

// a failed order ends the process, and with it the benchmark
process.on("message", async (order: Order) => {
  process.send!({ result: await runtime.runPromise(Scope.provide(obey(order), runtime.scope)) })
})
process.on("disconnect", () => process.exit())
