/** The entity store on real servers. */
import * as PgClient from "@effect/sql-pg/PgClient"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Fiber, Layer, Option, Redacted, Schedule } from "effect"
import { SqlClient } from "effect/sql"
import * as PgBouncer from "../../../../../scripts/servers/pgbouncer.ts"
import * as Postgres from "../../../../../scripts/servers/postgres.ts"
import * as Relay from "../../../../../scripts/servers/relay.ts"
import { shareServer } from "../../../../../scripts/servers/shareServer.ts"
import * as EntityStore from "../../../src/EntityStore.ts"
import { allDue, claim, eventsAt, history, open, put, receipt, suite, writeOf } from "../../support/entityStoreSuite.ts"
import { until } from "../database/probes.ts"

const client = (url: string) => PgClient.layer({ url: Redacted.make(url) })

const connect = (url: string) => Effect.map(Layer.build(Layer.fresh(client(url))), Context.get(SqlClient.SqlClient))

const openOn = (sql: SqlClient.SqlClient, cluster: string) =>
  open(Layer.provide(EntityStore.layerSqlWith({ cluster }), Layer.succeed(SqlClient.SqlClient, sql)))

const soon = Effect.timeout("20 seconds")

const startDatabase = Effect.gen(function*() {
  const server = yield* Postgres.start
  return { server, url: yield* server.create("entities") }
})

describe.skipIf(Postgres.isSkipped)("one server", { timeout: 60_000 }, () => {
  const database = shareServer(startDatabase)
  let clusters = 0
  // the names are as long as possible, and differ only at their end
  const storageAt = (url: string) =>
    Layer.provide(EntityStore.layerSqlWith({ cluster: `${"a".repeat(40)}${clusters++}` }), client(url))

  suite("the store in PostgreSQL", Effect.map(database, ({ url }) => storageAt(url)))

  describe.skipIf(PgBouncer.isSkipped)("PgBouncer", () => {
    const settings = { pool_mode: "transaction", default_pool_size: 2, server_round_robin: 1 }
    const pooler = shareServer(Effect.flatMap(database, ({ server }) => PgBouncer.start(server, settings)))
    suite("in transaction mode", Effect.zipWith(pooler, database, (at, { url }) => storageAt(Relay.through(at, url))))
  })

  it.live("a write outlasts the rollback of the application's transaction", () =>
    Effect.gen(function*() {
      const sql = yield* connect((yield* database).url)
      const store = yield* openOn(sql, "rollback")
      yield* Effect.flip(sql.withTransaction(Effect.andThen(put(store, writeOf("A/1")), Effect.fail("rollback"))))
      assert.strictEqual((yield* store.inspect("A/1"))?.version, 1)
    }))

  it.live("commits go on while the application uses the whole pool", () =>
    Effect.gen(function*() {
      const sql = yield* connect((yield* database).url)
      const store = yield* openOn(sql, "busy")
      yield* claim(store, ["A/1"])
      yield* Effect.replicateEffect(sql.reserve, 9)
      assert.isTrue(Option.isNone(yield* Effect.timeoutOption(sql.reserve, 100)))
      assert.lengthOf(yield* soon(put(store, writeOf("A/1"))), 1)
    }))

  it.live("polls read no row that is not due, also before the table has statistics", () =>
    Effect.gen(function*() {
      const url = yield* (yield* database).server.create("polls")
      // the statistics of one connection are complete after its next statement
      const single = PgClient.layer({ url: Redacted.make(url), maxConnections: 1 })
      const sql = Context.get(yield* Layer.build(single), SqlClient.SqlClient)
      const store = yield* openOn(sql, "default")
      yield* sql`ALTER TABLE gossip_entities SET (autovacuum_enabled = off)`
      yield* sql`INSERT INTO gossip_entities (key, type, is_empty, version, owner, shard, wake, expires)
        SELECT 'A/' || n, 'A', FALSE, 1, '', 'default:1', 9e12 + n, 9e12 + n FROM generate_series(1, 20000) AS n`
      yield* store.due({ ...allDue, shards: ["default:1"], until: Date.now(), limit: 1000 })
      yield* store.collect(1000)
      yield* sql`SELECT pg_stat_force_next_flush()::text`
      const read = sql`SELECT (seq_tup_read + idx_tup_fetch)::int FROM pg_stat_user_tables WHERE n_tup_ins = 20000`
      assert.deepStrictEqual(yield* read.values, [[0]])
    }))

  it.live("a batch locks its rows in the order of their keys, so that batches cannot deadlock", () =>
    Effect.gen(function*() {
      const sql = yield* connect((yield* database).url)
      const store = yield* openOn(sql, "order")
      const keys = ["A/1", "A/2", "A/3"]
      // in the table, the rows are in the opposite order
      for (const key of keys.toReversed()) yield* claim(store, [key])
      yield* sql`ANALYZE gossip_entities_order`
      const waits = Effect.map(sql`SELECT FROM pg_locks WHERE NOT granted`, ({ length }) => length > 0)
      for (const batch of [store.write(keys.map((key) => writeOf(key))), Effect.as(claim(store, keys), keys)]) {
        const running = yield* sql.withTransaction(Effect.gen(function*() {
          yield* sql`SELECT FROM gossip_entities_order WHERE key = 'A/2' FOR UPDATE`
          const running = yield* Effect.forkDetach(batch)
          yield* soon(until(waits))
          yield* sql`SELECT FROM gossip_entities_order WHERE key = 'A/3' FOR UPDATE NOWAIT`
          return running
        }))
        assert.sameMembers([...yield* Fiber.join(running)], keys)
      }
    }))
})

describe.skipIf(Postgres.isSkipped)("a synchronous standby", { concurrent: true, timeout: 120_000 }, () => {
  const start = Effect.gen(function*() {
    const { server: primary, url } = yield* startDatabase
    const relay = yield* Relay.start(primary.port)
    const store = yield* openOn(yield* connect(Relay.through(relay, url)), "default")
    const standby = yield* Postgres.startStandby(primary)
    return { relay, sql: yield* connect(url), standby, store, url }
  })

  const write = writeOf("A/1", { wake: 1, events: eventsAt(1), receipts: [receipt] })
  const query = { key: "A/1", id: receipt.id }

  it.live("must have a commit before any operation returns it", () =>
    Effect.gen(function*() {
      const { sql, standby, store } = yield* start
      yield* claim(store, ["A/1"])
      yield* standby.crash
      const waiting = sql`FROM pg_stat_activity WHERE wait_event = 'SyncRep'`
      const count = (expected: number) =>
        soon(until(Effect.map(sql`SELECT ${waiting}`, ({ length }) => length === expected)))

      // an administrator cancels the wait, so PostgreSQL shows the commit and reports success
      const first = yield* Effect.forkChild(store.write([write]))
      yield* Effect.andThen(count(1), Effect.sleep(100))
      yield* sql`SELECT pg_cancel_backend(pid) ${waiting}`
      yield* soon(until(Effect.map(store.inspect("A/1"), (row) => row?.version === 1)))
      yield* Effect.andThen(Effect.sleep(100), count(1))
      assert.isUndefined(first.pollUnsafe())
      yield* Effect.andThen(Fiber.interrupt(first), count(0))

      const operations: ReadonlyArray<Effect.Effect<unknown, Error>> = [
        store.write([write]),
        store.receipts([query]),
        history(store, "A/1"),
        store.due(allDue),
        claim(store, ["A/1"], "second")
      ]
      for (const operation of operations) {
        assert.strictEqual(yield* Effect.raceFirst(operation, Effect.as(count(1), "waits")), "waits")
        yield* count(0)
      }
    }))

  it.live("takes over, and no query reads the former primary that keeps running", () =>
    Effect.gen(function*() {
      const { relay, standby, store, url } = yield* start
      yield* claim(store, ["A/1"])
      yield* standby.promote
      const other = yield* openOn(yield* connect(Relay.through(standby, url)), "default")
      yield* other.write([write])
      yield* relay.leadTo(standby.port)
      assert.lengthOf(yield* soon(Effect.retry(store.receipts([query]), Schedule.spaced(100))), 1)
    }))
})
