import { Gossip, Swim } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as PgClient from "@effect/sql-pg/PgClient"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { assert, describe, it } from "@effect/vitest"
import { Deferred, Effect, FileSystem, Layer, Logger, Redacted, References, type Scope } from "effect"
import type { ShardingConfig } from "effect/cluster"
import { SqlClient } from "effect/sql"
import * as PgBouncer from "../../../../../tests/servers/pgbouncer.ts"
import * as Postgres from "../../../../../tests/servers/postgres.ts"
import * as Relay from "../../../../../tests/servers/relay.ts"
import { shareServer } from "../../../../../tests/servers/shareServer.ts"
import * as GossipCluster from "../../../../src/GossipCluster.ts"

type Client = Layer.Layer<SqlClient.SqlClient, Error>
type Config = Partial<ShardingConfig.ShardingConfig["Service"]>

let nodes = 0

const start = (cluster: string, client: Client, config: Config = {}, clientOnly = false) =>
  GossipCluster.layer({ storage: "sql", clientOnly, shardingConfig: { shardsPerGroup: 2, ...config } }).pipe(
    Layer.provide(Gossip.layer({ cluster, name: `n${nodes++}` })),
    Layer.provide([Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: 0 }), client]),
    Layer.fresh,
    Layer.build,
    Effect.asVoid
  )

const assertRefused = Effect.fnUntraced(function*(starting: ReturnType<typeof start>, problem: RegExp) {
  const error = yield* Effect.flip(Effect.scoped(starting))
  assert.nestedPropertyVal(error, "reason._tag", "InvalidOption")
  assert.match(error.message, problem)
})

const otherName = /another name than "staging".*a database of its own/

const keepsOthersOut = Effect.fnUntraced(function*(client: Client, config?: Config) {
  yield* Effect.scoped(Effect.gen(function*() {
    yield* start("production", client, config)
    yield* assertRefused(start("staging", client, config), otherName)
    yield* assertRefused(start("staging", client, config, true), otherName)
    yield* start("production", client, config)
  }))
  yield* start("renamed", client, config)
})

const test = <E>(title: string, program: Effect.Effect<void, E, Scope.Scope | NodeServices.NodeServices>) =>
  it.live(
    title,
    () => program.pipe(Effect.provide(NodeServices.layer), Effect.provideService(References.MinimumLogLevel, "Fatal")),
    60_000
  )

describe("on SQLite", () => {
  const makeClient = Effect.gen(function*() {
    const folder = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
    return SqliteClient.layer({ filename: `${folder}/cluster.db` })
  })

  test(
    "a second cluster is refused until the first has stopped",
    Effect.flatMap(makeClient, (client) => keepsOthersOut(client))
  )

  test(
    "a cluster keeps its database for longer than shardLockExpiration",
    Effect.gen(function*() {
      const client = yield* makeClient
      const config: Config = { shardLockExpiration: "5 seconds" }
      yield* start("production", client, config, true)
      yield* Effect.sleep("7 seconds")
      yield* assertRefused(start("staging", client, config), otherName)
    })
  )
})

describe.skipIf(Postgres.isSkipped)("on PostgreSQL", () => {
  const server = shareServer(Postgres.start)
  const create = (name: string) => Effect.flatMap(server, ({ create }) => create(name))
  const clientOf = (url: string) => PgClient.layer({ url: Redacted.make(url), prepare: false })

  test(
    "a second cluster is refused until the first has stopped, and can use another database",
    Effect.gen(function*() {
      yield* keepsOthersOut(clientOf(yield* create("shared")))
      yield* start("staging", clientOf(yield* create("own")))
    })
  )

  test(
    "a second cluster is refused in another schema",
    Effect.gen(function*() {
      const url = yield* create("schemas")
      yield* start("production", clientOf(url))
      const useOtherSchema = SqlClient.SqlClient.use((sql) =>
        Effect.andThen(sql`CREATE SCHEMA staging`, sql`ALTER DATABASE schemas SET search_path = staging`)
      )
      yield* Effect.provide(useOtherSchema, clientOf(url))
      yield* assertRefused(start("staging", clientOf(url)), /another schema.*a database of its own/)
    })
  )

  test(
    "a running cluster admits its own processes after its tables were restored",
    Effect.gen(function*() {
      const client = clientOf(yield* create("restored"))
      yield* start("production", client)
      // A restore or a logical replica gives the table another OID.
      const replaceTable = SqlClient.SqlClient.use((sql) =>
        sql.withTransaction(Effect.all([
          sql`ALTER TABLE cluster_runners RENAME TO former_runners`,
          sql`CREATE TABLE cluster_runners (LIKE former_runners INCLUDING ALL)`,
          sql`INSERT INTO cluster_runners SELECT * FROM former_runners`
        ]))
      )
      yield* Effect.provide(replaceTable, client)
      yield* start("production", client)
    })
  )

  test(
    "a runner logs an error if another cluster has come while it had no session",
    Effect.gen(function*() {
      const client = clientOf(yield* create("reconnected"))
      const logged = yield* Deferred.make<void>()
      const logger = Logger.make(({ message }) => {
        if (/another name than "production"/.test(String(message))) Deferred.doneUnsafe(logged, Effect.void)
      })
      yield* start("production", client).pipe(
        Effect.provide(Logger.layer([logger])),
        Effect.provideService(References.MinimumLogLevel, "Error")
      )
      // Take the lock of another cluster first, so that the runner cannot reconnect before it.
      const displace = SqlClient.SqlClient.use((sql) =>
        sql.withTransaction(Effect.all([
          sql`SELECT pg_advisory_xact_lock_shared(x'676f7363'::int, 1)::text`,
          sql`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
            WHERE datname = current_database() AND pid <> pg_backend_pid()`,
          Effect.timeout(Deferred.await(logged), "20 seconds")
        ]))
      )
      yield* Effect.provide(displace, client)
    })
  )

  test(
    "a process starts while the last one of its cluster releases the claim",
    Effect.gen(function*() {
      const client = clientOf(yield* create("released"))
      const config: Config = { shardLockDisableAdvisory: true }
      yield* Effect.scoped(start("production", client, config))
      // The claim disappears between the statement that writes it and the one that reads it.
      const releaseAtOnce = SqlClient.SqlClient.use((sql) =>
        Effect.all([
          sql`CREATE FUNCTION release_claim() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN DELETE FROM cluster_locks; RETURN NULL; END'`,
          sql`CREATE TRIGGER release_claim AFTER INSERT ON cluster_locks EXECUTE FUNCTION release_claim()`
        ])
      )
      yield* Effect.provide(releaseAtOnce, client)
      yield* start("production", client, config, true)
    })
  )

  describe.skipIf(PgBouncer.isSkipped)("behind PgBouncer in transaction mode", () =>
    test(
      "a second cluster is refused until the first has stopped",
      Effect.gen(function*() {
        const direct = yield* create("pooled")
        const pooler = yield* PgBouncer.start(yield* server, { pool_mode: "transaction", default_pool_size: 2 })
        yield* keepsOthersOut(clientOf(Relay.through(pooler, direct)), { shardLockDisableAdvisory: true })
      })
    ))
})
