/** How long PostgreSQL keeps the locks of a runner that has not released its shards, and so may still run entities. */
import { Gossip, Swim } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as PgClient from "@effect/sql-pg/PgClient"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Redacted, type Scope } from "effect"
import { Runner, RunnerAddress, ShardId, ShardingConfig } from "effect/cluster"
import { SqlClient } from "effect/sql"
import * as Postgres from "../../../../../tests/servers/postgres.ts"
import * as PostgresRunnerStorage from "../../../../src/internal/shards/database/postgresRunnerStorage.ts"
import * as Times from "../../../../src/internal/shards/database/times.ts"
import { until } from "./probes.ts"

/** With this expiration, Effect gives up a statement after 1.5 s, which is before the `lockTimeout` of 2.7 s. */
const config = { ...ShardingConfig.defaults, shardLockExpiration: 4500, shardLockRefreshInterval: 1500 }
const times = Times.advisoryLocks(config, 7000)
const shard = ShardId.make("default", 1)

const startRunner = Effect.fnUntraced(function*(name: string) {
  const storage = yield* PostgresRunnerStorage.make(times)
  const address = RunnerAddress.make(name, 0)
  yield* storage.register(Runner.make({ address, groups: ["default"], weight: 1 }), true)
  return {
    tryAcquire: Effect.map(storage.acquire(address, [shard]), (granted) => granted.length > 0),
    refresh: storage.refresh(address, [shard]),
    release: storage.release(address, shard)
  }
})

type Services = Effect.Services<ReturnType<typeof startRunner>> | Scope.Scope

const test = <E>(title: string, program: (sql: SqlClient.SqlClient) => Effect.fn.Return<void, E, Services>) =>
  it.live(title, () =>
    Effect.gen(function*() {
      const url = Redacted.make(yield* (yield* Postgres.start).create("cluster"))
      const transport = UdpTransport.layer({ host: "127.0.0.1", port: 0 })
      yield* Effect.provide(Effect.scoped(SqlClient.SqlClient.use(Effect.fnUntraced(program))), [
        PgClient.layer({ url }),
        ShardingConfig.layer(config),
        Layer.provide(Gossip.layer({ name: "a" }), [Swim.layer(), transport])
      ])
    }), 60_000)

describe.skipIf(Postgres.isSkipped)("a lock session with a short shardLockExpiration", () => {
  test("keeps a lock until its release, although Effect has given up a slow statement", function*(sql) {
    const owner = yield* startRunner("owner")
    const other = yield* startRunner("other")
    assert.isTrue(yield* owner.tryAcquire)

    // The heartbeat of the refresh waits for this transaction.
    const lockRows = sql`SELECT FROM cluster_runners FOR UPDATE`
    assert.isTrue(yield* sql.withTransaction(Effect.andThen(lockRows, Effect.isFailure(owner.refresh))))
    // Let the session run any statement that has waited behind the heartbeat.
    yield* Effect.sleep("300 millis")
    assert.isFalse(yield* other.tryAcquire)

    yield* owner.release
    yield* until(other.tryAcquire)
  })

  test("keeps a lock long enough for the entities to stop, if it gets no further statement", function*(sql) {
    const owner = yield* startRunner("owner")
    // End the first session, so that the lock is taken in a session that no check has prepared.
    yield* sql`SELECT pg_terminate_backend(pid, 5000) FROM pg_locks WHERE locktype = 'advisory'`
    yield* Effect.ignore(owner.release)
    const other = yield* startRunner("other")

    const askedAt = performance.now()
    assert.isTrue(yield* owner.tryAcquire)
    yield* until(other.tryAcquire)

    // The reference promises the entities 1.2 s, from the refresh that notices the loss.
    assert.isAbove(performance.now() - askedAt, times.lockTimeout + config.shardLockRefreshInterval + 1200)
  })
})
