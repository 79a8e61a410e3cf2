/** A runner of `pnpm add-ons bench durable`. All options have their defaults. */
import { EntityStore, GossipCluster } from "@effect-gossip/cluster"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { Effect, Layer, ManagedRuntime, References, Scope } from "effect"
import * as Databases from "./databases.ts"
import * as Entities from "./entities.ts"
import { orders } from "./orders.ts"
import * as Polls from "./polls.ts"
import type { Order } from "./runner.ts"

const App = Entities.layer.pipe(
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
