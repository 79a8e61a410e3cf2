/** The part of `RunnerStorage` that needs agreement: exclusive locks, and machine ids that no two runners share. */
import { PersistenceError } from "effect/cluster/ClusterError"
import type { MachineId } from "effect/cluster/MachineId"
import type { Runner } from "effect/cluster/Runner"
import type { RunnerStorage } from "effect/cluster/RunnerStorage"
import type { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"

export interface Locks extends Omit<RunnerStorage["Service"], "register" | "getRunners" | "setRunnerHealth"> {
  readonly register: (runner: Runner) => Effect.Effect<MachineId, PersistenceError>
}

/** Returns the lifetime of a lock, and the time between two refreshes by Effect, in milliseconds. */
export const lockTimes = (config: ShardingConfig["Service"]) => {
  const expiration = Duration.toMillis(config.shardLockExpiration)
  return { expiration, interval: Math.min(Duration.toMillis(config.shardLockRefreshInterval), expiration / 3) }
}

export const lockError = (text: string) => new PersistenceError({ cause: new Error(text) })

/**
 * Makes each `refresh` of a lost lock fail, until Effect releases the lock.
 *
 * After a failed refresh, Effect Cluster stops all entities at once. If the shard were merely left out of the result,
 * its entities could run for 15 more seconds, while another runner already hosts them.
 */
export const failOnLoss = (locks: Locks): Locks => {
  const acquired = new Set<string>()
  return {
    ...locks,
    acquire: Effect.fnUntraced(function*(address, shards) {
      const granted = yield* locks.acquire(address, shards)
      for (const shard of granted) acquired.add(String(shard))
      return granted
    }),
    refresh: Effect.fnUntraced(function*(address, shards) {
      const asked = [...shards]
      const kept = yield* locks.refresh(address, asked)
      if (kept.length === asked.length) return kept
      const isKept = new Set(kept.map(String))
      const lost = asked.map(String).filter((shard) => acquired.has(shard) && !isKept.has(shard))
      return lost.length === 0 ? kept : yield* lockError(`this runner has lost the locks of ${lost.length} shards`)
    }),
    release: (address, shard) =>
      Effect.suspend(() => {
        acquired.delete(String(shard))
        return locks.release(address, shard)
      }),
    releaseAll: (address) =>
      Effect.suspend(() => {
        acquired.clear()
        return locks.releaseAll(address)
      })
  }
}
