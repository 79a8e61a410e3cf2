/** The gossip node of a chat process, with entities. `README.md` lists its environment variables. */
import { GossipCluster } from "@effect-gossip/cluster"
import { NodeGossip } from "@effect-gossip/node"
import { PgClient } from "@effect/sql-pg"
import { Config, Effect, Layer, Option } from "effect"

/** Only `GOSSIP_DISCOVERY=sql` needs a database. */
const Database = Layer.unwrap(Effect.map(
  Config.option(Config.Redacted("DATABASE_URL")),
  (url) => Option.isSome(url) ? PgClient.layer({ url: url.value }) : Layer.empty
))

export const Node = GossipCluster.layer({ storage: "none" }).pipe(
  Layer.provideMerge(NodeGossip.layer({ cluster: "chat" })),
  Layer.provide(Database)
)
