/** One runner of `pnpm add-ons bench deploys`. Its argument is the JSON of its settings. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Layer, Schedule, Schema, Stream } from "effect"
import { ShardId, Sharding, ShardingConfig } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { SqlClient } from "effect/sql"
import { Account, blockTime, layer, Settings } from "./setups.ts"

const settings = Schema.decodeUnknownSync(Schema.fromJsonString(Settings))(process.argv[2])

process.on("SIGUSR2", () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockTime(settings.setup)))

// calls take some time, so that each event hits open calls
const work = Effect.sleep("20 millis")

const Accounts = Account.toLayer(
  Effect.sync(() => {
    const answer = { runner: settings.name, instance: crypto.randomUUID() }
    return {
      Read: () => Effect.as(work, answer),
      Watch: () => Rpc.fork(Stream.map(Stream.tick("1 second"), () => answer)),
      Pay: () => work
    }
  }),
  { maxIdleTime: "1 day" }
)

/** Keeps a transaction of the application open at all times, in the pool that the cluster uses. */
const runTransactions = SqlClient.SqlClient.use((sql) => sql.withTransaction(Effect.delay(sql`SELECT 1`, "1 second")))
  .pipe(
    Effect.catchCause(() => Effect.andThen(Console.log("transaction aborted"), Effect.sleep("1 second"))),
    Effect.forever
  )

const reportShards = Effect.gen(function*() {
  const { hasShardId } = yield* Sharding.Sharding
  const shards = Array.from(
    { length: ShardingConfig.defaults.shardsPerGroup },
    (_, index) => ShardId.make("default", index + 1)
  )
  yield* Effect.repeat(Effect.void, { until: () => shards.some(hasShardId), schedule: Schedule.spaced("100 millis") })
  yield* Console.log("has shards")
})

const main = Effect.all([runTransactions, reportShards], { concurrency: 2 }).pipe(
  Effect.provide(Layer.provideMerge(Accounts, layer(settings, "runner")))
)

NodeRuntime.runMain(Effect.andThen(Console.log("process started"), main))
