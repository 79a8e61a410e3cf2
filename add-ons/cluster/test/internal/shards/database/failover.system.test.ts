/** Runners on a PostgreSQL server whose synchronous standby takes over. */
import { Gossip, Swim } from "@effect-gossip/core"
import { PostgresFailover } from "@effect-gossip/lease/internal"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as PgClient from "@effect/sql-pg/PgClient"
import { assert, describe, it } from "@effect/vitest"
import { Context, Duration, Effect, Exit, Layer, Redacted, References, Scope } from "effect"
import { Runner, RunnerAddress, ShardId, ShardingConfig } from "effect/cluster"
import { SqlClient } from "effect/sql"
import * as Postgres from "../../../../../tests/servers/postgres.ts"
import * as Relay from "../../../../../tests/servers/relay.ts"
import * as PostgresRunnerStorage from "../../../../src/internal/shards/database/postgresRunnerStorage.ts"
import * as Times from "../../../../src/internal/shards/database/times.ts"
import { keepAdding } from "./counters.ts"
import { callAll, keepCalling, makeCluster, type Options, shareShards, until } from "./probes.ts"

const lockTimeout = 7000

/** Fills the pool with idle connections, as a busy moment of the application does. */
const fillPool = SqlClient.SqlClient.use((sql) =>
  Effect.replicateEffect(Effect.ignore(sql`SELECT pg_sleep(0.3)::text`), 10, { concurrency: 10 })
)

const start = Effect.fnUntraced(function*(options: Options) {
  const primary = yield* Postgres.start
  const url = yield* primary.create("cluster")
  const standby = yield* Postgres.startStandby(primary)
  const cluster = makeCluster()
  const startRunner = Effect.fnUntraced(function*(name: string) {
    const relay = yield* Relay.start(primary.port)
    return { relay, on: yield* cluster.start(name, Relay.through(relay, url), options) }
  })
  const [a, b] = [yield* startRunner("a"), yield* startRunner("b")]
  yield* a.on(shareShards(2))
  yield* Effect.all([a.on(callAll("Call")), a.on(fillPool), b.on(fillPool)], { concurrency: 3 })
  return { ...cluster, a, b, primary, standby, relays: [a.relay, b.relay] }
})

type Cluster = Effect.Success<ReturnType<typeof start>>

const test = <E>(
  title: string,
  options: Options,
  program: (cluster: Cluster) => Effect.Effect<void, E, Scope.Scope>
) =>
  it.live(title, () =>
    start(options).pipe(
      Effect.tap(program),
      Effect.map(({ doubles }) => assert.isEmpty(doubles, "entities with two owners")),
      Effect.scoped,
      Effect.provideService(References.MinimumLogLevel, "Fatal")
    ), 120_000)

/** Returns the longest acceptable gap between two answers of an entity, which includes the time of the failover. */
const timed = <E>(failover: Effect.Effect<unknown, E>) =>
  Effect.map(Effect.timed(failover), ([duration]) => lockTimeout + 2000 + Duration.toMillis(duration))

/** The primary vanishes without a word, and new connections of `relays` reach the standby. */
const silentFailover = (cluster: Cluster, relays = cluster.relays) =>
  timed(Effect.gen(function*() {
    for (const relay of cluster.relays) {
      yield* relay.silence
      yield* relay.leadTo(undefined)
    }
    for (const relay of relays) yield* relay.leadTo(cluster.standby.port)
    yield* cluster.primary.crash
    yield* cluster.standby.promote
  }))

const callers = Effect.all([keepCalling("Call"), keepCalling("Keep")])

const soon = Effect.timeout("30 seconds")

const assertGaps = Effect.fnUntraced(function*(running: Effect.Success<typeof callers>, bound: number) {
  // until then, entities can still answer with the locks of the former server
  yield* Effect.sleep(lockTimeout)
  for (const { longestGap } of running) assert.isBelow(yield* soon(longestGap), bound)
})

const connect = (url: string) =>
  Effect.map(Layer.build(Layer.fresh(PgClient.layer({ url: Redacted.make(url) }))), Context.get(SqlClient.SqlClient))

describe.skipIf(Postgres.isSkipped)("a failover of PostgreSQL", { concurrent: true }, () => {
  const setups: Record<string, Options> = {
    "advisory locks": {},
    "locks in a table": { shardingConfig: { shardLockDisableAdvisory: true } }
  }
  for (const [name, options] of Object.entries(setups)) {
    test(
      `with silent connections stops calls and messages for at most lockTimeout plus 2 s: ${name}`,
      options,
      Effect.fnUntraced(function*(cluster) {
        const running = yield* cluster.a.on(callers)
        yield* assertGaps(running, yield* silentFailover(cluster))
      })
    )
  }

  for (const storage of ["sql", "leases"] as const) {
    test(
      `loses and repeats no call to a durable entity: ${storage}`,
      // on a busy machine, the failover can take longer than the default
      { storage, counters: { timeout: "2 minutes" } },
      Effect.fnUntraced(function*(cluster) {
        const { check } = yield* cluster.a.on(keepAdding)
        yield* check
        yield* silentFailover(cluster)
        yield* check
      })
    )
  }

  test(
    "ends although hanging statements fill a pool of two",
    { pool: { maxConnections: 2 } },
    Effect.fnUntraced(function*(cluster) {
      const [calls, messages] = yield* cluster.a.on(callers)
      const bound = yield* silentFailover(cluster)
      yield* Effect.delay(soon(messages.longestGap), lockTimeout)
      assert.isBelow(yield* soon(calls.longestGap), bound)
    })
  )

  test(
    "ends although the former primary keeps running, and keeps its connections",
    {},
    Effect.fnUntraced(function*(cluster) {
      const running = yield* cluster.a.on(callers)
      const bound = yield* timed(Effect.gen(function*() {
        yield* cluster.standby.promote
        for (const relay of cluster.relays) yield* relay.leadTo(cluster.standby.port)
      }))
      yield* assertGaps(running, bound)
    })
  )

  test(
    "gives no entity to another runner while its silent owner may still run it",
    {},
    Effect.fnUntraced(function*(cluster) {
      const { a, active, b } = cluster
      const { longestGap } = yield* a.on(keepCalling("Call"))
      const bound = yield* silentFailover(cluster, [a.relay])
      yield* a.relay.reset
      yield* soon(until(Effect.sync(() => [...active].every(({ runner }) => runner === "a"))))
      assert.isBelow(yield* soon(longestGap), bound)
      yield* b.relay.leadTo(cluster.standby.port)
      yield* soon(a.on(shareShards(2)))
    })
  )

  test(
    "ends although the pools are full of connections to a read-only server",
    {},
    Effect.fnUntraced(function*(cluster) {
      const { a, b, primary, relays, standby } = cluster
      yield* primary.psql("ALTER SYSTEM SET default_transaction_read_only = on")
      yield* primary.psql("SELECT pg_reload_conf()")
      yield* soon(until(Effect.sync(() => cluster.active.size === 0)))
      yield* Effect.all([a.on(fillPool), b.on(fillPool)], { concurrency: 2 })
      yield* standby.promote
      for (const relay of relays) yield* relay.leadTo(standby.port)
      yield* soon(a.on(Effect.eventually(Effect.delay(Effect.sandbox(callAll("Keep")), 200))))
    })
  )

  it.live("leaves a connection to the former primary that the application returns late", () =>
    Effect.gen(function*() {
      const primary = yield* Postgres.start
      const relay = yield* Relay.start(primary.port)
      const application = yield* connect(Relay.through(relay, yield* primary.create("late")))
      const standby = yield* Postgres.startStandby(primary)
      const sql = yield* PostgresFailover.make(application, { probeTimeout: 1000 })
      yield* sql`CREATE TABLE notes ()`
      const write = soon(Effect.eventually(Effect.delay(sql`INSERT INTO notes DEFAULT VALUES`, 100)))
      const report = yield* Scope.fork(yield* Effect.scope)
      yield* Scope.provide(application.reserve, report)
      yield* Effect.scoped(sql.reserve)

      yield* standby.promote
      yield* relay.leadTo(standby.port)
      yield* write
      yield* Effect.delay(Scope.close(report, Exit.void), "3 seconds")
      yield* write
      // the new primary may be slow
      yield* sql`SELECT pg_sleep(2)::text`
    }), 120_000)

  it.live("keeps a runner in the list while it gives up the locks of the former server", () =>
    Effect.gen(function*() {
      const server = yield* Postgres.start
      const url = yield* server.create("listed")
      const relay = yield* Relay.start(server.port)
      const [far, near] = [yield* connect(Relay.through(relay, url)), yield* connect(url)]
      const open = PostgresRunnerStorage.make(Times.advisoryLocks(ShardingConfig.defaults, lockTimeout))
      const own = yield* Effect.provideService(open, SqlClient.SqlClient, far)
      const other = yield* Effect.provideService(open, SqlClient.SqlClient, near)
      const address = RunnerAddress.make("a", 0)
      yield* own.register(Runner.make({ address, groups: ["default"], weight: 1 }), true)
      yield* own.acquire(address, [ShardId.make("default", 1)])
      // the row now names another server
      yield* near`UPDATE cluster_locks SET address = '1' || address`

      yield* relay.delay(300)
      yield* Effect.raceFirst(own.releaseAll(address), Effect.forever(Effect.delay(other.getRunners, 20)))
      assert.lengthOf(yield* other.getRunners, 1)
    }).pipe(
      Effect.scoped,
      Effect.provide([
        ShardingConfig.layerDefaults,
        Layer.provide(Gossip.layer({ name: "a" }), [Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: 0 })])
      ])
    ), 120_000)
})
