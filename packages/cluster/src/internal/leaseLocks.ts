/**
 * Shard locks and machine ids as leases, which a majority of the voters grants. No database is necessary.
 *
 * This module extends the leases in the background. It answers Effect Cluster's frequent lock checks locally, by
 * comparing expiry times with the clock. A lease therefore survives lost messages for nearly its whole duration.
 */
import { fail, InvalidOption } from "@effect-gossip/core/GossipError"
import { Lease } from "@effect-gossip/core/Lease"
import * as Clock from "effect/Clock"
import { PersistenceError } from "effect/cluster/ClusterError"
import * as MachineId from "effect/cluster/MachineId"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Schedule from "effect/Schedule"
import { lockError, type Locks, lockTimes } from "./locks.ts"

/** Machine ids have 10 bits. */
const machineIds = 1024

/** Number of machine ids that a runner asks for at a time. The runner keeps one id and releases the rest. */
const candidates = 4

/** The name prefix for leases on machine ids. */
export const machinePrefix = "machine-id:"

/** How long Effect Cluster retries a failed refresh before it stops the entities, in milliseconds. */
const retryTime = 300

export const make = Effect.gen(function*() {
  const lease = yield* Lease
  const { expiration, interval } = lockTimes(yield* ShardingConfig)
  if (expiration !== lease.duration) {
    const problem = `got ${expiration} ms, expected the duration of the leases (${lease.duration} ms)`
    return yield* fail(new InvalidOption({ option: "shardLockExpiration", problem }))
  }
  const margin = interval + Math.min(interval, retryTime)
  /** The leases of this runner's shards. */
  const shards = new Set<string>()
  /** The lease of this runner's machine id. */
  let machine: string | undefined

  const names = () => machine === undefined ? [...shards] : [machine, ...shards]

  yield* Effect.suspend(() => Effect.ignore(lease.refresh(names()))).pipe(
    Effect.repeat(Schedule.fixed(expiration / 4)),
    Effect.forkScoped
  )

  /**
   * The leases that will stay valid long enough for Effect Cluster to check them again and, if necessary, stop the
   * entities.
   */
  const safe = Effect.gen(function*() {
    const until = (yield* Clock.currentTimeMillis) + margin
    const held = yield* lease.held
    return new Set(held.flatMap(({ expiresAt, name }) => DateTime.toEpochMillis(expiresAt) > until ? [name] : []))
  })

  const register = Effect.gen(function*() {
    while (machine === undefined) {
      const first = yield* Random.nextIntBetween(0, machineIds - candidates)
      const asked = Array.from({ length: candidates }, (_, index) => `${machinePrefix}${first + index}`)
      const [granted, ...rest] = yield* lease.acquire(asked)
      machine = granted
      if (rest.length > 0) yield* lease.release(rest)
      if (granted === undefined) yield* Effect.sleep("200 millis")
    }
    return MachineId.make(Number(machine.slice(machinePrefix.length)))
  })

  const release = (names: ReadonlyArray<string>) => {
    for (const name of names) shards.delete(name)
    return names.length === 0 ? Effect.void : PersistenceError.refail(lease.release(names))
  }

  return {
    register: () => PersistenceError.refail(register),
    unregister: () => Effect.suspend(() => {
      const names = machine === undefined ? [] : [machine]
      machine = undefined
      return release(names)
    }),
    acquire: Effect.fnUntraced(function*(_, asked) {
      const all = [...asked]
      const granted = new Set(yield* PersistenceError.refail(lease.acquire(all.map(String))))
      const isSafe = yield* safe
      // an interrupted call can leave leases that expire soon
      yield* release([...granted].filter((name) => !isSafe.has(name)))
      const acquired = all.filter((shard) => isSafe.has(String(shard)))
      for (const shard of acquired) shards.add(String(shard))
      // let the call time out: Effect Cluster retries immediately after a timeout, but waits a second after an empty
      // result
      if (acquired.length === 0) yield* Effect.sleep(2 * interval)
      return acquired
    }),
    refresh: Effect.fnUntraced(function*(_, asked) {
      const all = [...asked]
      const isSafe = yield* safe
      if (machine !== undefined && !isSafe.has(machine)) {
        return yield* lockError("no majority of the voters has extended the locks of this runner in time")
      }
      return all.filter((shard) => isSafe.has(String(shard)))
    }),
    release: (_, shard) => Effect.suspend(() => release([String(shard)])),
    releaseAll: () => Effect.suspend(() => release([...shards]))
  } satisfies Locks
})
