/** The gossip node of a chat process, with entities and their store. `README.md` lists its environment variables. */
import { EntityStore, GossipCluster } from "@effect-gossip/cluster"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { PgClient } from "@effect/sql-pg"
import { Config, Effect, Layer, Option, type Redacted } from "effect"

/** The node, with support for entities. With local discovery, entities are stored in a SQLite file by default. */
const Cluster = GossipCluster.layer({ storage: "leases" }).pipe(
  Layer.provideMerge(LeaseNode.layer({ cluster: "chat" }))
)

const withPostgres = (url: Redacted.Redacted) =>
  EntityStore.layerSql.pipe(Layer.provideMerge(Cluster), Layer.provide(PgClient.layer({ url })))

export const Node = Layer.unwrap(Effect.map(
  Config.option(Config.Redacted("DATABASE_URL")),
  (url) => Option.isSome(url) ? withPostgres(url.value) : Cluster
))
