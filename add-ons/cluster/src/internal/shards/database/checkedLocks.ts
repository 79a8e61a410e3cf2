/**
 * Wraps the shard locks of another `RunnerStorage`, so that a slow database does not make the runner lose its shards.
 *
 * Effect Cluster uses one setting both as the interval at which it calls `refresh` to confirm its locks, and as the
 * timeout of its calls for these locks. The interval must be short, such as 500 ms, so that entities stop soon after a
 * lock is lost. But then a single query that takes 600 ms would stop all entities.
 *
 * So this module checks the locks in the background. Each successful **check** lets the runner use its locks for
 * `lockTimeout`, counted from the start of the check. A regular `refresh` only compares that expiry time with the
 * clock.
 *
 * A slow `acquire` also continues in the background after its timeout. The next `acquire` returns the locks that it has
 * got.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import * as Clock from "effect/Clock"
import type { PersistenceError } from "effect/cluster/ClusterError"
import type { RunnerAddress } from "effect/cluster/RunnerAddress"
import type { RunnerStorage } from "effect/cluster/RunnerStorage"
import type { ShardId } from "effect/cluster/ShardId"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Schedule from "effect/Schedule"
import * as Semaphore from "effect/Semaphore"
import { lockError, lockTimes } from "../../locks.ts"
import { makeWarnOnFailure } from "../../warnOnFailure.ts"
import { poll } from "./polling.ts"
import type { Times } from "./times.ts"

/** A lock that the storage has granted. Each grant is a new object, so a late answer cannot change a newer grant. */
interface Grant {
  readonly shard: ShardId
  /**
   * The expiry time on the monotonic clock, in milliseconds. An expired grant is never extended, because the runner may
   * already have refused calls for the shard. A grant is `Ended` if the runner has given it up, or a check has not
   * confirmed it.
   */
  expiresAt: number | "Ended"
  /**
   * Whether `acquire` has returned the grant to Effect Cluster. This is false if the storage has answered only after
   * the timeout of `acquire`. The next call of `acquire` can then return the grant.
   */
  isDelivered: boolean
}

/**
 * A grant that arrives after the timeout of `acquire` is released if no further call of `acquire` returns it within
 * this time.
 */
const deliveryTimeout = "2 seconds"

/** The result of the last check. After a success, the storage counts as available until the given time. */
type LastCheck =
  | { readonly _tag: "None" }
  | { readonly _tag: "Succeeded"; readonly availableUntil: number }
  | { readonly _tag: "Failed" }

/** The current grant of each shard. A grant stays here after it has expired or ended, until the shard is released. */
class Grants {
  readonly #byShard = new Map<string, Grant>()
  readonly #now: () => number

  constructor(now: () => number) {
    this.#now = now
  }

  all(): ReadonlyArray<Grant> {
    return [...this.#byShard.values()]
  }

  of(shards: ReadonlyArray<ShardId>): ReadonlyArray<Grant> {
    return shards.flatMap((shard) => this.#byShard.get(String(shard)) ?? [])
  }

  /** Returns whether the runner may use the lock of the shard now. */
  holds(shard: ShardId): boolean {
    const grant = this.#byShard.get(String(shard))
    return grant !== undefined && grant.expiresAt !== "Ended" && this.#now() < grant.expiresAt
  }

  /** Returns false if the shard has been released or granted again since this grant. */
  isCurrent(grant: Grant): boolean {
    return this.#byShard.get(String(grant.shard)) === grant
  }

  add(shard: ShardId, expiresAt: number): Grant {
    const grant = { shard, expiresAt, isDelivered: false }
    this.#byShard.set(String(shard), grant)
    return grant
  }

  /** Extends those of the asked grants that the storage has confirmed before their expiry, and ends the others. */
  extendOrEnd(asked: ReadonlyArray<Grant>, confirmed: ReadonlyArray<ShardId>, until: number): void {
    const confirmedNames = new Set(confirmed.map(String))
    for (const grant of asked) {
      if (grant.expiresAt === "Ended") continue
      const isKept = confirmedNames.has(String(grant.shard)) && this.#now() < grant.expiresAt
      grant.expiresAt = isKept ? Math.max(grant.expiresAt, until) : "Ended"
    }
  }

  end(grants: ReadonlyArray<Grant>): void {
    for (const grant of grants) grant.expiresAt = "Ended"
  }

  delete(shard: ShardId): void {
    this.#byShard.delete(String(shard))
  }

  clear(): void {
    this.#byShard.clear()
  }
}

export const make = Effect.fnUntraced(function*(storage: RunnerStorage["Service"], times: Times) {
  const clock = yield* Clock.Clock
  const scope = yield* Effect.scope
  const warnIfAcquireFails = makeWarnOnFailure("could not acquire shard locks. Check the database")
  const { expiration, interval } = lockTimes(yield* ShardingConfig)
  const now = () => monotonicMillis(clock)

  const grants = new Grants(now)
  const holds = (shard: ShardId) => grants.holds(shard)
  const acquiring = yield* Semaphore.make(1)
  /**
   * The address of this runner. The variable keeps its value after `unregister`, because stopping entities still need
   * their locks.
   */
  let ownAddress: RunnerAddress | undefined
  let lastCheck: LastCheck = { _tag: "None" }
  const isAvailable = () =>
    lastCheck._tag === "None" || (lastCheck._tag === "Succeeded" && now() < lastCheck.availableUntil)

  /** Asks the storage whether the runner still has these locks. If the storage fails, all of them count as lost. */
  const check = Effect.fnUntraced(function*(address: RunnerAddress, asked: ReadonlyArray<Grant>) {
    const until = now() + times.lockTimeout
    const confirmed = yield* storage.refresh(address, asked.map(({ shard }) => shard)).pipe(
      Effect.retry({ times: 5, schedule: Schedule.spaced("50 millis") }),
      Effect.timeout(expiration),
      Effect.onError(() =>
        Effect.sync(() => {
          lastCheck = { _tag: "Failed" }
          grants.end(asked)
        })
      )
    )
    lastCheck = { _tag: "Succeeded", availableUntil: until }
    grants.extendOrEnd(asked, confirmed, until)
  })

  /**
   * Returns the grants for the next background check. After a failed check, it leaves out the expired grants, because a
   * storage may fail each refresh of a lost lock, as the storage of leases does. The runner would then never recover:
   * Effect Cluster releases its lost locks only after a check has succeeded.
   */
  const grantsToCheck = () => {
    const hasCheckFailed = lastCheck._tag === "Failed"
    return grants.all().filter(({ shard }) => !hasCheckFailed || holds(shard))
  }

  const checks = yield* poll(
    Effect.suspend(() => ownAddress === undefined ? Effect.void : check(ownAddress, grantsToCheck())),
    times.checkInterval
  )

  // Runs a call to the storage in a separate fiber, so that Effect Cluster's timeout does not interrupt it. After an
  // interruption or an error, the SQL storage replaces its database session, and so loses all locks. An error can still
  // occur, so it triggers an early check of the locks.
  const runDetached = <A>(call: Effect.Effect<A, PersistenceError>) =>
    Effect.flatMap(Effect.forkIn(Effect.onError(call, () => checks.runSoon), scope), Fiber.join)

  const release = (address: RunnerAddress, shard: ShardId) =>
    Effect.suspend(() => {
      grants.delete(shard)
      return runDetached(storage.release(address, shard))
    })

  /** After `deliveryTimeout`, releases those of the grants that no call of `acquire` has returned. */
  const releaseUndelivered = Effect.fnUntraced(function*(address: RunnerAddress, granted: ReadonlyArray<Grant>) {
    for (const grant of granted) {
      if (grant.isDelivered || !grants.isCurrent(grant)) continue
      yield* Effect.ignore(release(address, grant.shard))
    }
  }, (effect) => Effect.delay(acquiring.withPermit(effect), deliveryTimeout))

  const request = Effect.fnUntraced(function*(address: RunnerAddress, shards: ReadonlyArray<ShardId>) {
    // If an earlier `acquire` has timed out and its grants have arrived since, send no request, so that this `acquire`
    // returns those grants immediately. A new request could time out again, and leave them undelivered.
    const hasUndeliveredGrant = grants.of(shards).some(({ isDelivered, shard }) => !isDelivered && holds(shard))
    if (hasUndeliveredGrant) return
    const expiresAt = now() + times.lockTimeout
    const locked = yield* storage.acquire(address, shards)
    const granted = locked.map((shard) => grants.add(shard, expiresAt))
    if (granted.length > 0) yield* Effect.forkIn(releaseUndelivered(address, granted), scope)
  })

  return {
    holds,
    release,
    /** Starts the checks, which are also the runner's heartbeat. */
    start: (address: RunnerAddress) => Effect.sync(() => {
      ownAddress = address
    }),
    acquire: Effect.fnUntraced(function*(address: RunnerAddress, shards: Iterable<ShardId>) {
      const asked = [...shards]
      // Wait for the previous request here, where a timeout can still interrupt the call. Otherwise, requests would
      // pile up while the database stalls.
      yield* acquiring.withPermit(Effect.void)
      yield* runDetached(acquiring.withPermit(warnIfAcquireFails(request(address, asked)))).pipe(
        // Only log the error, and do not fail. Effect Cluster retries soon if `acquire` returns no locks, but waits for
        // 10 s if `acquire` fails.
        Effect.catch(() => Effect.void)
      )
      const acquired = asked.filter(holds)
      for (const grant of grants.of(acquired)) grant.isDelivered = true
      return acquired
    }),
    refresh: Effect.fnUntraced(function*(address: RunnerAddress, shards: Iterable<ShardId>) {
      const asked = [...shards]
      // A refresh of a single shard does query the storage, because Effect Cluster makes such a refresh before it
      // stores a reply. Wait only briefly for the answer, and then decide by the clock, because Effect Cluster drops
      // the reply if this call times out.
      if (asked.length === 1 && holds(asked[0]!)) {
        const answer = yield* Effect.forkIn(check(address, grants.of(asked)), scope)
        yield* Effect.timeoutOption(Fiber.await(answer), interval / 2)
      }
      const hasLostOne = grants.of(asked).some(({ shard }) => !holds(shard))
      // A refresh without shards only asks whether the storage works.
      const isConfirmed = asked.length === 0 ? isAvailable() : !hasLostOne
      if (isConfirmed) return asked.filter(holds)
      // Give up all locks and fail, because Effect Cluster then stops all entities immediately. Omitting a lost shard
      // from the result would not be safe: Effect Cluster would let its entities finish their calls for up to
      // `entityTerminationTimeout` (15 s by default).
      grants.end(grants.all())
      return yield* lockError(
        `the database has ended this runner's locks, or has not confirmed them for ${times.lockTimeout} ms`
      )
    }),
    releaseAll: (address: RunnerAddress) =>
      acquiring.withPermit(Effect.suspend(() => {
        grants.clear()
        return storage.releaseAll(address)
      }))
  }
})
