import { SqlLeaseStore } from "@effect-gossip/lease"
import { LeaseStore } from "@effect-gossip/lease/LeaseStore"
import * as LeaseStoreSuite from "@effect-gossip/lease/LeaseStoreSuite"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import * as PgClient from "@effect/sql-pg/PgClient"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Fiber, FiberSet, FileSystem, Layer, Option, Redacted } from "effect"
import { SqlClient } from "effect/sql/SqlClient"
import { TestClock } from "effect/testing"
import * as Postgres from "../servers/postgres.ts"
import * as Relay from "../servers/relay.ts"
import { shareServer } from "../servers/shareServer.ts"

const withStore = <E>(client: Layer.Layer<SqlClient, E>) => Layer.provideMerge(SqlLeaseStore.layer, client)

const open = <E>(client: Layer.Layer<SqlClient, E>) =>
  Effect.map(
    Layer.build(Layer.fresh(withStore(client))),
    (context) => ({ store: Context.get(context, LeaseStore), sql: Context.get(context, SqlClient) })
  )

const survivesRollback = Effect.fnUntraced(function*<E>(client: Layer.Layer<SqlClient, E>) {
  const { sql, store } = yield* open(client)
  const writes = yield* FiberSet.make()
  yield* FiberSet.run(writes, store.compareAndSet("a", undefined, "1")).pipe(
    Effect.andThen(Effect.delay(Effect.fail("roll back"), 50)),
    sql.withTransaction,
    Effect.ignore
  )
  yield* FiberSet.awaitEmpty(writes)
  assert.lengthOf(yield* store.list, 1)
})

describe("a SQLite file", { timeout: 60_000 }, () => {
  const database = FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped()).pipe(
    Effect.map((folder) => SqliteClient.layer({ filename: `${folder}/leases.db` })),
    Effect.provide(NodeFileSystem.layer)
  )

  LeaseStoreSuite.suite("as a lease store", { storage: Effect.map(database, withStore) })

  it.live("stays outside the application's transaction", () => Effect.flatMap(database, survivesRollback))

  it.live("waits for a frozen writer without blocking the event loop", () =>
    Effect.gen(function*() {
      const client = yield* database
      const frozen = yield* open(client)
      yield* frozen.sql`BEGIN IMMEDIATE`
      const { sql, store } = yield* open(client)
      const startedAt = performance.now()
      const write = yield* Effect.forkChild(store.compareAndSet("a", undefined, "1"), { startImmediately: true })
      yield* Effect.sleep(100)
      assert.isBelow(performance.now() - startedAt, 4000)
      assert.deepStrictEqual(yield* store.list, [])
      assert.deepStrictEqual(yield* sql`PRAGMA busy_timeout`.values, [[5000]])
      yield* frozen.sql`COMMIT`
      assert.isTrue(Option.isSome(yield* Fiber.join(write)))
    }))

  it.effect("waits for another writer while a TestClock stands still", () =>
    Effect.gen(function*() {
      const client = yield* database
      const other = yield* open(client)
      const { store } = yield* open(client)
      yield* other.sql`BEGIN IMMEDIATE`
      const write = yield* Effect.forkChild(store.compareAndSet("a", undefined, "1"), { startImmediately: true })
      yield* TestClock.withLive(Effect.sleep(50))
      yield* other.sql`COMMIT`
      assert.isTrue(Option.isSome(yield* Fiber.join(write)))
    }))
})

describe.skipIf(Postgres.isSkipped)("PostgreSQL", { timeout: 60_000 }, () => {
  const server = shareServer(Postgres.start)
  let databases = 0
  const database = (maxConnections = 3) =>
    Effect.flatMap(server, ({ create }) => create(`test${databases++}`)).pipe(
      Effect.map((url) => PgClient.layer({ url: Redacted.make(url), maxConnections }))
    )

  LeaseStoreSuite.suite("as a lease store", { storage: Effect.map(database(), withStore) })

  it.live.each([1, 3])(
    "stays outside the application's transaction with a pool of %d",
    (size) => Effect.flatMap(database(size), survivesRollback)
  )

  it.live("creates its table when many processes start together", () =>
    Effect.flatMap(database(), (client) => Effect.replicateEffect(open(client), 12, { concurrency: 12 })))

  it.live("answers while the application uses the whole pool", () =>
    Effect.gen(function*() {
      const { sql, store } = yield* open(yield* database())
      yield* Effect.replicateEffect(Effect.forkScoped(sql.withTransaction(Effect.never), { startImmediately: true }), 5)
      assert.deepStrictEqual(yield* store.list, [])
    }))

  it.live("replaces a connection that the server has ended", () =>
    Effect.gen(function*() {
      const { sql, store } = yield* open(yield* database())
      for (let round = 0; round < 4; round++) {
        yield* sql`SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity
          WHERE datname = current_database() AND pid <> pg_backend_pid()`
        assert.deepStrictEqual(yield* Effect.retry(store.list, { times: 1 }), [])
      }
    }))

  it.live("does not queue concurrent calls behind each other on a slow link", () =>
    Effect.gen(function*() {
      const { create, port } = yield* server
      const relay = yield* Relay.start(port)
      const url = Redacted.make(Relay.through(relay, yield* create("slow")))
      const { store } = yield* open(PgClient.layer({ url, minConnections: 5 }))
      yield* relay.delay(1100)
      const startedAt = performance.now()
      yield* Effect.replicateEffect(store.list, 5, { concurrency: 5 })
      assert.isBelow(performance.now() - startedAt, 4 * 1100)
    }))

  it.live("answers again after calls have timed out in a stall", () =>
    Effect.gen(function*() {
      const { store } = yield* open(yield* database())
      const calls = Effect.forever(Effect.delay(Effect.forkChild(Effect.ignore(Effect.timeout(store.list, 150))), 100))
      yield* Effect.raceFirst((yield* server).stall("1 second"), calls)
      assert.deepStrictEqual(yield* Effect.retry(store.list, { times: 1 }), [])
    }))
})
