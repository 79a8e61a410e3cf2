/** The intervals and time limits of a runner whose locks are in a database. All times are in milliseconds. */
import type { ShardingConfig } from "effect/cluster/ShardingConfig"
import { lockTimes } from "../../locks.ts"

export interface Times {
  /** Time between two checks of this runner's locks in the database. */
  readonly checkInterval: number
  /** How long a runner keeps using a lock, counted from the moment at which it sent its last successful check. */
  readonly lockTimeout: number
  /** Time between two reads of the list of runners, if gossip reports no change. */
  readonly listInterval: number
  /** How long live runners can be missing from the list after a restart of the database. */
  readonly recoveryTime: number
}

/** Fraction of `shardLockExpiration` for which a runner uses a lock. The rest is reserved for stopping the entities. */
const usableFraction = 0.6

/** Milliseconds that are reserved for Effect Cluster to repeat a failed refresh, and for the entities to stop. */
const stopTime = 1500

/** The times for locks that last for `shardLockExpiration`. The intervals are Effect's defaults. */
export const expiringLocks = (config: ShardingConfig["Service"]): Times => {
  const lockTimeout = usableFraction * lockTimes(config).expiration
  return { lockTimeout, checkInterval: Math.min(10_000, lockTimeout / 2), listInterval: 3000, recoveryTime: 0 }
}

/**
 * The times for PostgreSQL's advisory locks. The server frees these locks when their database session has been idle
 * for `sessionTimeout`, so the entities must have stopped by then.
 *
 * For example, a runner stops using its locks after a `lockTimeout` of 7 s. Effect Cluster notices that at its next
 * refresh, within an `interval` of 500 ms. With `stopTime`, the `sessionTimeout` is 9 s. That time can exceed a short
 * `shardLockExpiration`, because the entities always need the same time to stop.
 */
export const advisoryLocks = (config: ShardingConfig["Service"], requestedTimeout: number) => {
  const { expiration, interval } = lockTimes(config)
  const lockTimeout = Math.min(requestedTimeout, usableFraction * expiration)
  return {
    lockTimeout,
    checkInterval: Math.min(1000, lockTimeout / 3),
    listInterval: 1000,
    recoveryTime: 3000,
    sessionTimeout: Math.ceil(lockTimeout + interval + stopTime)
  }
}

export type AdvisoryTimes = ReturnType<typeof advisoryLocks>
