/** The configurations of Effect Cluster that `pnpm add-ons bench deploys` compares. All options have their defaults. */
import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip, Swim } from "@effect-gossip/core"
import { SqlLeaseStore } from "@effect-gossip/lease"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeClusterSocket from "@effect/platform-node/NodeClusterSocket"
import * as PgClient from "@effect/sql-pg/PgClient"
import { Layer, Option, Redacted, Schema } from "effect"
import { ClusterSchema, Entity, RunnerAddress, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import type { SqlClient } from "effect/sql"

/** `leases` has a lease store in PostgreSQL, and `plain` has no gossip. */
export const setups = ["sql", "leases", "plain"] as const
export type Setup = typeof setups[number]

export const persistsMessages = (setup: Setup) => setup === "sql" || setup === "plain"

/** Plain Effect Cluster gets no streams, which favours it: each move of a shard with a stream would take 15 s. */
export const hasStreams = (setup: Setup) => setup !== "plain"

/** How long a runner blocks its event loop when it gets `SIGUSR2`, in milliseconds. */
export const blockTime = (setup: Setup) => persistsMessages(setup) ? 2000 : 1500

/** The settings of one process. */
export const Settings = Schema.Struct({
  setup: Schema.Literals(setups),
  name: Schema.String,
  port: Schema.Int,
  seedPorts: Schema.Array(Schema.Int),
  key: Schema.String,
  database: Schema.String
})
export type Settings = typeof Settings.Type

/** `instance` changes whenever the entity starts again. */
export const Answer = Schema.Struct({ runner: Schema.String, instance: Schema.String })

export const Account = Entity.make("Account", [
  Rpc.make("Read", { success: Answer }),
  Rpc.make("Watch", { success: Answer, stream: true }),
  Rpc.make("Pay").annotate(ClusterSchema.Persisted, true)
])

const host = "127.0.0.1"

const sharding = (
  { key, name, port, seedPorts, setup }: Settings,
  clientOnly: boolean
): Layer.Layer<Sharding.Sharding, never, SqlClient.SqlClient> => {
  const node = Gossip.layer({ name, keys: Redacted.make(key), seeds: seedPorts.map((port) => `${host}:${port}`) }).pipe(
    Layer.provide([Swim.layer(), UdpTransport.layer({ host, port })])
  )
  switch (setup) {
    case "sql":
      return GossipCluster.layer({ storage: "sql", clientOnly }).pipe(Layer.provide(node), Layer.orDie)
    case "leases":
      return GossipCluster.layer({ storage: "leases", clientOnly }).pipe(
        Layer.provide([node, SqlLeaseStore.layer]),
        Layer.orDie
      )
    case "plain": {
      const runnerAddress = clientOnly ? Option.none() : Option.some(RunnerAddress.make(host, port))
      return Layer.orDie(NodeClusterSocket.layer({ clientOnly, shardingConfig: { runnerAddress } }))
    }
  }
}

export const layer = (settings: Settings, role: "runner" | "client") =>
  sharding(settings, role === "client").pipe(
    Layer.provideMerge(PgClient.layer({ url: Redacted.make(settings.database) }))
  )
