/**
 * Combines the store operations of many entities into batches (group commit). A **job** is one operation for one
 * entity. An **attempt** sends the jobs that are waiting to the store, as one batch.
 *
 * If one row is locked in the database, its whole batch is blocked. To find that row without delaying the other
 * entities, the jobs pass through up to three queues, called **lanes**. Each lane has at most one attempt in flight.
 * For example, 100 entities write, and the row of `Room/lobby` is locked:
 *
 * 1. The lane `main` gets the new jobs. Its batch of 100 times out. These jobs move to `retries`, so that `main` is
 *    free for newer jobs.
 * 2. The lane `retries` sends them in small batches, with a short timeout. 99 jobs succeed. The job of `Room/lobby`
 *    fails even in a batch of its own, and moves to `blocked`.
 * 3. The lane `blocked` keeps trying that job. Its timeout is long, so that a job succeeds if the store is only slow.
 *
 * After a failure, `retries` and `blocked` start again with batches of one job. If the whole store was down, each
 * success doubles the size of their batches. After a locked row, the batches of a lane stay small until it is empty.
 */
import { monotonicMillis } from "@effect-gossip/lease/internal"
import * as Cause from "effect/Cause"
import { Clock } from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Latch from "effect/Latch"
import { EntityStoreError } from "../../EntityStore.ts"

export interface Job<I, O> {
  /** The key of the entity. */
  readonly key: string
  /** Milliseconds after which the job gives up. */
  readonly timeout: number
  /** Returns the input of the job, and is called again for each attempt. It returns `undefined` to cancel the job. */
  readonly input: () => I | undefined
  readonly onResult: (output: O) => void
  /** Runs when the job has reached its timeout, and also if the store rejects the input as invalid. */
  readonly onTimeout: () => void
}

export interface Batches<I, O> {
  readonly submit: (job: Job<I, O>) => void
  /**
   * Returns whether the store is failing, or a job has waited for longer than `mainTimeout`. The jobs in the lane
   * `blocked` do not count.
   */
  readonly isSlowOrFailing: () => boolean
}

interface Options<I, O> {
  readonly maxJobs: number
  /**
   * The keys of the rows that seem to be locked. Claims and writes lock the same rows, so their batchers share this
   * set.
   */
  readonly blockedKeys?: Set<string>
  /** Returns the length of the texts in an input. */
  readonly sizeOf?: (input: I) => number
  /** Makes one attempt. Its result is a function that finds the output for an input. */
  readonly run: (inputs: ReadonlyArray<I>) => Effect.Effect<(input: I) => O, EntityStoreError>
}

/** A batch takes no further job once its inputs have this many characters. */
const maxSize = 4_000_000

const maxBlockedKeys = 10_000

/** How often open jobs are checked for their timeouts, in milliseconds. */
const checkInterval = 100

// times are in milliseconds
const mainTimeout = 2000
const retryTimeout = 500
const maxTimeout = 8000
const pause = (failures: number) => Math.min(10 * 2 ** failures, 500)

const isRejected = (cause: Cause.Cause<unknown>): boolean => {
  const error = Cause.squash(cause)
  return error instanceof EntityStoreError && error.isRejected === true
}

export const make = Effect.fnUntraced(function*<I, O>(options: Options<I, O>) {
  const { blockedKeys = new Set(), maxJobs, run, sizeOf } = options
  const clock = yield* Clock
  const makeLane = (batchLength: number) => ({
    /** The jobs without a result, also those in flight, with the times of their submission. */
    open: new Map<Job<I, O>, number>(),
    hasWork: Latch.makeUnsafe(),
    failures: 0,
    /**
     * The maximum number of jobs in the next batch. It is halved each time the store rejects a batch as invalid, until
     * the job with the invalid data is alone in its batch.
     */
    batchLength,
    /**
     * Whether the lane has met a locked row since it was last empty. Its batches then stay small, because one failed
     * batch costs more time than many small batches.
     */
    isSearching: false
  })
  type Lane = ReturnType<typeof makeLane>
  const lanes = [makeLane(maxJobs), makeLane(1), makeLane(1)] as const
  const [main, retries, blocked] = lanes
  /** Whether an attempt has succeeded since the last failure in `main`. */
  const isWorking = () => main.failures === 0
  let lastDeadline = -Infinity
  /** The duration of the last successful attempt, in milliseconds. */
  let latency = 0

  const add = (lane: Lane, job: Job<I, O>, submittedAt: number) => {
    if (lane.open.size === 0) lane.isSearching = false
    lane.open.set(job, submittedAt)
    lane.hasWork.openUnsafe()
  }

  /** Removes a job from a lane. Returns whether the job was still in that lane. */
  const end = ({ hasWork, open }: Lane, job: Job<I, O>): boolean => {
    const wasOpen = open.delete(job)
    if (open.size === 0) hasWork.closeUnsafe()
    return wasOpen
  }

  type Batch = Array<{ readonly job: Job<I, O>; readonly input: I; readonly submittedAt: number }>

  const nextBatch = (lane: Lane) => {
    const batch: Batch = []
    let size = 0
    for (const [job, submittedAt] of lane.open) {
      if (batch.length >= lane.batchLength || size >= maxSize) break
      const input = job.input()
      if (input === undefined) {
        end(lane, job)
        continue
      }
      batch.push({ job, input, submittedAt })
      size += sizeOf?.(input) ?? 0
    }
    return batch
  }

  /**
   * Returns the timeout of a lane's next attempt. It grows with `latency`, so that a slow database gets enough time.
   */
  const timeoutOf = (lane: Lane) => {
    let least = 0
    if (lane === main) least = mainTimeout
    if (lane === blocked) least = mainTimeout * 2 ** (lane.failures + 1)
    return Math.min(Math.max(least, retryTimeout + 4 * latency), maxTimeout)
  }

  /** Moves the jobs of a failed attempt to the end of their next lane. */
  const onFailure = Effect.fnUntraced(function*(lane: Lane, batch: Batch, cause: Cause.Cause<unknown>, works: boolean) {
    const { key } = batch[0]!.job
    const isAlone = lane !== main && batch.length === 1
    const next = isAlone || lane === blocked ? blocked : retries
    for (const { job, submittedAt } of batch) if (end(lane, job)) add(next, job, submittedAt)
    next.batchLength = 1
    if (lane !== main) lane.isSearching = works
    if (isAlone && works && !blockedKeys.has(key)) {
      if (blockedKeys.size >= maxBlockedKeys) blockedKeys.clear()
      blockedKeys.add(key)
      yield* Effect.logWarning(
        `the entity store fails for ${key}, but works for other entities. Look for a lock on its row`,
        cause
      )
    }
    // If the store works, a locked row has caused the failure. So try the next jobs without a pause.
    if (lane === retries && isWorking()) return
    lane.failures++
    if (lane.failures === 1 && lane === main) {
      yield* Effect.logWarning("the entity store has failed, so calls wait. Check the database", cause)
    }
    yield* Effect.sleep(pause(lane.failures))
  })

  const attempt = Effect.fnUntraced(function*(lane: Lane) {
    yield* lane.hasWork.await
    // Yield, so that further jobs of the same tick can join the batch.
    yield* Effect.yieldNow
    const batch = nextBatch(lane)
    if (batch.length === 0) return
    const startedAt = monotonicMillis(clock)
    const wasWorking = isWorking()
    // End the attempt at the latest when all jobs have passed their deadlines. The earliest deadline would be a bad
    // limit: under load, some job is always near its deadline, so after an outage each attempt would be cut short.
    const limit = Math.min(timeoutOf(lane), Math.max(lastDeadline - startedAt, checkInterval))
    const exit = yield* Effect.exit(Effect.timeout(Effect.suspend(() => run(batch.map(({ input }) => input))), limit))
    if (Exit.isSuccess(exit)) {
      if (!isWorking()) yield* Effect.logInfo("the entity store answers again")
      latency = monotonicMillis(clock) - startedAt
      for (const each of isWorking() ? [lane] : lanes) {
        each.failures = 0
        // If the store is slow, make the batches large enough to empty the lane within `mainTimeout`.
        const needed = Math.ceil(each.open.size * latency / mainTimeout)
        each.batchLength = Math.min(Math.max(each.isSearching ? 1 : 2 * each.batchLength, needed), maxJobs)
      }
      for (const { input, job } of batch) {
        blockedKeys.delete(job.key)
        if (end(lane, job)) job.onResult(exit.value(input))
      }
    } else if (!isRejected(exit.cause)) {
      yield* onFailure(lane, batch, exit.cause, wasWorking && isWorking())
    } else if (batch.length > 1) {
      lane.batchLength = Math.ceil(batch.length / 2)
    } else {
      for (const { job } of batch) if (end(lane, job)) job.onTimeout()
      yield* Effect.logError("the entity store has rejected the data of an entity", exit.cause)
    }
  })

  const dropExpired = (lane: Lane) =>
    Effect.sync(() => {
      const now = monotonicMillis(clock)
      for (const [job, since] of lane.open) if (now - since >= job.timeout && end(lane, job)) job.onTimeout()
    })

  for (const lane of lanes) {
    yield* Effect.forkScoped(Effect.forever(attempt(lane), { disableYield: true }))
    yield* Effect.forkScoped(Effect.forever(lane.hasWork.whenOpen(Effect.delay(dropExpired(lane), checkInterval))))
  }

  const isLate = ({ open }: Lane) => {
    const [oldest = Infinity] = open.values()
    return monotonicMillis(clock) - oldest > mainTimeout
  }

  const batches: Batches<I, O> = {
    submit: (job) => {
      const now = monotonicMillis(clock)
      lastDeadline = Math.max(lastDeadline, now + job.timeout)
      add(blockedKeys.has(job.key) ? blocked : main, job, now)
    },
    isSlowOrFailing: () => !isWorking() || isLate(main) || isLate(retries)
  }
  return batches
})
