/**
 * Implements the shard locks of Effect Cluster with leases. Effect Cluster calls `acquire` for the shards that it
 * wants, and regularly calls `refresh` to check that it still has their locks.
 *
 * `refresh` sends no request. The runner extends the leases in the background, so `refresh` only compares their expiry
 * times with the clock. If an extension gets lost, the runner therefore keeps its shards until shortly before the
 * leases expire, and a later extension can still save them.
 *
 * Effect Cluster gives `acquire` a short timeout, such as 300 ms. If the store needs 1 s, it grants the lease after
 * that call has ended. This is a **late grant**. The next call of `acquire` returns it. If Effect Cluster no longer
 * asks for the shard, this module releases the lease.
 */
import { Lease } from "@effect-gossip/lease/Lease"
import * as Clock from "effect/Clock"
import type { ShardId } from "effect/cluster/ShardId"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import { lockError } from "../../locks.ts"

/** The entities stop this many milliseconds before their leases end. */
const stopTime = 50

/** The time between two checks of a lease that is about to end, in milliseconds. */
const checkInterval = 20

/** @param interval the time between two refreshes by Effect Cluster, and its timeout for `acquire`, in milliseconds */
export const make = Effect.fnUntraced(function*(interval: number) {
  const lease = yield* Lease
  const scope = yield* Effect.scope
  /** A lease with more than this time left lasts until the next refresh, and until the entities have stopped after it. */
  const margin = interval + stopTime
  /** The shards that Effect Cluster has got, and has not released. */
  const hosted = new Set<string>()
  /** The shards that Effect Cluster has asked for, but has not got. Their leases can still arrive as late grants. */
  const requested = new Set<string>()
  /** The shards that Effect Cluster has asked for since the last call of `releaseUnwanted`. */
  const recentlyAsked = new Set<string>()
  /** Open while late grants are possible, so that an idle runner needs no timer for `releaseUnwanted`. */
  const cleanupNeeded = Latch.makeUnsafe()
  let request: Fiber.Fiber<void> | undefined
  /** Set when `awaitExtension` dies or is interrupted. `holds` then denies all shards, even those with valid leases. */
  let hasRefreshFailed = false

  const isRequesting = () => request !== undefined && request.pollUnsafe() === undefined

  /** Returns the leases that last for more than the given number of milliseconds. */
  const leasesValidFor = Effect.fnUntraced(function*(millis: number) {
    const until = (yield* Clock.currentTimeMillis) + millis
    const names = new Set<string>()
    for (const { expiresAt, name } of yield* lease.held) {
      if (DateTime.toEpochMillis(expiresAt) > until) names.add(name)
    }
    return names
  })

  const areAllValidFor = (millis: number) =>
    Effect.map(leasesValidFor(millis), (names) => [...hosted].every((name) => names.has(name)))

  /**
   * Waits until the leases of all hosted shards last beyond the next call of `refresh`. A lease with less time left is
   * not given up immediately, because a slow store may still extend it. For example, with an `interval` of 300 ms, the
   * wait begins if a lease has at most 350 ms left. If only 70 ms are left, the effect stops waiting, and dies.
   *
   * It dies instead of failing with an error, because Effect Cluster would retry after an error, and would keep the
   * entities running until the lease has expired.
   */
  const awaitExtension = Effect.gen(function*() {
    while (true) {
      const isExtended = yield* areAllValidFor(margin)
      if (isExtended) break
      const hasTimeToWait = yield* areAllValidFor(stopTime + checkInterval)
      if (!hasTimeToWait) {
        return yield* Effect.die(lockError("the leases of this runner were not extended in time"))
      }
      yield* Effect.sleep(checkInterval)
    }
    hasRefreshFailed = false
  }).pipe(Effect.onError(() => Effect.sync(() => {
    hasRefreshFailed = true
  })))

  const release = (names: ReadonlyArray<string>) => {
    for (const name of names) {
      hosted.delete(name)
      requested.delete(name)
    }
    return names.length === 0 ? Effect.void : Effect.ignore(lease.release(names))
  }

  /** Releases late grants that Effect Cluster no longer asks for, so that the right runner can take them. */
  const releaseOthers = (needed: ReadonlySet<string>) => {
    const unwanted = [...requested].filter((name) => !needed.has(name))
    for (const name of unwanted) requested.delete(name)
    return release(unwanted.filter(lease.holds))
  }

  /** Asks for leases in a fiber that outlives the caller, because a store can be slower than Effect's timeout. */
  const ask = Effect.fnUntraced(function*(names: ReadonlyArray<string>) {
    const hasLateGrant = names.some((name) => requested.has(name) && lease.holds(name))
    for (const name of names) {
      recentlyAsked.add(name)
      if (!hosted.has(name)) requested.add(name)
    }
    cleanupNeeded.openUnsafe()
    // Release the late grants for shards that are not in `names`, because each call of `acquire` names all shards that
    // Effect Cluster still wants. A release happens only between two requests to the store, and this line runs at such
    // a moment, just before the next request. The periodic cleanup below (`releaseUnwanted`) is not enough: with a slow
    // store, it nearly always finds a request open, and then does nothing.
    if (!isRequesting()) yield* Effect.forkIn(releaseOthers(new Set(names)), scope, { startImmediately: true })
    // Return a late grant at once, because the wait for a new request could time out again.
    if (hasLateGrant) return
    if (!isRequesting()) request = yield* Effect.forkIn(Effect.ignore(lease.acquire(names)), scope)
    yield* Fiber.await(request!)
  })

  /** Releases the late grants that Effect Cluster has not asked for since the last run of this effect. */
  const releaseUnwanted = Effect.suspend(() => {
    if (isRequesting()) return Effect.void
    const released = releaseOthers(recentlyAsked)
    recentlyAsked.clear()
    if (requested.size === 0) cleanupNeeded.closeUnsafe()
    return released
  })
  yield* Effect.forkScoped(Effect.forever(cleanupNeeded.whenOpen(Effect.delay(releaseUnwanted, 2 * interval))))

  return {
    /** Returns the leases that the runner must extend. */
    names: () => [...hosted, ...requested].filter(lease.holds),

    holds: (shard: ShardId) => !hasRefreshFailed && lease.holds(shard.toString()),

    acquire: Effect.fnUntraced(function*(shards: ReadonlyArray<ShardId>) {
      yield* ask(shards.map(String))
      const valid = yield* leasesValidFor(margin)
      const acquired = shards.filter((shard) => valid.has(String(shard)))
      // A failed refresh no longer matters when Effect Cluster has released all shards that it had then.
      if (hosted.size === 0) hasRefreshFailed = false
      for (const name of acquired.map(String)) {
        hosted.add(name)
        requested.delete(name)
      }
      return acquired
    }),

    /**
     * Returns those of the given shards that this runner still hosts. If a lease is about to end, it dies instead, so
     * that Effect Cluster stops all entities immediately.
     *
     * Omitting the shard of that lease from the result would not be safe. Effect Cluster would let the shard's entities
     * finish their calls for up to `entityTerminationTimeout` (15 s by default), long after the lease has ended.
     */
    refresh: Effect.fnUntraced(function*(shards: ReadonlyArray<ShardId>) {
      if (shards.length === 0) return []
      yield* awaitExtension
      return shards.filter((shard) => hosted.has(String(shard)))
    }),

    release: (shard: ShardId) => Effect.suspend(() => release([String(shard)])),

    releaseAll: Effect.suspend(() => release([...hosted, ...requested]))
  }
})
