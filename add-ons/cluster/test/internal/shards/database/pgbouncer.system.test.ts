/** Runners behind a real PgBouncer. */
import { Readiness } from "@effect-gossip/core/Readiness"
import { Status } from "@effect-gossip/core/Status"
import * as PgClient from "@effect/sql-pg/PgClient"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Redacted, References, type Scope } from "effect"
import { SqlClient, Statement } from "effect/sql"
import { logTo } from "../../../../../../packages/core/test/support/logs.ts"
import * as PgBouncer from "../../../../../tests/servers/pgbouncer.ts"
import * as Postgres from "../../../../../tests/servers/postgres.ts"
import * as Relay from "../../../../../tests/servers/relay.ts"
import { shareServer } from "../../../../../tests/servers/shareServer.ts"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import { reasonOf } from "../../../../src/internal/messages/errors.ts"
import * as SharedSessions from "../../../../src/internal/shards/database/sharedSessions.ts"
import { add } from "./counters.ts"
import { callAll, ids, keepCalling, makeCluster, shareShards, until } from "./probes.ts"

/** The advisory locks in the database of one test. */
const isOurs = Statement.literal(
  "locktype = 'advisory' AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"
)

const connect = (url: string) =>
  Effect.map(
    Layer.build(Layer.fresh(PgClient.layer({ url: Redacted.make(url), prepare: false }))),
    Context.get(SqlClient.SqlClient)
  )

/** Other clients of the pooler, which use each of its sessions. */
const addLoad = Effect.fnUntraced(function*(url: string) {
  const sql = yield* connect(url)
  const query = Effect.ignore(sql`SELECT pg_sleep(random() / 200)::text`)
  yield* Effect.replicateEffect(query, 4, { concurrency: 4 })
  return yield* Effect.forkScoped(Effect.replicateEffect(Effect.forever(query), 4, { concurrency: 4 }))
})

describe.skipIf(PgBouncer.isSkipped)("pools", { concurrent: true, timeout: 120_000 }, () => {
  const server = shareServer(Postgres.start)
  let databases = 0

  const start = Effect.fnUntraced(function*(settings: PgBouncer.Settings) {
    const direct = yield* (yield* server).create(`test${databases++}`)
    const pooler = yield* PgBouncer.start(yield* server, settings)
    return { direct, pooler, url: Relay.through(pooler, direct) }
  })

  const test = <E>(title: string, program: Effect.Effect<void, E, Scope.Scope>) =>
    it.live(title, () => Effect.provideService(program, References.MinimumLogLevel, "Fatal"))

  /** Counts how many of 20 tests find shared sessions. */
  const refusals = Effect.fnUntraced(function*(url: string) {
    const sql = yield* connect(url)
    const test = Effect.scoped(Effect.flatMap(sql.reserve, (first) => SharedSessions.areShared(sql, first)))
    return (yield* Effect.replicateEffect(test, 20)).filter(Boolean).length
  }, Effect.scoped)

  test(
    "PgBouncer in transaction mode fails the start before any table, lock or setting",
    Effect.gen(function*() {
      const { direct, url } = yield* start({ pool_mode: "transaction", default_pool_size: 1 })
      const { message } = yield* Effect.flip(makeCluster().start("a", url))
      assert.match(
        message,
        /transaction pooling.*directly.*session pooling.*stop all runners.*shardLockDisableAdvisory/
      )
      const sql = yield* connect(direct)
      assert.isEmpty(yield* sql`SELECT FROM pg_tables WHERE schemaname = 'public'`)
      assert.isEmpty(yield* sql`SELECT FROM pg_locks WHERE ${isOurs}`)
      assert.deepStrictEqual(yield* (yield* connect(url))`SHOW idle_session_timeout`.values, [["0"]])
    })
  )

  for (const pool_mode of ["transaction", "statement"]) {
    for (const [default_pool_size, server_round_robin] of [[1, 0], [2, 0], [2, 1], [3, 1], [20, 0], [20, 1]] as const) {
      const order = server_round_robin === 1 ? "in turn" : "last in, first out"
      test(
        `the test finds ${pool_mode} mode, idle and busy, with a pool of ${default_pool_size}: ${order}`,
        Effect.gen(function*() {
          const { url } = yield* start({ pool_mode, default_pool_size, server_round_robin })
          assert.strictEqual(yield* refusals(url), 20, "idle and new")
          assert.strictEqual(yield* Effect.scoped(Effect.andThen(addLoad(url), refusals(url))), 20, "busy")
          assert.strictEqual(yield* refusals(url), 20, "idle again")
        })
      )
    }
  }

  test(
    "the test accepts session mode and direct connections",
    Effect.gen(function*() {
      const { direct, url } = yield* start({ pool_mode: "session" })
      for (const target of [direct, url]) {
        assert.strictEqual(yield* Effect.scoped(Effect.andThen(addLoad(target), refusals(target))), 0)
      }
    })
  )

  test(
    "a pool of one connection fails the start, and does not hang",
    Effect.gen(function*() {
      const url = yield* (yield* server).create("single")
      for (const shardLockDisableAdvisory of [false, true]) {
        const options = { pool: { maxConnections: 1 }, shardingConfig: { shardLockDisableAdvisory } }
        assert.include(
          (yield* Effect.flip(makeCluster().start("a", url, options))).message,
          "maxConnections of 2 or more"
        )
      }
    })
  )

  const working = [
    ["session", { pool: { maxConnections: 2 } }],
    ["transaction", { pool: { prepare: false }, shardingConfig: { shardLockDisableAdvisory: true } }]
  ] as const
  for (const [pool_mode, options] of working) {
    test(
      `PgBouncer carries calls and messages in ${pool_mode} mode with ${JSON.stringify(options)}`,
      Effect.gen(function*() {
        const { url } = yield* start({ pool_mode })
        const cluster = makeCluster()
        const onA = yield* cluster.start("a", url, options)
        yield* cluster.start("b", url, options)
        yield* onA(shareShards(2))
        for (const tag of ["Call", "Keep", "Commit"] as const) {
          assert.includeMembers(yield* onA(callAll(tag)), ["a", "b"])
        }
        assert.isEmpty(cluster.doubles)
      })
    )
  }

  test(
    "PgBouncer in transaction mode carries durable entities with leases, whose calls fail while it is away",
    Effect.gen(function*() {
      const { direct, pooler } = yield* start({ pool_mode: "transaction", default_pool_size: 3, server_round_robin: 1 })
      const relay = yield* Relay.start(pooler.port)
      const cluster = makeCluster()
      const options = { storage: "leases", counters: { timeout: "4 seconds" } } as const
      const onA = yield* cluster.start("a", Relay.through(relay, direct), options)
      yield* cluster.start("b", Relay.through(relay, direct), options)
      yield* onA(shareShards(2))
      const addToAll = (key: string) =>
        onA(Effect.forEach(ids, (id) => Effect.eventually(DurableEntity.withKey(key)(add(id))), { concurrency: 12 }))
      assert.deepStrictEqual(yield* addToAll("first"), ids.map(() => 1))

      yield* relay.silence
      yield* relay.leadTo(undefined)
      const failures = Effect.forEach(ids, (id) => Effect.flip(add(id)), { concurrency: 12 })
      const errors = yield* onA(Effect.timeout(DurableEntity.withKey("second")(failures), "15 seconds"))
      for (const error of errors) assert.strictEqual(reasonOf(error)?._tag, "StoreUnavailable")
      yield* relay.leadTo(pooler.port)
      yield* relay.reset
      assert.deepStrictEqual(yield* addToAll("second"), ids.map(() => 2))
    })
  )

  for (const names of [["a"], ["a", "b"]]) {
    const title = `a change to transaction mode stops the entities until it is undone: ${names.join(" and ")}`
    it.live(title, () => {
      const errors: Array<string> = []
      return Effect.gen(function*() {
        const { direct, pooler, url } = yield* start({ pool_mode: "session" })
        const cluster = makeCluster()
        const runners = yield* Effect.forEach(names, (name) => cluster.start(name, url))
        const onA = runners[0]!
        yield* onA(shareShards(names.length))
        const { longestGap: nextAnswers } = yield* onA(keepCalling("Call"))
        yield* nextAnswers
        assert.strictEqual(cluster.active.size, ids.length)

        yield* pooler.reload({ pool_mode: "transaction" })
        const hasProblem = Effect.map(
          Status.use((status) => status.get),
          ({ problems }) => problems.some(({ kind }) => kind === "SharedSessions")
        )
        const sql = yield* connect(direct)
        const locks = sql`SELECT FROM pg_locks WHERE ${isOurs} AND mode = 'ExclusiveLock'`
        yield* Effect.timeout(
          Effect.all([
            Effect.forEach(runners, (on) => on(until(hasProblem))),
            until(Effect.sync(() => cluster.active.size === 0)),
            until(Effect.map(locks, (rows) => rows.length === 0))
          ]),
          "15 seconds"
        )
        yield* Effect.sleep("2 seconds")
        assert.isEmpty(cluster.active)
        const isReady = Readiness.use((readiness) => readiness.isReady)
        for (const on of runners) assert.isFalse(yield* on(isReady))
        assert.lengthOf(errors.filter((line) => line.includes("transaction pooling")), names.length)

        yield* pooler.reload({ pool_mode: "session" })
        yield* Effect.timeout(nextAnswers, "20 seconds")
        assert.isFalse(yield* onA(hasProblem))
        assert.isTrue(yield* onA(isReady))
        assert.isEmpty(cluster.doubles)
      }).pipe(Effect.scoped, Effect.provide(logTo(errors, "Error")))
    })
  }
})
