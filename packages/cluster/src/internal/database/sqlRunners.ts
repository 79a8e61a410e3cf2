/** Chooses the storage of runners and its times for the database of the `SqlClient`. */
import { fail, InvalidOption } from "@effect-gossip/core/GossipError"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as SqlRunnerStorage from "effect/cluster/SqlRunnerStorage"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import { SqlClient } from "effect/sql/SqlClient"
import { lockTimes } from "../locks.ts"
import { RunnerInfo } from "../runnerInfo.ts"
import * as DatabaseRunners from "./databaseRunners.ts"
import * as PostgresSession from "./postgresSession.ts"
import * as Times from "./times.ts"

interface Options {
  readonly lockTimeout?: Duration.Input | undefined
  readonly isMixed?: boolean | undefined
}

const defaultLockTimeout = 7000
const minLockTimeout = 1000

const lockTimeoutOf = (input: Duration.Input | undefined, config: ShardingConfig["Service"]) => {
  if (input === undefined) return Effect.succeed(defaultLockTimeout)
  const millis = Option.match(Duration.fromInput(input), { onNone: () => NaN, onSome: Duration.toMillis })
  // Effect ends the lock session if a statement takes longer than this
  const max = Math.floor(lockTimes(config).expiration / 3)
  if (millis >= minLockTimeout && millis <= max) return Effect.succeed(millis)
  const problem = `got ${millis} ms, expected from ${minLockTimeout} ms to a third of shardLockExpiration (${max} ms)`
  return fail(new InvalidOption({ option: "lockTimeout", problem }))
}

const make = Effect.fnUntraced(function*({ isMixed, lockTimeout }: Options) {
  const sql = yield* SqlClient
  const config = yield* ShardingConfig
  const advisory = Times.advisoryLocks(config, yield* lockTimeoutOf(lockTimeout, config))
  const isPostgres = sql.onDialectOrElse({ pg: () => sql.driver !== "pglite", orElse: () => false })
  const [open, times] = isPostgres && !config.shardLockDisableAdvisory
    ? [PostgresSession.make(advisory.sessionTimeout), advisory]
    : [SqlRunnerStorage.make({}), Times.expiringLocks(config)]
  // the storage uses the interval only as the timeout of its statements, so give it the largest value
  const patient = { ...config, shardLockRefreshInterval: config.shardLockExpiration }
  const database = yield* Effect.orDie(Effect.provideService(open, ShardingConfig, patient))
  return yield* DatabaseRunners.make(database, { ...times, isMixed })
})

export const layer = (options: Options) => Layer.provide(Layer.effectContext(make(options)), RunnerInfo.layer)
