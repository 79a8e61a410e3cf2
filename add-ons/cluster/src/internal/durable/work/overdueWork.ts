/**
 * Counts the durable entities whose timers or tasks are late. In this file, "timer" includes tasks. It queries the store, so the count does not depend on the code
 * that runs the timers. Through this query, an idle runner also notices that its store is unavailable.
 *
 * A new task is due right after its commit. Its row does not say how late it is, so it counts
 * only if two queries in a row find it waiting.
 *
 * A row keeps the due time of a running timer until that timer commits. But a slow timer is not a late one, so such a
 * row counts only in two cases: a timer of the entity has started late since the last count, or is late and still waits.
 * A timer runs only once its handler has started. Until then it waits, for example behind another timer of its entity.
 */
import * as Arr from "effect/Array"
import { Clock } from "effect/Clock"
import { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"
import { escapeType, typeOf } from "../../names.ts"
import { CurrentRunner, storedShard } from "../../shards/currentRunner.ts"
import { wakeAtOnce, type WakeTime } from "../../store/wakeTime.ts"
import { makeWarnOnFailure } from "../../warnOnFailure.ts"
import { dueAt, earliest, type Kind, type StoredWork } from "../state/storedWork.ts"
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

/** An attempt of a timer or a task. */
export interface Attempt {
  readonly key: string
  readonly kind: Kind
  readonly work: StoredWork
  /** Returns all timers and tasks of the entity, whether they run or not. */
  readonly allWork: () => ReadonlyArray<StoredWork>
}

interface RunningTimer extends Attempt {
  /** Whether the timer has started late, and no count has seen this yet. */
  isNewlyLate: boolean
}

/** What an entity runs at the moment. */
export interface Activity {
  readonly running: { readonly timers: number; readonly tasks: number }
  /** The due time of the earliest timer or task that does not run. */
  readonly nextTimerAt: WakeTime
}

/** Returns the timers of an entity that do not run. `running` has those that do. */
const waitingBeside = (running: ReadonlyArray<RunningTimer>): ReadonlyArray<StoredWork> => {
  const ids = new Set(running.map(({ work }) => work.id))
  return running[0]?.allWork().filter(({ id }) => !ids.has(id)) ?? []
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
    const excused = new Set<string>()
    for (const [key, running] of Object.entries(Arr.groupBy(runningTimers, ({ key }) => key))) {
      const hasStartedLate = running.some(({ isNewlyLate }) => isNewlyLate)
      for (const timer of running) timer.isNewlyLate = false
      if (hasStartedLate || waitingBeside(running).some(({ at }) => at <= until)) continue
      for (const { work } of running) excused.add(timerName(key, dueAt(work)))
    }
    return excused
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
    /**
     * Runs an attempt, which must run `markStarted` when its handler starts. However long the handler then runs, the timer
     * counts as late at most once.
     */
    track: <A, E, R>(attempt: Attempt, run: (markStarted: Effect.Effect<void>) => Effect.Effect<A, E, R>) =>
      Effect.suspend(() => {
        const entry: RunningTimer = { ...attempt, isNewlyLate: false }
        const markStarted = Effect.sync(() => {
          entry.isNewlyLate = clock.currentTimeMillisUnsafe() - attempt.work.at >= interval
          runningTimers.add(entry)
        })
        return Effect.ensuring(run(markStarted), Effect.sync(() => runningTimers.delete(entry)))
      }),
    /** Returns `undefined` if the entity runs nothing in this process. */
    activityOf: (key: string): Activity | undefined => {
      const running = [...runningTimers].filter((timer) => timer.key === key)
      if (running.length === 0) return undefined
      const tasks = running.filter(({ kind }) => kind === "task").length
      return { running: { timers: running.length - tasks, tasks }, nextTimerAt: earliest(waitingBeside(running)) }
    }
  }
})

export type OverdueWork = Effect.Success<ReturnType<typeof make>>
