/**
 * One runner of `pnpm bench cluster`: a process that hosts entities, and has an HTTP endpoint for calling any entity.
 */
import { GossipCluster } from "@effect-gossip/cluster"
import { ClusterBus, Gossip } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeClusterSocket from "@effect/platform-node/NodeClusterSocket"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as PgClient from "@effect/sql-pg/PgClient"
import { Config, Effect, Layer, Option, Redacted, Schema } from "effect"
import { Entity, RunnerAddress, type Sharding } from "effect/cluster"
import { HttpRouter, HttpServerResponse } from "effect/http"
import { Rpc } from "effect/rpc"
import { createServer } from "node:http"

/** The Effect Cluster configurations that the benchmark compares. */
export type Setup = "defaults" | "tuned" | "sql" | "none"

const env = Effect.runSync(Config.all({
  setup: Config.Literals(["defaults", "tuned", "sql", "none"], "SETUP"),
  name: Config.String("NAME"),
  port: Config.Int("GOSSIP_PORT"),
  seeds: Config.String("GOSSIP_SEEDS"),
  voters: Config.String("VOTERS").pipe(Config.withDefault("")),
  database: Config.String("DATABASE_URL").pipe(Config.withDefault(""))
}))

const Account = Entity.make("Account", [
  Rpc.make("Where", { success: Schema.String }),
  /** Returns an id that changes whenever the entity starts again. */
  Rpc.make("Instance", { success: Schema.String }),
  /** Takes 300 ms, so that a runner can crash during a call. */
  Rpc.make("Work", { success: Schema.String })
])

const Accounts = Account.toLayer(
  Effect.sync(() => {
    const instance = crypto.randomUUID()
    return {
      Where: () => Effect.succeed(env.name),
      Instance: () => Effect.succeed(instance),
      Work: () => Effect.as(Effect.sleep("300 millis"), env.name)
    }
  }),
  { maxIdleTime: "1 day" }
)

const database = PgClient.layer({
  url: Redacted.make(env.database),
  applicationName: GossipCluster.applicationName(env.name),
  maxConnections: 5
})

const node = Gossip.layer({ name: env.name, seeds: env.seeds.split(",") }).pipe(
  Layer.provide(ClusterBus.layer({ nodeTimeout: "1 second" })),
  Layer.provide(UdpTransport.layer({ host: "127.0.0.1", port: env.port }))
)

const socketRunner = (shardingConfig: object) =>
  NodeClusterSocket.layer({
    storage: "sql",
    shardingConfig: { runnerAddress: Option.some(RunnerAddress.make("127.0.0.1", env.port)), ...shardingConfig }
  }).pipe(Layer.provide(database))

const runners: Record<Setup, () => Layer.Layer<Sharding.Sharding>> = {
  defaults: () => Layer.orDie(socketRunner({})),
  // of all options, these two shorten the failover most
  tuned: () =>
    Layer.orDie(socketRunner({ shardLockExpiration: "2 seconds", refreshAssignmentsInterval: "250 millis" })),
  sql: () => GossipCluster.layer({ storage: "sql" }).pipe(Layer.provide([node, database]), Layer.orDie),
  none: () =>
    GossipCluster.layer({ storage: "none", voters: env.voters.split(",") }).pipe(Layer.provide(node), Layer.orDie)
}

const call = (tag: "Where" | "Instance" | "Work") =>
  Effect.gen(function*() {
    const { id = "" } = yield* HttpRouter.params
    const account = yield* Account.client
    return HttpServerResponse.text(yield* account(id)[tag]())
  })

const Server = HttpRouter.serve(
  Layer.mergeAll(
    HttpRouter.add("GET", "/instance/:id", call("Instance")),
    HttpRouter.add("GET", "/where/:id", call("Where")),
    HttpRouter.add("GET", "/work/:id", call("Work"))
  ),
  { disableLogger: true }
).pipe(
  Layer.provide(NodeHttpServer.layer(createServer, { host: "127.0.0.1", port: 0 })),
  Layer.provideMerge(Accounts),
  Layer.provide(runners[env.setup]())
)

NodeRuntime.runMain(Layer.launch(Server))
