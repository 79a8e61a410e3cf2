/** Group commit: one attempt is in flight at a time, and it carries the jobs that were waiting when it began. */
import * as Cause from "effect/Cause"
import { Clock } from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Latch from "effect/Latch"
import { EntityStoreError } from "../../EntityStore.ts"
import { elapsed } from "./elapsed.ts"

export interface Job<I, O> {
  /** Milliseconds after which the job gives up. */
  readonly timeout: number
  /** Runs for each attempt. `undefined` withdraws the job. */
  readonly input: () => I | undefined
  readonly onResult: (output: O) => void
  /** Also runs if the store rejects the input. */
  readonly onTimeout: () => void
}

export interface Batches<I, O> {
  readonly submit: (job: Job<I, O>) => void
  /** Whether the last attempt has failed, or a job has waited for longer than a first attempt may take. */
  readonly isBehind: () => boolean
}

interface Options<I, O> {
  readonly maxJobs: number
  /** Returns the length of the texts in an input. */
  readonly sizeOf?: (input: I) => number
  /** Makes one attempt. Its result is a function that finds the output for an input. */
  readonly run: (inputs: ReadonlyArray<I>) => Effect.Effect<(input: I) => O, EntityStoreError>
}

/** A batch takes no further job after this many characters. */
const maxSize = 4_000_000

/** How often open jobs are checked for their timeouts, in milliseconds. */
const checkInterval = 100

/** Both times grow with each failure, so that a slow database gets enough time. They are in milliseconds. */
const attemptTimeout = (failures: number) => Math.min(2000 * 2 ** failures, 8000)
const pause = (failures: number) => Math.min(10 * 2 ** failures, 500)

const isRejected = (cause: Cause.Cause<unknown>): boolean => {
  const error = Cause.squash(cause)
  return error instanceof EntityStoreError && error.isRejected === true
}

export const make = Effect.fnUntraced(function*<I, O>({ maxJobs, run, sizeOf }: Options<I, O>) {
  const clock = yield* Clock
  const hasWork = Latch.makeUnsafe()
  /** The jobs without a result, also those in flight, with the times of their submission. */
  const open = new Map<Job<I, O>, number>()
  let lastDeadline = -Infinity
  let failures = 0
  /** Falls while the store rejects batches, until the job with the bad data is alone. */
  let batchLength = maxJobs

  /** Returns whether the job was still open. */
  const end = (job: Job<I, O>): boolean => {
    const wasOpen = open.delete(job)
    if (open.size === 0) hasWork.closeUnsafe()
    return wasOpen
  }

  const nextBatch = () => {
    const batch = []
    let size = 0
    for (const job of open.keys()) {
      if (batch.length >= batchLength || size >= maxSize) break
      const input = job.input()
      if (input === undefined) {
        end(job)
        continue
      }
      batch.push({ job, input })
      size += sizeOf?.(input) ?? 0
    }
    return batch
  }

  const attempt = Effect.gen(function*() {
    yield* hasWork.await
    // further jobs of the same tick join the batch
    yield* Effect.yieldNow
    const batch = nextBatch()
    if (batch.length === 0) return
    // under load, some job is always near its deadline. If that ended the attempt, an outage would never end.
    const limit = Math.min(attemptTimeout(failures), Math.max(lastDeadline - elapsed(clock), checkInterval))
    const exit = yield* Effect.exit(Effect.timeout(Effect.suspend(() => run(batch.map(({ input }) => input))), limit))
    if (Exit.isSuccess(exit)) {
      if (failures > 0) yield* Effect.logInfo("the entity store answers again")
      failures = 0
      batchLength = Math.min(2 * batchLength, maxJobs)
      for (const { input, job } of batch) if (end(job)) job.onResult(exit.value(input))
    } else if (!isRejected(exit.cause)) {
      if (failures++ === 0) yield* Effect.logWarning("the entity store has failed, so calls wait", exit.cause)
      yield* Effect.sleep(pause(failures))
    } else if (batch.length > 1) {
      batchLength = Math.ceil(batch.length / 2)
    } else {
      for (const { job } of batch) if (end(job)) job.onTimeout()
      yield* Effect.logError("the entity store has rejected the data of an entity", exit.cause)
    }
  })
  yield* Effect.forkScoped(Effect.forever(attempt, { disableYield: true }))

  const dropExpired = Effect.sync(() => {
    const now = elapsed(clock)
    for (const [job, submittedAt] of open) if (now - submittedAt >= job.timeout && end(job)) job.onTimeout()
  })
  yield* Effect.forkScoped(Effect.forever(hasWork.whenOpen(Effect.delay(dropExpired, checkInterval))))

  const batches: Batches<I, O> = {
    submit: (job) => {
      const now = elapsed(clock)
      open.set(job, now)
      lastDeadline = Math.max(lastDeadline, now + job.timeout)
      hasWork.openUnsafe()
    },
    isBehind: () => {
      const [oldest = Infinity] = open.values()
      return failures > 0 || elapsed(clock) - oldest > attemptTimeout(0)
    }
  }
  return batches
})
