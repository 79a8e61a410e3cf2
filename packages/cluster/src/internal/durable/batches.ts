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
  /** Whether the last attempt has failed. */
  readonly isFailing: () => boolean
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
  let waiting: Array<{ readonly job: Job<I, O>; readonly deadline: number }> = []
  let failures = 0
  /** Falls while the store rejects batches, until the job with the bad data is alone. */
  let batchLength = maxJobs

  const takeBatch = () => {
    const batch = []
    let taken = 0
    let size = 0
    for (const { deadline, job } of waiting) {
      if (batch.length >= batchLength || size >= maxSize) break
      taken++
      const input = job.input()
      if (input === undefined) continue
      batch.push({ job, deadline, input })
      size += sizeOf?.(input) ?? 0
    }
    waiting = waiting.slice(taken)
    if (waiting.length === 0) hasWork.closeUnsafe()
    return batch
  }

  const dropExpired = () => {
    const now = elapsed(clock)
    const expired = waiting.filter(({ deadline }) => deadline <= now)
    waiting = waiting.filter(({ deadline }) => deadline > now)
    for (const { job } of expired) job.onTimeout()
  }

  const isolate = (batch: typeof waiting, cause: Cause.Cause<unknown>) => {
    if (batch.length === 1) {
      batch[0]?.job.onTimeout()
      return Effect.logError("the entity store has rejected the data of an entity", cause)
    }
    batchLength = Math.ceil(batch.length / 2)
    waiting = [...batch, ...waiting]
    return hasWork.open
  }

  const attempt = Effect.gen(function*() {
    yield* hasWork.await
    // further jobs of the same tick join the batch
    yield* Effect.yieldNow
    const batch = takeBatch()
    if (batch.length === 0) return
    const remaining = Math.min(...batch.map(({ deadline }) => deadline)) - elapsed(clock)
    const limit = Math.min(attemptTimeout(failures), Math.max(remaining, 100))
    const exit = yield* Effect.exit(Effect.timeout(Effect.suspend(() => run(batch.map(({ input }) => input))), limit))
    if (Exit.isSuccess(exit)) {
      if (failures > 0) yield* Effect.logInfo("the entity store answers again")
      failures = 0
      batchLength = Math.min(2 * batchLength, maxJobs)
      for (const { input, job } of batch) job.onResult(exit.value(input))
      return
    }
    if (isRejected(exit.cause)) return yield* isolate(batch, exit.cause)
    if (failures++ === 0) yield* Effect.logWarning("the entity store has failed, so calls wait", exit.cause)
    waiting = [...batch, ...waiting]
    hasWork.openUnsafe()
    dropExpired()
    yield* Effect.sleep(pause(failures))
  })
  yield* Effect.forkScoped(Effect.forever(attempt, { disableYield: true }))

  const batches: Batches<I, O> = {
    submit: (job) => {
      waiting.push({ job, deadline: elapsed(clock) + job.timeout })
      hasWork.openUnsafe()
    },
    isFailing: () => failures > 0
  }
  return batches
})
