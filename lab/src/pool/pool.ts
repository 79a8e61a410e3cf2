/**
 * Runs jobs in several threads. The results are in the order of the jobs, so that they do not depend on the number of
 * threads.
 */
import { Clock, Console, Effect, Queue, Schema } from "effect"
import { CliError } from "effect/cli"
import * as os from "node:os"
import { Worker } from "node:worker_threads"
import type { Result } from "../attack/model.ts"
import type { Trial as AttackTrial } from "../attack/scenario.ts"
import type { Run, Setting } from "../epidemics/spread.ts"
import type { Observation, Trial } from "../membership/detection.ts"
import { count } from "../shared/table.ts"

/** A job for a worker thread. */
export type Job =
  /** Simulate one cluster. */
  | { readonly _tag: "Detection"; readonly trial: Trial }
  /** Run one setting of an epidemic with several seeds. */
  | { readonly _tag: "Spread"; readonly setting: Setting; readonly seeds: ReadonlyArray<string> }
  /** Run one attack in one setting. */
  | { readonly _tag: "Attack"; readonly name: string; readonly trial: AttackTrial }

/** The result of a job. */
export interface Results {
  readonly Detection: Observation
  readonly Spread: ReadonlyArray<Run>
  readonly Attack: Result
}

/** The response of a worker. */
export type Answer =
  | { readonly _tag: "Done"; readonly result: Results[Job["_tag"]] }
  | { readonly _tag: "Failed"; readonly problem: string }

/** A job has failed. */
export class JobFailed extends Schema.TaggedError<JobFailed>()("JobFailed", {
  job: Schema.String,
  problem: Schema.String
}) {
  override get [CliError.userMessage]() {
    return this.message
  }
  override get message() {
    return `${this.problem} (in ${this.job})`
  }
}

export const defaultThreads = os.availableParallelism()

const start = Effect.acquireRelease(
  Effect.sync(() => new Worker(new URL("worker.ts", import.meta.url))),
  (worker) => Effect.promise(() => worker.terminate())
)

const ask = <Tag extends Job["_tag"]>(worker: Worker, job: Extract<Job, { readonly _tag: Tag }>) =>
  Effect.callback<Results[Tag], JobFailed>((resume) => {
    const fail = (problem: string) => resume(Effect.fail(new JobFailed({ job: JSON.stringify(job), problem })))
    const onMessage = (answer: Answer) => {
      worker.off("error", onError)
      if (answer._tag === "Done") resume(Effect.succeed(answer.result as Results[Tag]))
      else fail(answer.problem)
    }
    const onError = (error: Error) => {
      worker.off("message", onMessage)
      fail(error.message)
    }
    worker.once("message", onMessage)
    worker.once("error", onError)
    // oxlint-disable-next-line require-post-message-target-origin -- a thread has no origin
    worker.postMessage(job)
  })

const sizeOf = (job: Job): number => job._tag === "Spread" ? job.seeds.length : 1

/** Runs all jobs, and prints the progress to standard error. */
export const runAll = Effect.fnUntraced(function*<Tag extends Job["_tag"]>(
  jobs: ReadonlyArray<Extract<Job, { readonly _tag: Tag }>>,
  { threads = defaultThreads, unit }: {
    readonly threads?: number | undefined
    /** Singular noun for the items that the progress message counts. */
    readonly unit: string
  }
) {
  const startedAt = yield* Clock.currentTimeMillis
  const idle = yield* Queue.unbounded<Worker>()
  for (let at = 0; at < Math.min(threads, jobs.length); at++) yield* Queue.offer(idle, yield* start)
  const total = jobs.reduce((sum, job) => sum + sizeOf(job), 0)
  let done = 0
  let saidAt = startedAt
  const say = Effect.fnUntraced(function*(job: Job) {
    done += sizeOf(job)
    const now = yield* Clock.currentTimeMillis
    if (now - saidAt < 2000 && done < total) return
    saidAt = now
    yield* Console.error(
      `${done.toLocaleString("en")} of ${count(total, unit)}, ${Math.round((now - startedAt) / 1000)} s`
    )
  })
  return yield* Effect.forEach(
    jobs,
    (job) =>
      Effect.acquireUseRelease(
        Queue.take(idle),
        (worker) => Effect.tap(ask<Tag>(worker, job), () => say(job)),
        (worker) => Queue.offer(idle, worker)
      ),
    { concurrency: threads }
  )
}, Effect.scoped)
