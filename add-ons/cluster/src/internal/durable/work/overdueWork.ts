/**
 * Counts the durable entities whose timers or tasks are late. In this file, "timer" includes tasks. It queries the store, so the count does not depend on the code
 * that runs the timers. Through this query, an idle runner also notices that its store is unavailable.
 *
 * A new task is due right after its commit. Its row does not say how late it is, so it counts
 * only if two queries in a row find it waiting.
 *
 * A row keeps the due time of a running timer until that timer commits. But a slow timer is not a late one, so such a
 * row counts only in two cases: a timer of the entity has started late since the last count, or is late and still waits.
 */
import { Clock } from "effect/Clock"
import { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"
import { escapeType, typeOf } from "../../names.ts"
import { CurrentRunner, storedShard } from "../../shards/currentRunner.ts"
import { wakeAtOnce } from "../../store/wakeTime.ts"
import { makeWarnOnFailure } from "../../warnOnFailure.ts"
import { dueAt, type StoredWork } from "../state/storedWork.ts"
import type { WatchedStore } from "../watchedStore.ts"
import type { FailingWork } from "./failingWork.ts"

/** Milliseconds between two counts. A timer also counts as late once it is overdue by this much. */
const interval = 5000

/** A count stops at this number of entities. */
const limit = 1000

/**
 * Number of successive counts with late timers after which the node reports a problem. One count is not enough, because
 * timers are late for a moment after a restart.
 */
const lateCountThreshold = 3

interface TypeCount {
  readonly type: string
  /** The number of entities with late timers. */
  count: number
  /** The number of successive counts that have found late timers. */
  streak: number
}

/** Returns the timers of an entity that are not running. */
export type WaitingWork = () => ReadonlyArray<StoredWork>

interface RunningTimer {
  readonly key: string
  readonly dueTime: number
  readonly waiting: WaitingWork
  /** Whether the timer has started late, and no count has seen this yet. */
  isNewlyLate: boolean
}

/** Identifies a timer by the two values that a query returns: the key of its entity, and its due time. */
const timerName = (key: string, dueTime: number) => `${dueTime} ${key}`

const isOutbox = (row: { readonly wake: number }) => row.wake === wakeAtOnce

export const make = Effect.fnUntraced(function*(store: WatchedStore, failing: FailingWork) {
  const clock = yield* Clock
  const sharding = yield* Sharding
  const node = yield* CurrentRunner
  const types = new Map<string, TypeCount>()
  const runningTimers = new Set<RunningTimer>()
  const warnOnFailure = makeWarnOnFailure(
    "could not count the late timers and tasks in the entity store. Check the database"
  )

  /** The keys of the entities in which the previous count has found a waiting new task. */
  let formerOutboxes = new Set<string>()

  const recordLate = (late: ReadonlyArray<{ readonly key: string }>) => {
    for (const [escapedType, entry] of types) {
      const lateOfType = late.filter(({ key }) => typeOf(key) === escapedType)
      entry.count = lateOfType.length
      // Ignore entities that fail to load, because they are reported as another problem.
      const hasUnexplainedDelay = lateOfType.some(({ key }) => failing.get(key) === undefined)
      entry.streak = hasUnexplainedDelay ? entry.streak + 1 : 0
    }
  }

  /** Returns the names of the running timers whose rows must not count. Timers up to the time `until` are late. */
  const excuseRunningTimers = (until: number) => {
    const lateKeys = new Set<string>()
    for (const timer of runningTimers) {
      if (timer.isNewlyLate || timer.waiting().some(({ at }) => at <= until)) lateKeys.add(timer.key)
      timer.isNewlyLate = false
    }
    const excused = [...runningTimers].filter(({ key }) => !lateKeys.has(key))
    return new Set(excused.map(({ dueTime, key }) => timerName(key, dueTime)))
  }

  const count = Effect.gen(function*() {
    const shards = node?.hostableShards.filter(sharding.hasShardId).map((shard) => storedShard(node, shard)) ?? []
    if (shards.length === 0 || types.size === 0) {
      formerOutboxes = new Set()
      return recordLate([])
    }
    const until = Math.floor(clock.currentTimeMillisUnsafe() - interval)
    const running = excuseRunningTimers(until)
    const query = { types: [...types.keys()], shards, until, after: undefined, limit: limit + running.size }
    const rows = yield* store.due(query)
    const waiting = rows.filter(({ key, wake }) => !running.has(timerName(key, wake)))
    const late = waiting.filter((row) => !isOutbox(row) || formerOutboxes.has(row.key))
    formerOutboxes = new Set(waiting.filter(isOutbox).map(({ key }) => key))
    recordLate(late.slice(0, limit))
  })

  /** Returns no types while the store fails, because that failure is reported as another problem. */
  const lateTypes = () =>
    store.isFailing() ? [] : [...types.values()].filter(({ streak }) => streak >= lateCountThreshold)

  if (node !== undefined) {
    yield* count.pipe(
      Effect.timeout(2 * interval),
      warnOnFailure,
      Effect.exit,
      Effect.delay(interval),
      Effect.forever,
      Effect.forkScoped
    )
    yield* node.status.addProblems(
      { kind: "TimersOverdue", severity: "Warning" },
      () =>
        lateTypes().map(({ type }) => ({
          nodes: [node.id],
          about: type,
          message: `Timers or tasks of ${type} keep starting more than ${interval / 1000} s late.`,
          remedy: "Check the commit time and the load of the runners, and look for slow handlers."
        }))
    )
  }

  return {
    /** Counts the entities of a type until the scope closes. Returns a function that reads their number. */
    add: Effect.fnUntraced(function*(type: string) {
      const entry = { type, count: 0, streak: 0 }
      types.set(escapeType(type), entry)
      yield* Effect.addFinalizer(() => Effect.sync(() => types.delete(escapeType(type))))
      return () => entry.count
    }),
    /** Runs an attempt of a timer. However long it runs, the timer counts as late at most once. */
    track: <A, E, R>(key: string, timer: StoredWork, attempt: Effect.Effect<A, E, R>, waiting: WaitingWork) =>
      Effect.suspend(() => {
        const isNewlyLate = clock.currentTimeMillisUnsafe() - timer.at >= interval
        const entry = { key, dueTime: dueAt(timer), waiting, isNewlyLate }
        runningTimers.add(entry)
        return Effect.ensuring(attempt, Effect.sync(() => runningTimers.delete(entry)))
      })
  }
})

export type OverdueWork = Effect.Success<ReturnType<typeof make>>
