/**
 * Shard locks as leases.
 *
 * The runner extends the leases in the background. This module answers Effect Cluster's frequent lock checks locally,
 * by comparing expiry times with the clock. A check therefore does not fail because of a lost message, and a shard
 * stays for nearly the whole duration of its lease.
 *
 * A slow store can grant a lease after Effect Cluster's call to `acquire` has timed out. Such a **late grant** is
 * returned by the next call, or released if Effect Cluster no longer asks for the shard.
 */
import { Lease } from "@effect-gossip/core/lease/Lease"
import * as Clock from "effect/Clock"
import type { ShardId } from "effect/cluster/ShardId"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import { lockError } from "../locks/locks.ts"

/** The entities stop this many milliseconds before their leases end. */
const stopTime = 50

/** The time between two checks of a lease that is about to end, in milliseconds. */
const checkInterval = 20

/** @param interval the time between two refreshes by Effect Cluster, and its timeout for `acquire`, in milliseconds */
export const make = Effect.fnUntraced(function*(interval: number) {
  const lease = yield* Lease
  const scope = yield* Effect.scope
  const margin = interval + stopTime
  /** The shards that Effect Cluster has got, and has not released. */
  const hosted = new Set<string>()
  /** The shards that Effect Cluster has asked for, but has not got. Their leases can still arrive as late grants. */
  const requested = new Set<string>()
  /** The shards that Effect Cluster has asked for since the last call of `releaseUnwanted`. */
  const wanted = new Set<string>()
  const hasRequested = Latch.makeUnsafe()
  let request: Fiber.Fiber<void> | undefined
  let isFailing = false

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
   * Waits until all leases last beyond the next check by Effect Cluster. The wait is needed because a slow store
   * extends them only shortly before they expire. If a lease is about to expire, this effect dies. It uses a defect
   * instead of an error, because Effect Cluster would retry after an error, and keep the entities running until the
   * lease has expired.
   */
  const awaitExtension = Effect.gen(function*() {
    while (!(yield* areAllValidFor(margin))) {
      if (!(yield* areAllValidFor(stopTime + checkInterval))) {
        return yield* Effect.die(lockError("the leases of this runner were not extended in time"))
      }
      yield* Effect.sleep(checkInterval)
    }
    isFailing = false
  }).pipe(Effect.onError(() => Effect.sync(() => {
    isFailing = true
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
      wanted.add(name)
      if (!hosted.has(name)) requested.add(name)
    }
    hasRequested.openUnsafe()
    // Each call of `acquire` names all shards that Effect Cluster still wants, so late grants for other shards can be
    // released. Release them here too. `releaseUnwanted` does nothing while a request is open, and with a slow store a
    // request is nearly always open.
    if (!isRequesting()) yield* Effect.forkIn(releaseOthers(new Set(names)), scope, { startImmediately: true })
    if (hasLateGrant) return
    if (!isRequesting()) request = yield* Effect.forkIn(Effect.ignore(lease.acquire(names)), scope)
    yield* Fiber.await(request!)
  })

  /** Releases the late grants that Effect Cluster has not asked for since the last run of this effect. */
  const releaseUnwanted = Effect.suspend(() => {
    if (isRequesting()) return Effect.void
    const released = releaseOthers(wanted)
    wanted.clear()
    if (requested.size === 0) hasRequested.closeUnsafe()
    return released
  })
  yield* Effect.forkScoped(Effect.forever(hasRequested.whenOpen(Effect.delay(releaseUnwanted, 2 * interval))))

  return {
    /** Returns the leases that the runner must extend. */
    names: () => [...hosted, ...requested].filter(lease.holds),

    holds: (shard: ShardId) => !isFailing && lease.holds(shard.toString()),

    acquire: Effect.fnUntraced(function*(shards: ReadonlyArray<ShardId>) {
      yield* ask(shards.map(String))
      const valid = yield* leasesValidFor(margin)
      const acquired = shards.filter((shard) => valid.has(String(shard)))
      if (hosted.size === 0) isFailing = false
      for (const name of acquired.map(String)) {
        hosted.add(name)
        requested.delete(name)
      }
      return acquired
    }),

    /**
     * Dies if a lease is about to end, so that Effect Cluster stops all entities immediately. If the result only left
     * out the shard, its entities could run for 15 more seconds.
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
