/**
 * A shop with two nodes, `web` and `worker`. Both serve `api.ts` over HTTP, and have the data of `shared.ts`. Only the
 * second one runs `worker.ts`.
 *
 * The leases have their own database. All else is in that of the shop, and uses the same `SqlClient` as the requests, so
 * that it could join their transactions.
 */
import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip, ReplicaStore } from "@effect-gossip/core"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { GossipReactivity } from "@effect-gossip/services"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { PgClient } from "@effect/sql-pg"
import { Effect, Layer, Redacted } from "effect"
import { HttpRouter } from "effect/http"
import { KeyValueStore } from "effect/persistence"
import { RpcSerialization, RpcServer } from "effect/rpc"
import { SqlClient } from "effect/sql"
import { createServer } from "node:http"
import { Api, ApiLive } from "./api.ts"
import { LoginLive } from "./login.ts"
import { Shared } from "./shared.ts"
import { AcceptSignatures, Entities, layerServers } from "./worker.ts"

export type NodeName = "web" | "worker"

export const createTables = Effect.gen(function*() {
  const sql = yield* SqlClient.SqlClient
  yield* sql`CREATE TABLE requests (customer text)`
  yield* sql`CREATE TABLE orders (customer text)`
  yield* sql`CREATE TABLE prices AS SELECT 'tea' AS product, 10 AS price`
})

const Http = HttpRouter.serve(RpcServer.layerHttp({ group: Api, path: "/rpc", protocol: "http" }), {
  disableLogger: true
}).pipe(
  Layer.provide([ApiLive, LoginLive]),
  Layer.provide(RpcSerialization.layerNdjson),
  Layer.provideMerge(NodeHttpServer.layer(createServer, { host: "127.0.0.1", port: 0 }))
)

export const layerApplication = (name: NodeName, urls: { readonly shop: string; readonly leases: string }) => {
  const Shop = PgClient.layer({ url: Redacted.make(urls.shop) }).pipe(Layer.provide(GossipReactivity.layerTracking))
  const Store = ReplicaStore.layerKeyValueStore().pipe(
    Layer.provide(KeyValueStore.layerSql({ table: `maps_of_${name}` })),
    Layer.provide(Shop)
  )
  const Node = LeaseNode.layer({
    name,
    cluster: "shop",
    discovery: "sql",
    host: "127.0.0.1",
    socket: false,
    // A busy machine must not move the entities.
    leaseDuration: "30 seconds"
  }).pipe(
    Layer.provide([Store, PgClient.layer({ url: Redacted.make(urls.leases) })])
  )
  const Worker = Layer.provide(Layer.merge(layerServers(Shop), Layer.provide(Entities, Shop)), AcceptSignatures)

  return Http.pipe(
    Layer.provide(Shared),
    Layer.provide([Shop, GossipReactivity.layer]),
    Layer.provide(name === "worker" ? Worker : Layer.empty),
    Layer.provide([GossipCluster.layer({ storage: "leases", clientOnly: name === "web" }), Lease.layer()]),
    Gossip.provideNode(Node),
    Layer.fresh
  )
}
