/** Helpers for the storages of shard locks. */
import { PersistenceError } from "effect/cluster/ClusterError"
import type { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"

/** Returns the lifetime of a lock, and the time between two refreshes by Effect, in milliseconds. */
export const lockTimes = (config: ShardingConfig["Service"]) => {
  const expiration = Duration.toMillis(config.shardLockExpiration)
  return { expiration, interval: Math.min(Duration.toMillis(config.shardLockRefreshInterval), expiration / 3) }
}

/**
 * How long a runner uses a lock that it cannot extend, in milliseconds. `undefined` stands for the lifetime of a lock.
 */
export const LockTimeout = Context.Reference<number | undefined>("@effect-gossip/cluster/LockTimeout", {
  defaultValue: () => undefined
})

export const lockError = (text: string) => new PersistenceError({ cause: new Error(text) })
