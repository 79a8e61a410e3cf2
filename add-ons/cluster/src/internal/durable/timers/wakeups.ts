/**
 * Wakes durable entities when their timers are due. A **wake-up** loads an entity, and runs its due timers.
 *
 * The runner keeps a schedule of the next few seconds in memory, and fills it by polling the store. A commit adds its
 * timers to the schedule directly. So a new timer does not wait for a poll, and polls can be rare. Each entity type has
 * its own schedule and limits, so that its backlog delays no other type.
 */
import { monotonicMillis } from "@effect-gossip/lease/internal"
import * as Cause from "effect/Cause"
import { Clock } from "effect/Clock"
import type { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import * as FiberSet from "effect/FiberSet"
import * as Semaphore from "effect/Semaphore"
import type { Due, DueQuery, EntityStore } from "../../../EntityStore.ts"
import { reasonOf } from "../../messages/errors.ts"
import { escapeType, typeOf } from "../../names.ts"
import { CurrentRunner, isTestClient, otherShards } from "../../shards/currentRunner.ts"
import * as Crashes from "./crashes.ts"
import * as FailingTimers from "./failingTimers.ts"

// times are in milliseconds
const pollInterval = 5000
/**
 * A runner polls as soon as it has new shards. It checks its own list of shards at this interval, which needs no query.
 */
const shardCheckInterval = 500
/**
 * The time between two sweeps. A sweep cleans expired records in the store, and looks for overdue timers in all shards.
 * The regular poll skips the shards of other runners, and so can miss an entity whose shard group a deploy has changed,
 * because its row still names the old shard.
 */
const sweepInterval = 60_000
const queryTimeout = 10_000
/**
 * The poll rounds times up to a multiple of this step. Entities then wake together, and share the batches in which they
 * are loaded and written.
 */
const wakeStep = 50
/** The longest single sleep. A sleep does not notice a jump of the wall clock, so the clock is read again after it. */
const maxSleep = 1000

const pageSize = 1000
/**
 * The poll of a type pauses while its schedule has this many entities. Commits stop adding to the schedule at twice
 * this number.
 */
const maxScheduled = 10_000
/** Maximum number of running wake-ups of one type. Each runs the timers of one entity that were due when it began. */
const maxAwake = 2048
/**
 * Maximum number of wake-ups that start in one iteration of the event loop. Without this limit, a backlog could block the
 * loop until the runner loses its shard locks.
 */
const maxPerTurn = 32

type Wake = (key: string) => Effect.Effect<void, { readonly _tag: string }>

interface Type {
  readonly wake: Wake
  readonly awake: Semaphore.Semaphore
  readonly scheduled: Map<string, { readonly at: number; readonly fiber: Fiber.Fiber<void> }>
  /** Whether this type is reading a backlog from the store, page by page. The regular poll skips the type meanwhile. */
  isReadingBacklog: boolean
}

/** Whether a failure to load an entity is permanent, which means that it lasts until the row or the code changes. */
const isBroken = (cause: Cause.Cause<unknown>) => {
  const reason = reasonOf(Cause.squash(cause))
  return Cause.hasDies(cause) || (reason !== undefined && reason._tag !== "StoreUnavailable")
}

const orLog = Effect.catchCause((cause) => Effect.logDebug("could not poll the entity store", cause))

export const make = Effect.fnUntraced(function*(store: EntityStore["Service"], sharding: Sharding["Service"]) {
  const clock = yield* Clock
  const node = yield* CurrentRunner
  const failing = yield* FailingTimers.make(node)
  const runFork = yield* FiberSet.makeRuntime()
  const awaitTurn = Semaphore.makeUnsafe(maxPerTurn).withPermit(Effect.yieldNow)
  const types = new Map<string, Type>()
  const now = () => clock.currentTimeMillisUnsafe()
  // Effect's test client and `EntityTest` get no polling loops, because a test can advance its clock by years, which
  // would cause millions of polls. The schedule holds all timers instead. It misses none, because the process of the
  // test is the only writer.
  const usesTestClient = isTestClient(sharding)
  const horizon = usesTestClient ? Number.MAX_SAFE_INTEGER : 2 * pollInterval
  const capacity = usesTestClient ? Infinity : maxScheduled
  const crashes = usesTestClient ? undefined : Crashes.make(clock, node !== undefined)

  const pause = (key: string, cause: Cause.Cause<unknown>) => {
    const failures = (failing.get(key)?.failures ?? 0) + 1
    failing.set(key, key, failures, FailingTimers.pauseAfter(failures))
    schedule(key, now())
    return Effect.logWarning(`could not load ${key} for its timers`, cause)
  }

  // Wakes an entity. After a permanent failure (see `isBroken`), it retries with a growing pause. Other failures need
  // no handling, because the next poll finds the entity again.
  const wake = ({ scheduled }: Type, key: string) =>
    Effect.suspend(() => {
      scheduled.delete(key)
      return types.get(typeOf(key))?.wake(key) ?? Effect.void
    }).pipe(Effect.matchCauseEffect({
      onSuccess: () => Effect.sync(() => {
        failing.delete(key)
      }),
      onFailure: (cause) => isBroken(cause) ? pause(key, cause) : Effect.void
    }))

  const sleepUntil = (at: number): Effect.Effect<void> =>
    Effect.suspend(() => {
      const rest = Math.min(at - now(), usesTestClient ? Infinity : maxSleep)
      return rest <= 0 ? Effect.void : Effect.andThen(Effect.sleep(rest), sleepUntil(at))
    })

  /**
   * Schedules a wake-up. Only the earliest time of each entity is kept. A needless wake-up is harmless, and each
   * wake-up schedules the next one.
   */
  const schedule = (key: string, time: number): void => {
    const type = types.get(typeOf(key))
    if (type === undefined) return
    const { awake, scheduled } = type
    const paused = (failing.get(key)?.nextAttempt ?? -Infinity) - monotonicMillis(clock)
    const at = paused > 0 ? Math.max(time, Math.ceil(now() + paused)) : time
    const former = scheduled.get(key)
    if (at - now() > horizon) return
    const isScheduleFull = former === undefined && scheduled.size >= 2 * capacity
    const isScheduledEarlier = former !== undefined && former.at <= at
    if (isScheduleFull || isScheduledEarlier) return
    former?.fiber.interruptUnsafe()
    const run = Effect.yieldNow.pipe(
      Effect.andThen(sleepUntil(at)),
      Effect.andThen(awake.withPermit(Effect.andThen(awaitTurn, wake(type, key))))
    )
    scheduled.set(key, { at, fiber: runFork(run) })
  }

  /** Reads one page of due rows, and schedules their wake-ups. Returns the last row if more pages can follow. */
  const readPage = Effect.fnUntraced(function*(query: DueQuery) {
    const page = yield* Effect.timeout(store.due(query), queryTimeout)
    for (const { key, wake } of page) {
      schedule(key, usesTestClient || wake < 0 ? wake : Math.ceil(wake / wakeStep) * wakeStep)
    }
    return page.length < pageSize ? undefined : page.at(-1)
  })

  const readBacklog = Effect.fnUntraced(function*({ scheduled }: Type, query: DueQuery) {
    for (let after: Due | undefined = query.after; after !== undefined; after = yield* readPage({ ...query, after })) {
      while (scheduled.size >= capacity) yield* Effect.sleep(100)
    }
  })

  /**
   * Reads the timers that are due up to `until`. One query reads the first page for all types. If that page is full,
   * each type reads its further pages in a fiber of its own.
   */
  const poll = Effect.fnUntraced(function*(shards: ReadonlyArray<string> | undefined, until: number) {
    const current = [...types].filter(([, { isReadingBacklog }]) => !isReadingBacklog)
    if (shards?.length === 0 || current.length === 0) return
    const except = shards && otherShards(node, new Set(shards))
    const query = { shards: undefined, except, until: Math.floor(until), limit: pageSize }
    const after = yield* readPage({ ...query, types: current.map(([name]) => name), after: undefined })
    if (after === undefined) return
    for (const [name, type] of current.filter(([, { isReadingBacklog }]) => !isReadingBacklog)) {
      type.isReadingBacklog = true
      const backlog = orLog(readBacklog(type, { ...query, types: [name], after }))
      runFork(Effect.map(backlog, () => {
        type.isReadingBacklog = false
      }))
    }
  })

  let polled = { at: -Infinity, shards: new Set<string>() }
  const pollIfNeeded = Effect.gen(function*() {
    const shards = node?.hostableShards.filter(sharding.hasShardId).map(String)
    crashes?.onShards(shards ?? [])
    const at = monotonicMillis(clock)
    const isNeeded = at - polled.at >= pollInterval || shards?.some((shard) => !polled.shards.has(shard)) === true
    if (isNeeded) yield* poll(shards, now() + horizon)
    polled = { at: isNeeded ? at : polled.at, shards: new Set(shards) }
  })

  const sweep = Effect.gen(function*() {
    while ((yield* Effect.timeout(store.collect(pageSize), queryTimeout)) >= pageSize) yield* Effect.sleep(100)
    if (node?.hostableShards.some(sharding.hasShardId) === true) yield* poll(undefined, now() - sweepInterval)
  })

  const every = <E>(interval: number, task: Effect.Effect<void, E>) =>
    task.pipe(
      orLog,
      Effect.delay(interval),
      Effect.forever,
      Effect.forkScoped
    )
  if (!usesTestClient) {
    yield* every(node === undefined ? pollInterval : shardCheckInterval, pollIfNeeded)
    yield* every(sweepInterval, sweep)
  }

  return {
    crashes,
    failing,
    schedule,
    /** Adds a type until the scope closes. */
    register: Effect.fnUntraced(function*(type: string, wake: Wake) {
      types.set(escapeType(type), {
        wake,
        awake: Semaphore.makeUnsafe(maxAwake),
        scheduled: new Map(),
        isReadingBacklog: false
      })
      yield* Effect.addFinalizer(() => Effect.sync(() => types.delete(escapeType(type))))
      polled = { at: -Infinity, shards: new Set() }
      if (usesTestClient) yield* Effect.ignore(poll(undefined, horizon))
    })
  }
})

export type Wakeups = Effect.Success<ReturnType<typeof make>>
