import * as PgClient from "@effect/sql-pg/PgClient"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Redacted } from "effect"
import { RunnerAddress, ShardId, ShardingConfig, SqlRunnerStorage } from "effect/cluster"
import { SqlClient } from "effect/sql"
import { logTo } from "../../../../../../packages/core/test/support/logs.ts"
import * as Postgres from "../../../../../tests/servers/postgres.ts"
import * as PostgresUnlocks from "../../../../src/internal/shards/database/postgresUnlocks.ts"
import { layer } from "./application.ts"
import { until } from "./probes.ts"

const groups = ["other", "default"]
const shardsWith = (id: number) => groups.map((group, index) => ShardId.make(group, id + index))

const program = Effect.gen(function*() {
  const sql = (yield* SqlClient.SqlClient).withoutTransforms()
  const session = yield* sql.reserve
  const inSession = Object.assign(sql, { reserve: Effect.succeed(session) })
  const storage = yield* Effect.provideService(SqlRunnerStorage.make({}), SqlClient.SqlClient, inSession)
  const address = RunnerAddress.make("a", 1)
  const shards = yield* storage.acquire(address, [...shardsWith(1), ...shardsWith(2)])
  let statements = 0
  const unlock = yield* PostgresUnlocks.make((statement) => {
    statements++
    return session.executeValuesUnprepared(statement, [])
  })
  assert.deepStrictEqual(yield* Effect.forEach(shardsWith(1), unlock, { concurrency: 2 }), [true, true])
  assert.strictEqual(statements, 1)
  assert.sameMembers((yield* storage.refresh(address, shards)).map(String), shardsWith(2).map(String))
}).pipe(Effect.scoped)

it.live.skipIf(Postgres.isSkipped)(
  "one statement releases exactly the given shard locks of Effect",
  () =>
    Effect.gen(function*() {
      const url = Redacted.make(yield* (yield* Postgres.start).create("cluster"))
      yield* Effect.provide(program, [PgClient.layer({ url }), ShardingConfig.layer({ availableShardGroups: groups })])
    })
)

/** Makes Effect take its shard locks in another namespace. */
const changeKeys = SqlClient.SqlClient.use((sql) =>
  Effect.andThen(
    sql.unsafe(`CREATE FUNCTION public.pg_try_advisory_lock(int, int) RETURNS boolean LANGUAGE sql
      AS 'SELECT pg_catalog.pg_try_advisory_lock($1 + ($1 = ${PostgresUnlocks.namespace})::int, $2)'`),
    sql`ALTER DATABASE cluster SET search_path = public, pg_catalog`
  )
)

it.live.skipIf(Postgres.isSkipped)(
  "a runner warns once if Effect takes other locks, and names the tested versions",
  () =>
    Effect.gen(function*() {
      const url = yield* (yield* Postgres.start).create("cluster")
      yield* Effect.provide(changeKeys, PgClient.layer({ url: Redacted.make(url) }))
      const lines: Array<string> = []
      const logger = logTo(lines)
      const warnings = () => lines.filter((line) => /has changed the keys .*Install Effect ~4\./.test(line))
      yield* Layer.build(Layer.provide(layer({ name: "a", url, seeds: [], work: () => Effect.void }), logger))
      yield* Effect.timeout(until(Effect.sync(() => warnings().length > 0)), "30 seconds")
      yield* Effect.sleep("1 second")
      assert.lengthOf(warnings(), 1)
    })
)
