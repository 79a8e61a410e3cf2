/**
 * Combines the store operations of many entities into **store batches** (group commit). A **job** is one operation for
 * one entity. An **attempt** sends the jobs that are waiting to the store, as one batch.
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
import { monotonicMillis } from "@effect-gossip/core/AddOn"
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
  readonly onGiveUp: () => void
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
  /** The maximum number of jobs in a batch. */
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

/**
 * The shortest timeout of an attempt in the lane `main`, in milliseconds. An attempt ends earlier if the jobs of all
 * lanes have passed their deadlines.
 */
const mainTimeout = 2000

/** Like `mainTimeout`, but for the lane `retries`. */
const retryTimeout = 500

/** The longest timeout of any attempt, in milliseconds. */
const maxTimeout = 8000

/** An attempt gets `retryTimeout`, plus this multiple of the duration of the last successful attempt. */
const latencyFactor = 4

/** Returns the pause after a failure: 20 ms after the first one, doubling up to 500 ms. */
const pauseAfter = (failures: number) => Math.min(10 * 2 ** failures, 500)

const isRejected = (cause: Cause.Cause<unknown>): boolean => {
  const error = Cause.squash(cause)
  return error instanceof EntityStoreError && error.isRejected === true
}

type Batch<I, O> = Array<{ readonly job: Job<I, O>; readonly input: I; readonly submittedAt: number }>

interface Failure {
  readonly cause: Cause.Cause<unknown>
  /** Whether the store has worked for other jobs, both before and after the failed attempt. */
  readonly othersSucceed: boolean
}

class Lane<I, O> {
  /** The jobs without a result, also those in flight, with the times of their submission. */
  readonly open = new Map<Job<I, O>, number>()
  readonly hasWork = Latch.makeUnsafe()
  /** The number of failed attempts in a row. It determines the pause before the next attempt. */
  failures = 0
  /** The maximum number of jobs in the next batch. */
  batchLength: number
  /**
   * Whether the lane has met a locked row since it was last empty. Its batches then stay small, because one failed
   * batch costs more time than many small batches.
   */
  hasMetLockedRow = false
  readonly #minTimeout: (failures: number) => number

  constructor(settings: { readonly batchLength: number; readonly minTimeout: (failures: number) => number }) {
    this.batchLength = settings.batchLength
    this.#minTimeout = settings.minTimeout
  }

  add(job: Job<I, O>, submittedAt: number): void {
    if (this.open.size === 0) this.hasMetLockedRow = false
    this.open.set(job, submittedAt)
    this.hasWork.openUnsafe()
  }

  /** Returns whether the job was still in this lane. A job can reach its timeout while its batch is in flight. */
  remove(job: Job<I, O>): boolean {
    const wasOpen = this.open.delete(job)
    if (this.open.size === 0) this.hasWork.closeUnsafe()
    return wasOpen
  }

  giveUp(job: Job<I, O>): void {
    const wasOpen = this.remove(job)
    if (wasOpen) job.onGiveUp()
  }

  /** Collects the inputs of the first jobs, and removes the cancelled jobs among them. */
  nextBatch(sizeOf: Options<I, O>["sizeOf"]): Batch<I, O> {
    const batch: Batch<I, O> = []
    let size = 0
    for (const [job, submittedAt] of this.open) {
      if (batch.length >= this.batchLength || size >= maxSize) break
      const input = job.input()
      if (input === undefined) {
        this.remove(job)
        continue
      }
      batch.push({ job, input, submittedAt })
      size += sizeOf?.(input) ?? 0
    }
    return batch
  }

  /** Returns the timeout of the next attempt. It grows with `latency`, so that a slow database gets enough time. */
  timeout(latency: number): number {
    const wanted = Math.max(this.#minTimeout(this.failures), retryTimeout + latencyFactor * latency)
    return Math.min(wanted, maxTimeout)
  }

  recordSuccess(latency: number, maxJobs: number): void {
    this.failures = 0
    const wanted = this.hasMetLockedRow ? 1 : 2 * this.batchLength
    // If the store is slow, make the batches large enough to empty the lane within `mainTimeout`.
    const needed = Math.ceil(this.open.size * latency / mainTimeout)
    this.batchLength = Math.min(Math.max(wanted, needed), maxJobs)
  }
}

export const make = Effect.fnUntraced(function*<I, O>(options: Options<I, O>) {
  const { blockedKeys = new Set(), maxJobs, run, sizeOf } = options
  const clock = yield* Clock
  const main = new Lane<I, O>({ batchLength: maxJobs, minTimeout: () => mainTimeout })
  const retries = new Lane<I, O>({ batchLength: 1, minTimeout: () => retryTimeout })
  const blocked = new Lane<I, O>({ batchLength: 1, minTimeout: (failures) => mainTimeout * 2 ** (failures + 1) })
  const lanes = [main, retries, blocked]
  /** Whether an attempt has succeeded since the last failure in `main`. */
  const isWorking = () => main.failures === 0
  /** The maximum of the deadlines of all jobs so far. */
  let lastDeadline = -Infinity
  /** The duration of the last successful attempt, in milliseconds. */
  let latency = 0

  const nextLaneAfterFailure = (lane: Lane<I, O>, batch: Batch<I, O>) => {
    if (lane === main) return retries
    return batch.length === 1 ? blocked : lane
  }

  /** Moves the jobs of a failed attempt to the end of their next lane. */
  const onFailure = Effect.fnUntraced(
    function*(lane: Lane<I, O>, batch: Batch<I, O>, { cause, othersSucceed }: Failure) {
      const next = nextLaneAfterFailure(lane, batch)
      for (const { job, submittedAt } of batch) {
        const wasOpen = lane.remove(job)
        if (wasOpen) next.add(job, submittedAt)
      }
      next.batchLength = 1
      if (lane !== main) lane.hasMetLockedRow = othersSucceed
      const { key } = batch[0]!.job
      const isRowLocked = next === blocked && batch.length === 1 && othersSucceed
      if (isRowLocked && !blockedKeys.has(key)) {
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
      yield* Effect.sleep(pauseAfter(lane.failures))
    }
  )

  const onSuccess = (lane: Lane<I, O>, batch: Batch<I, O>, outputOf: (input: I) => O) => {
    // The first success after an outage counts for all lanes.
    const recovered = isWorking() ? [lane] : lanes
    for (const each of recovered) each.recordSuccess(latency, maxJobs)
    for (const { input, job } of batch) {
      blockedKeys.delete(job.key)
      const wasOpen = lane.remove(job)
      if (wasOpen) job.onResult(outputOf(input))
    }
  }

  const attempt = Effect.fnUntraced(function*(lane: Lane<I, O>) {
    yield* lane.hasWork.await
    // Yield, so that further jobs of the same tick can join the batch.
    yield* Effect.yieldNow
    const batch = lane.nextBatch(sizeOf)
    if (batch.length === 0) return
    const startedAt = monotonicMillis(clock)
    const wasWorking = isWorking()
    // End the attempt at the latest when all jobs have passed their deadlines. The earliest deadline would be a bad
    // limit: under load, some job is always near its deadline, so after an outage each attempt would be cut short.
    const limit = Math.min(lane.timeout(latency), Math.max(lastDeadline - startedAt, checkInterval))
    const send = Effect.suspend(() => run(batch.map(({ input }) => input)))
    const exit = yield* Effect.exit(Effect.timeout(send, limit))
    if (Exit.isSuccess(exit)) {
      if (!isWorking()) yield* Effect.logInfo("the entity store answers again")
      latency = monotonicMillis(clock) - startedAt
      onSuccess(lane, batch, exit.value)
    } else if (!isRejected(exit.cause)) {
      yield* onFailure(lane, batch, { cause: exit.cause, othersSucceed: wasWorking && isWorking() })
    } else if (batch.length > 1) {
      // Halve the batches, until the job with the rejected data is alone in its batch.
      lane.batchLength = Math.ceil(batch.length / 2)
    } else {
      lane.giveUp(batch[0]!.job)
      yield* Effect.logError("the entity store has rejected the data of an entity", exit.cause)
    }
  })

  const dropExpired = (lane: Lane<I, O>) =>
    Effect.sync(() => {
      const now = monotonicMillis(clock)
      for (const [job, since] of lane.open) if (now - since >= job.timeout) lane.giveUp(job)
    })

  for (const lane of lanes) {
    yield* Effect.forkScoped(Effect.forever(attempt(lane), { disableYield: true }))
    yield* Effect.forkScoped(Effect.forever(lane.hasWork.whenOpen(Effect.delay(dropExpired(lane), checkInterval))))
  }

  const isLate = ({ open }: Lane<I, O>) => {
    const [oldest] = open.values()
    return oldest !== undefined && monotonicMillis(clock) - oldest > mainTimeout
  }

  const batches: Batches<I, O> = {
    submit: (job) => {
      const now = monotonicMillis(clock)
      lastDeadline = Math.max(lastDeadline, now + job.timeout)
      const lane = blockedKeys.has(job.key) ? blocked : main
      lane.add(job, now)
    },
    isSlowOrFailing: () => !isWorking() || isLate(main) || isLate(retries)
  }
  return batches
})
