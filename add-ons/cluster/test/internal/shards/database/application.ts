/** An application with `storage: "sql"`. As a program, this file runs a runner whose work never ends. */
import { Gossip, Swim } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as PgClient from "@effect/sql-pg/PgClient"
import { Console, Cron, Effect, Layer, Redacted, Schema } from "effect"
import { ClusterCron, ClusterSchema, ClusterWorkflowEngine, Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { SqlClient } from "effect/sql"
import { Activity, Workflow } from "effect/workflow"
import * as GossipCluster from "../../../../src/GossipCluster.ts"

export const Job = Entity.make("Job", [Rpc.make("Call"), Rpc.make("Run").annotate(ClusterSchema.Persisted, true)])

export const Order = Workflow.make("Order", { payload: { id: Schema.String }, idempotencyKey: ({ id }) => id })

export type Kind = "call" | "message" | "workflow" | "cron"

export const shardsPerGroup = 30

interface Options {
  readonly name: string
  readonly url: string
  readonly seeds: ReadonlyArray<string>
  readonly shards?: number
  readonly work: (kind: Kind) => Effect.Effect<void>
}

export const layer = ({ name, seeds, shards = shardsPerGroup, url, work }: Options) =>
  Layer.mergeAll(
    Job.toLayer({ Call: () => work("call"), Run: () => work("message") }),
    Order.toLayer(() => Activity.make({ name: "ship", execute: work("workflow") })),
    ClusterCron.make({ name: "tick", cron: Cron.parseUnsafe("* * * * * *"), execute: work("cron") })
  ).pipe(
    Layer.provideMerge(ClusterWorkflowEngine.layer),
    Layer.provideMerge(GossipCluster.layer({
      storage: "sql",
      shardingConfig: { shardsPerGroup: shards, entityTerminationTimeout: 100, entityMessagePollInterval: "1 second" }
    })),
    Layer.provideMerge(Gossip.layer({ name, seeds })),
    Layer.provide([Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: 0 })]),
    Layer.provideMerge(PgClient.layer({ url: Redacted.make(url) })),
    Layer.fresh
  )

/** Keeps a transaction open until the process gets `SIGCONT`. */
const longTransaction = Effect.gen(function*() {
  const sql = yield* SqlClient.SqlClient
  const resumed = new Promise((resolve) => process.once("SIGCONT", resolve))
  yield* Effect.all([Console.log("transaction open"), Effect.promise(() => resumed), sql`SELECT 1`]).pipe(
    sql.withTransaction,
    Effect.exit,
    Effect.flatMap(({ _tag }) => Console.log(`transaction ended: ${_tag}`))
  )
})

if (import.meta.main) {
  const [url = "", ...seeds] = process.argv.slice(2)
  const work = (kind: Kind) => Effect.andThen(Console.log(`started ${kind}`), Effect.never)
  longTransaction.pipe(
    Effect.andThen(Effect.never),
    Effect.provide(layer({ name: "victim", url, seeds, work })),
    NodeRuntime.runMain
  )
}
