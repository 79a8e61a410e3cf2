/** Leases and discovery in a PostgreSQL server whose synchronous standby takes over. */
import { Membership } from "@effect-gossip/core/Membership"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as PgClient from "@effect/sql-pg/PgClient"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Redacted, References, Schedule, type Scope } from "effect"
import { SqlClient } from "effect/sql/SqlClient"
import * as Postgres from "../servers/postgres.ts"
import * as Relay from "../servers/relay.ts"

const until = (condition: Effect.Effect<boolean>) =>
  Effect.timeout(Effect.repeat(condition, { until: (holds) => holds, schedule: Schedule.spaced(50) }), "20 seconds")

const start = Effect.gen(function*() {
  const primary = yield* Postgres.start
  const relay = yield* Relay.start(primary.port)
  const url = Redacted.make(Relay.through(relay, yield* primary.create("shop")))
  const standby = yield* Postgres.startStandby(primary)
  /** The fencing token of each run of the job, and the runs that have not ended. */
  const job = { tokens: [] as Array<number>, running: 0, mostRunning: 0 }
  const run = ({ token }: { readonly token: number }) =>
    Effect.acquireUseRelease(
      Effect.sync(() => {
        job.tokens.push(token)
        job.mostRunning = Math.max(job.mostRunning, ++job.running)
      }),
      () => Effect.never,
      () => Effect.sync(() => job.running--)
    )

  const startNode = Effect.gen(function*() {
    const services = yield* Lease.layer().pipe(
      Layer.provideMerge(LeaseNode.layer({ cluster: "shop", discovery: "sql", host: "127.0.0.1", socket: false })),
      Layer.provideMerge(PgClient.layer({ url })),
      Layer.fresh,
      Layer.build
    )
    const sql = Context.get(services, SqlClient)
    yield* Effect.forkScoped(
      Effect.retry(Context.get(services, Lease.Lease).withLease("outbox", run), Schedule.spaced(100))
    )
    return {
      members: Context.get(services, Membership).knownMembers,
      fillPool: Effect.replicateEffect(Effect.ignore(sql`SELECT pg_sleep(0.3)::text`), 10, { concurrency: 10 })
    }
  })
  const nodes = [yield* startNode, yield* startNode]
  yield* until(Effect.sync(() => job.running === 1))
  const fillPools = Effect.forEach(nodes, ({ fillPool }) => fillPool, { concurrency: 2 })
  return { fillPools, job, primary, relay, standby, startNode }
})

type Cluster = Effect.Success<typeof start>

const test = <E>(title: string, failOver: (cluster: Cluster) => Effect.Effect<void, E, Scope.Scope>) =>
  it.live(title, () =>
    Effect.gen(function*() {
      const cluster = yield* start
      const { job } = cluster
      yield* failOver(cluster)
      yield* until(Effect.sync(() => job.running === 1))

      const { members } = yield* cluster.startNode
      yield* until(Effect.map(members, ({ length }) => length === 3))
      assert.strictEqual(job.mostRunning, 1)
      assert.deepStrictEqual(job.tokens, [...new Set(job.tokens)].toSorted((a, b) => a - b))
    }).pipe(Effect.scoped, Effect.provideService(References.MinimumLogLevel, "Fatal")), 120_000)

describe.skipIf(Postgres.isSkipped)("leases and discovery return after a failover", { concurrent: true }, () => {
  test(
    "that leaves the pools on a read-only server",
    Effect.fnUntraced(function*({ fillPools, job, primary, relay, standby }) {
      yield* primary.psql("ALTER SYSTEM SET default_transaction_read_only = on")
      yield* primary.psql("SELECT pg_reload_conf()")
      yield* relay.reset
      yield* until(Effect.sync(() => job.running === 0))
      yield* fillPools
      yield* standby.promote
      yield* relay.leadTo(standby.port)
    })
  )

  test(
    "that leaves the former primary running, with its connections",
    Effect.fnUntraced(function*({ fillPools, job, relay, standby }) {
      yield* fillPools
      yield* standby.promote
      yield* until(Effect.sync(() => job.running === 0))
      yield* relay.leadTo(standby.port)
    })
  )

  test(
    "that leaves the pools full of silent connections",
    Effect.fnUntraced(function*({ fillPools, job, primary, relay, standby }) {
      yield* fillPools
      yield* relay.silence
      yield* relay.leadTo(standby.port)
      yield* primary.crash
      yield* until(Effect.sync(() => job.running === 0))
      yield* standby.promote
    })
  )
})
