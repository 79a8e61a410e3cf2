/**
 * Polls the store for entities whose timers are due soon, and passes them to the schedule in `wakeups.ts`. The entities
 * that do not fit into the first page of a poll are called the **backlog**.
 *
 * A page here is the result of one query. `../README.md` defines the term _wake-up_. "Timer" includes tasks.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import type { Clock } from "effect/Clock"
import type { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"
import type { Due, DueQuery, EntityStore } from "../../../EntityStore.ts"
import { typeOf } from "../../names.ts"
import { type LocalRunner, otherShards } from "../../shards/currentRunner.ts"
import { makeWarnOnFailure } from "../../warnOnFailure.ts"
import type * as Crashes from "./crashes.ts"
import type { TaskPlaces } from "./taskPlaces.ts"

// All times in this file are in milliseconds.

export const pollInterval = 5000
/**
 * A runner polls as soon as it has new shards. It checks its own list of shards at this interval, which needs no query.
 */
const shardCheckInterval = 500
/**
 * The time between two sweeps. A sweep cleans expired records in the store, and looks for overdue timers in all shards.
 * The regular poll skips the shards of other runners. So it can miss an entity that a deploy has moved to another shard
 * group, because its row still names the old shard.
 */
const sweepInterval = 60_000
const queryTimeout = 10_000

const pageSize = 1000

/** The pause before a backlog checks again for room in the schedule, and between two pages of a cleanup. */
const pagePause = 100

export interface Settings {
  /** The schedule holds the timers that are due within this many milliseconds. */
  readonly horizon: number
  /** The poll of a type pauses while its schedule has this many entities. Commits can fill it to twice this number. */
  readonly capacity: number
  /** Returns the time of the wake-up for a timer that a poll has found. */
  readonly roundTime: (time: number) => number
}

export interface PolledType {
  /** The entities that wait for their wake-up, by key. */
  readonly scheduled: ReadonlyMap<string, unknown>
  readonly taskPlaces: TaskPlaces
  /** Whether this type is reading a backlog from the store, page by page. The regular poll skips the type meanwhile. */
  isReadingBacklog: boolean
}

interface Options {
  readonly store: EntityStore["Service"]
  readonly sharding: Sharding["Service"]
  readonly clock: Clock
  /** Absent under Effect's test runners. Each poll then covers all shards. */
  readonly runner: LocalRunner | undefined
  readonly settings: Settings
  readonly types: ReadonlyMap<string, PolledType>
  readonly schedule: (key: string, time: number) => void
  /** The detection of timers that crash their process. It needs to know since when this runner has each shard. */
  readonly crashes: ReturnType<typeof Crashes.make> | undefined
  readonly runFork: (task: Effect.Effect<void>) => void
}

type Shards = "All" | { readonly hosted: ReadonlyArray<string> }

export const make = ({ clock, crashes, runFork, runner, schedule, settings, sharding, store, types }: Options) => {
  const { capacity, horizon, roundTime } = settings
  const now = () => clock.currentTimeMillisUnsafe()
  const warnIfPollFails = makeWarnOnFailure(
    "could not poll the entity store, so timers and tasks can be late. Check the database"
  )
  const warnIfCleanupFails = makeWarnOnFailure(
    "could not delete the expired records of the entity store, so its tables grow. Check the database"
  )

  /** Reads one page of due rows, and schedules their wake-ups. Returns the last row if more pages can follow. */
  const readPage = Effect.fnUntraced(function*(query: DueQuery) {
    const page = yield* warnIfPollFails(Effect.timeout(store.due(query), queryTimeout))
    for (const { key, wake } of page) {
      schedule(key, roundTime(types.get(typeOf(key))?.taskPlaces.wakeTimeOf(key, wake) ?? wake))
    }
    return page.length < pageSize ? undefined : page.at(-1)
  })

  const readBacklog = Effect.fnUntraced(function*({ scheduled }: PolledType, query: DueQuery) {
    let after: Due | undefined = query.after
    while (after !== undefined) {
      while (scheduled.size >= capacity) yield* Effect.sleep(pagePause)
      after = yield* readPage({ ...query, after })
    }
  })

  /**
   * Reads the timers that are due up to `until`. One query reads the first page for all types. If that page is full,
   * each type reads its further pages in a fiber of its own.
   */
  const poll = Effect.fnUntraced(function*(shards: Shards, until: number) {
    const polledTypes = [...types].filter(([, { isReadingBacklog }]) => !isReadingBacklog)
    const hasNoShards = shards !== "All" && shards.hosted.length === 0
    if (hasNoShards || polledTypes.length === 0) return
    const except = shards === "All" ? undefined : otherShards(runner, new Set(shards.hosted))
    const query = { shards: undefined, except, until: Math.floor(until), limit: pageSize }
    const after = yield* readPage({ ...query, types: polledTypes.map(([name]) => name), after: undefined })
    if (after === undefined) return
    for (const [name, type] of polledTypes) {
      // Check again, because another poll may have started to read this backlog during the query.
      if (type.isReadingBacklog) continue
      type.isReadingBacklog = true
      const backlog = Effect.exit(readBacklog(type, { ...query, types: [name], after }))
      runFork(Effect.map(backlog, () => {
        type.isReadingBacklog = false
      }))
    }
  })

  /** Another owner of the shard, or a write with an unknown result, may have given a timer to a waiting entity. */
  const forgetTimers = (): void => {
    for (const { taskPlaces } of types.values()) taskPlaces.forgetTimers()
  }

  /** The start of the last regular poll. Without this time, the next check polls at once. */
  let polledAt: number | undefined
  let knownShards = new Set<string>()
  const pollIfNeeded = Effect.gen(function*() {
    const hosted = runner?.hostableShards.filter(sharding.hasShardId).map(String) ?? []
    crashes?.onShards(hosted)
    const startedAt = monotonicMillis(clock)
    const isDue = polledAt === undefined || startedAt - polledAt >= pollInterval
    const hasNewShard = hosted.some((shard) => !knownShards.has(shard))
    if (hasNewShard) forgetTimers()
    if (isDue || hasNewShard) {
      yield* poll(runner === undefined ? "All" : { hosted }, now() + horizon)
      polledAt = startedAt
    }
    knownShards = new Set(hosted)
  })

  const cleanUp = Effect.gen(function*() {
    while (true) {
      const cleaned = yield* Effect.timeout(store.collect(pageSize), queryTimeout)
      const mayHaveMore = cleaned >= pageSize
      if (!mayHaveMore) break
      yield* Effect.sleep(pagePause)
    }
  })

  const sweep = Effect.gen(function*() {
    forgetTimers()
    // Look for overdue timers even if the cleanup fails.
    yield* Effect.exit(warnIfCleanupFails(cleanUp))
    const hostsAnyShard = runner !== undefined && runner.hostableShards.some(sharding.hasShardId)
    if (hostsAnyShard) yield* poll("All", now() - sweepInterval)
  })

  /** Repeats a task, also after a failure. The queries of the task log their own failures. */
  const every = <E>(interval: number, task: Effect.Effect<void, E>) =>
    task.pipe(
      Effect.exit,
      Effect.delay(interval),
      Effect.forever,
      Effect.forkScoped
    )

  return {
    poll,
    /** Polls and sweeps in the background, until the scope closes. */
    start: Effect.andThen(
      every(runner === undefined ? pollInterval : shardCheckInterval, pollIfNeeded),
      every(sweepInterval, sweep)
    ),
    /** Makes the next check of the shards poll the store, even if the last poll was recent. */
    pollSoon: () => {
      polledAt = undefined
      knownShards = new Set()
    }
  }
}
