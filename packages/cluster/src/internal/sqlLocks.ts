/**
 * Shard locks that are kept in another `RunnerStorage`, for example in SQL.
 *
 * Effect often asks whether this runner still has its locks. This module caches the storage's last answer for a few
 * seconds, and for longer if the storage stalls. The cached answer is ignored if other members may have declared this
 * runner dead, because they then end its database sessions.
 */
import { Membership } from "@effect-gossip/core/Membership"
import * as Clock from "effect/Clock"
import type { PersistenceError } from "effect/cluster/ClusterError"
import type { RunnerAddress } from "effect/cluster/RunnerAddress"
import type { RunnerStorage } from "effect/cluster/RunnerStorage"
import type { ShardId } from "effect/cluster/ShardId"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Semaphore from "effect/Semaphore"
import { type Locks, lockTimes } from "./locks.ts"
import { majority, RunnerInfo } from "./runnerInfo.ts"

/** Fraction of the lock expiration time after which the storage is queried again. */
const askAfter = 0.3

/**
 * Fraction of the lock expiration time for which a cached answer is valid. The remaining time is reserved for stopping
 * the entities.
 */
const validFor = 0.6

export const make = Effect.fnUntraced(function*(storage: RunnerStorage["Service"]) {
  const membership = yield* Membership
  const info = yield* RunnerInfo
  const clock = yield* Clock.Clock
  const scope = yield* Effect.scope
  const { expiration, interval } = lockTimes(yield* ShardingConfig)
  const now = () => Number(clock.monotonicTimeNanosUnsafe()) / 1_000_000

  /**
   * The locks that the storage has granted. Each grant is a new object, so a late answer cannot revoke a newer grant.
   */
  const grants = new Map<string, { readonly shard: ShardId }>()
  /** When the last successful storage request started, and this node's incarnation at that time. */
  let confirmed = { at: -Infinity, incarnation: 0 }
  let background: Fiber.Fiber<void, PersistenceError> | undefined

  // after an error, SQL storage replaces its connection, which releases all locks
  const distrust = Effect.sync(() => void (confirmed = { ...confirmed, at: -Infinity }))

  /** Protects a call from Effect Cluster's short timeout, because SQL storage treats an interruption as an error. */
  const detached = <A>(call: Effect.Effect<A, PersistenceError>) =>
    Effect.flatMap(Effect.forkIn(Effect.onError(call, () => distrust), scope), Fiber.join)

  const acquiring = yield* Semaphore.make(1)

  /** Asks the storage to refresh all of this runner's locks. */
  const confirm = Effect.fnUntraced(function*(address: RunnerAddress) {
    const started = { at: now(), incarnation: (yield* membership.self).incarnation }
    const asked = [...grants]
    const kept = new Set((yield* storage.refresh(address, asked.map(([, { shard }]) => shard))).map(String))
    for (const [name, grant] of asked) if (!kept.has(name) && grants.get(name) === grant) grants.delete(name)
    if (started.at >= confirmed.at) confirmed = started
  }, detached)

  // a node raises its incarnation when it learns that others have declared it dead
  const mayCountAsDead = Effect.gen(function*() {
    const { incarnation } = yield* membership.self
    return incarnation !== confirmed.incarnation || majority(info, yield* membership.members).length === 0
  })

  // a runner that suspects another member may be the one that is cut off
  const suspectsOthers = Effect.map(membership.members, (members) => members.some(({ status }) => status === "Suspect"))

  return {
    register: (runner) => storage.register(runner, true),
    unregister: (address) => storage.unregister(address),
    acquire: Effect.fnUntraced(function*(address, shards) {
      const caller = { isWaiting: true }
      const call = Effect.gen(function*() {
        const acquired = caller.isWaiting ? yield* storage.acquire(address, shards) : []
        for (const shard of acquired) {
          if (caller.isWaiting) grants.set(String(shard), { shard })
          // Effect Cluster does not learn of a late grant, and would never release the lock
          else if (!grants.has(String(shard))) yield* storage.release(address, shard)
        }
        return acquired
      })
      return yield* Effect.onInterrupt(
        detached(acquiring.withPermit(call)),
        () => Effect.sync(() => caller.isWaiting = false)
      )
    }),
    refresh: Effect.fnUntraced(function*(address, shards) {
      const all = [...shards]
      // bypass the cache: Effect Cluster refreshes a single shard before it stores a reply, and an empty list to test
      // the storage
      if (all.length <= 1) {
        const kept = yield* detached(storage.refresh(address, all))
        if (kept.length < all.length) yield* distrust
        return kept
      }
      const age = now() - confirmed.at
      if (age + interval >= validFor * expiration || (yield* mayCountAsDead)) {
        yield* confirm(address)
      } else if (age >= askAfter * expiration || (yield* suspectsOthers)) {
        const request = background ??= yield* Effect.forkIn(confirm(address), scope)
        const exit = yield* Effect.timeoutOption(Fiber.await(request), interval / 3)
        if (exit._tag === "Some") {
          background = undefined
          yield* exit.value
        }
      }
      return all.filter((shard) => grants.has(String(shard)))
    }),
    release: (address, shard) =>
      Effect.suspend(() => {
        grants.delete(String(shard))
        return detached(storage.release(address, shard))
      }),
    releaseAll: (address) =>
      Effect.suspend(() => {
        grants.clear()
        return storage.releaseAll(address)
      })
  } satisfies Locks
})
