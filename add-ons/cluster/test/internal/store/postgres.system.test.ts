/** The entity store on real servers. */
import { SqlLeaseStore } from "@effect-gossip/lease"
import * as PgClient from "@effect/sql-pg/PgClient"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Fiber, Layer, Option, Redacted, Schedule } from "effect"
import { TestRunner } from "effect/cluster"
import { SqlClient } from "effect/sql"
import * as PgBouncer from "../../../../tests/servers/pgbouncer.ts"
import * as Postgres from "../../../../tests/servers/postgres.ts"
import * as Relay from "../../../../tests/servers/relay.ts"
import { shareServer } from "../../../../tests/servers/shareServer.ts"
import * as EntityStore from "../../../src/EntityStore.ts"
import { allDue, claim, eventsAt, history, open, put, receipt, suite, writeOf } from "../../support/entityStoreSuite.ts"
import * as OtherReleases from "../../support/otherReleasesSuite.ts"
import { boxes, call } from "../durable/scripts.ts"
import { until } from "../shards/database/probes.ts"

const client = (url: string, config?: PgClient.PgPoolConfig) => PgClient.layer({ ...config, url: Redacted.make(url) })

const connect = (url: string, config?: PgClient.PgPoolConfig) =>
  Effect.map(Layer.build(Layer.fresh(client(url, config))), Context.get(SqlClient.SqlClient))

const openOn = (sql: SqlClient.SqlClient, cluster: string) =>
  open(Layer.provide(EntityStore.layerSqlWith({ cluster }), Layer.succeed(SqlClient.SqlClient, sql)))

const soon = Effect.timeout("20 seconds")

const untilBlocked = (sql: SqlClient.SqlClient) =>
  soon(until(Effect.map(sql`SELECT FROM pg_locks WHERE NOT granted`, ({ length }) => length > 0)))

/** Commits `first` only when `second` waits for its locks. */
const behind = <A>(sql: SqlClient.SqlClient, first: Effect.Effect<unknown, Error>, second: Effect.Effect<A, Error>) =>
  first.pipe(
    Effect.andThen(Effect.forkDetach(second)),
    Effect.tap(untilBlocked(sql)),
    sql.withTransaction,
    Effect.flatMap(Fiber.join)
  )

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

  describe("with the tables of another release", () => {
    const emptyDatabase = Effect.flatMap(database, ({ server }) => server.create(`release${clusters++}`))
    OtherReleases.suite(Effect.map(emptyDatabase, (url) => client(url)))

    it.live("the stores start without the right to create tables", () =>
      Effect.gen(function*() {
        const url = yield* emptyDatabase
        const Stores = Layer.merge(EntityStore.layerSqlWith({ cluster: "shop" }), SqlLeaseStore.layer)
        const startOn = (sql: SqlClient.SqlClient) =>
          open(Layer.provide(Stores, Layer.succeed(SqlClient.SqlClient, sql)))
        const owner = yield* connect(url)
        yield* startOn(owner)
        yield* owner`CREATE ROLE restricted LOGIN`
        yield* owner`REVOKE CREATE ON SCHEMA public FROM PUBLIC`
        yield* owner`GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO restricted`
        const restricted = yield* connect(url.replace("bench@", "restricted@"))
        yield* Effect.flip(restricted`CREATE TABLE forbidden ()`)
        assert.lengthOf(yield* put(yield* startOn(restricted), writeOf("A/1")), 1)
      }))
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

  /** `rowsRead` counts the rows that the statements on this connection have read from a table. */
  const withStatistics = Effect.fnUntraced(function*(cluster: string) {
    const sql = yield* connect((yield* database).url, { maxConnections: 1 })
    const rowsRead = Effect.fnUntraced(function*(table: string) {
      // the statistics of one connection are complete after its next statement
      yield* sql`SELECT pg_stat_force_next_flush()::text`
      const read = sql`SELECT (seq_tup_read + idx_tup_fetch)::int FROM pg_stat_user_tables WHERE relname = ${table}`
      return (yield* read.values)[0]?.[0]
    })
    return { rowsRead, sql, store: yield* openOn(sql, cluster) }
  })

  it.live("polls read no row that is not due, also before the table has statistics", () =>
    Effect.gen(function*() {
      const { rowsRead, sql, store } = yield* withStatistics("polls")
      yield* sql`ALTER TABLE gossip_entities_polls SET (autovacuum_enabled = off)`
      yield* sql`INSERT INTO gossip_entities_polls (key, type, is_empty, version, owner, shard, wake, expires)
        SELECT 'A/' || n, 'A', FALSE, 1, '', 'default:1', 9e12 + n, 9e12 + n FROM generate_series(1, 20000) AS n`
      yield* store.due({ ...allDue, shards: ["default:1"], until: Date.now(), limit: 1000 })
      yield* store.collect(1000)
      assert.strictEqual(yield* rowsRead("gossip_entities_polls"), 0)
    }))

  it.live("collect does not read the events of other entities", () =>
    Effect.gen(function*() {
      const { rowsRead, sql, store } = yield* withStatistics("sweep")
      yield* claim(store, Array.from({ length: 20 }, (_, index) => `A/${index}`).toSorted(), "first", -1000)
      yield* sql`INSERT INTO gossip_events_sweep SELECT 'B/' || n % 20, n, '' FROM generate_series(1, 20000) AS n`
      yield* sql`ANALYZE gossip_entities_sweep, gossip_events_sweep`
      assert.strictEqual(yield* store.collect(1000), 20)
      assert.strictEqual(yield* rowsRead("gossip_events_sweep"), 0)
    }))

  it.live.each(["read committed", "serializable"])(
    "a write and a claim wait for a concurrent claim or write, and then see it: %s",
    (level) =>
      Effect.gen(function*() {
        const { url } = yield* database
        const sql = yield* connect(url)
        const isolated = yield* connect(url, { startupParameters: { default_transaction_isolation: level } })
        const store = yield* openOn(isolated, "races")
        yield* claim(store, ["A/1", "A/2"])
        const changed = { version: 2, events: eventsAt(1) }
        const write = store.write([writeOf("A/1", changed), writeOf("A/2", changed)])
        const takeOver = sql`UPDATE gossip_entities_races SET owner = 'second' WHERE key = 'A/1'`
        assert.deepStrictEqual(yield* behind(sql, takeOver, write), ["A/2"])
        assert.isEmpty(yield* history(store, "A/1"))
        const overwrite = sql`UPDATE gossip_entities_races SET value = ${level} WHERE key = 'A/1'`
        assert.strictEqual((yield* behind(sql, overwrite, claim(store, ["A/1"])))[0]?.value, level)
      })
  )

  it.live("collect leaves a row that a concurrent claim extends", () =>
    Effect.gen(function*() {
      const sql = yield* connect((yield* database).url)
      const store = yield* openOn(sql, "extend")
      yield* claim(store, ["A/1"], "first", -1000)
      const extend = sql`UPDATE gossip_entities_extend SET expires = 9e12`
      assert.strictEqual(yield* sql.withTransaction(Effect.andThen(extend, Effect.timeout(store.collect(10), 5000))), 0)
    }))

  it.live("a locked row does not stop the entities in its batch", () =>
    Effect.gen(function*() {
      const { url } = yield* database
      const sql = yield* connect(url)
      const store = Layer.provide(EntityStore.layerSqlWith({ cluster: "locked" }), client(url))
      const runner = yield* Layer.build(boxes().pipe(Layer.provide(store), Layer.provideMerge(TestRunner.layer)))
      const add = (id: string) => Effect.forkChild(Effect.provideContext(call(id, "add", "x"), runner))
      const addToAll = Effect.forEach(["a", "z", "locked"], add)
      yield* Effect.flatMap(addToAll, Fiber.joinAll)
      const locked = yield* sql.withTransaction(Effect.gen(function*() {
        yield* sql`SELECT FROM gossip_entities_locked WHERE key = 'Box/locked' FOR UPDATE`
        const calls = yield* addToAll
        yield* Effect.timeout(Fiber.joinAll(calls.slice(0, 2)), "10 seconds")
        return calls[2]!
      }))
      assert.deepStrictEqual(yield* soon(Fiber.join(locked)), ["x", "x"])
    }))

  it.live("a batch locks its rows in the order of their keys, so that batches cannot deadlock", () =>
    Effect.gen(function*() {
      const sql = yield* connect((yield* database).url)
      const store = yield* openOn(sql, "order")
      const keys = ["A/1", "A/2", "A/3"]
      // in the table, the rows are in the opposite order
      for (const key of keys.toReversed()) yield* claim(store, [key])
      // with more rows in the table than in the batch, a join would follow the order of the table
      yield* claim(store, Array.from({ length: 50 }, (_, index) => `B/${index}`).toSorted())
      yield* sql`ANALYZE gossip_entities_order`
      for (const batch of [store.write(keys.map((key) => writeOf(key))), Effect.as(claim(store, keys), keys)]) {
        const running = yield* sql.withTransaction(Effect.gen(function*() {
          yield* sql`SELECT FROM gossip_entities_order WHERE key = 'A/2' FOR UPDATE`
          const running = yield* Effect.forkDetach(batch)
          yield* untilBlocked(sql)
          yield* sql`SELECT FROM gossip_entities_order WHERE key = 'A/3' FOR UPDATE NOWAIT`
          return running
        }))
        assert.sameMembers([...yield* Fiber.join(running)], keys)
      }
    }))
})

describe.skipIf(Postgres.isSkipped)("a synchronous standby", { timeout: 120_000 }, () => {
  /** The standby has taken over. The former primary keeps running, and its commits wait. */
  const servers = shareServer(Effect.gen(function*() {
    const { server: primary, url } = yield* startDatabase
    const sql = yield* connect(url)
    const relay = yield* Relay.start(primary.port)
    const direct = yield* openOn(sql, "direct")
    const relayed = yield* openOn(yield* connect(Relay.through(relay, url)), "relayed")
    for (const store of [direct, relayed]) yield* claim(store, ["A/1"])
    const standby = yield* Postgres.startStandby(primary)
    yield* standby.promote
    return { direct, relay, relayed, sql, standby, url }
  }))

  const write = writeOf("A/1", { wake: 1, events: eventsAt(1), receipts: [receipt] })
  const query = { key: "A/1", id: receipt.id }

  it.live("must have a commit before any operation returns it", () =>
    Effect.gen(function*() {
      const { direct: store, sql } = yield* servers
      const waiting = sql`FROM pg_stat_activity WHERE wait_event = 'SyncRep'`
      const count = (expected: number) =>
        soon(until(Effect.map(sql`SELECT ${waiting}`, ({ length }) => length === expected)))

      // an administrator cancels the wait, so PostgreSQL shows the commit and reports success
      const first = yield* Effect.forkChild(store.write([write]))
      yield* count(1)
      yield* Effect.sleep(100)
      yield* sql`SELECT pg_cancel_backend(pid) ${waiting}`
      yield* soon(until(Effect.map(store.inspect("A/1"), (row) => row?.version === 1)))
      yield* Effect.sleep(100)
      yield* count(1)
      assert.isUndefined(first.pollUnsafe())
      yield* Fiber.interrupt(first)
      yield* count(0)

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
      const { relay, relayed: store, standby, url } = yield* servers
      const other = yield* openOn(yield* connect(Relay.through(standby, url)), "relayed")
      yield* other.write([write])
      yield* relay.leadTo(standby.port)
      assert.lengthOf(yield* soon(Effect.retry(store.receipts([query]), Schedule.spaced(100))), 1)
    }))
})
