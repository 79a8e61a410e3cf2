import { DurableEntity } from "@effect-gossip/cluster"
import { Context, Effect, Fiber, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { PersistedQueue } from "effect/persistence"
import { Rpc } from "effect/rpc"

export class Compiler extends Context.Service<Compiler, {
  compile(commit: string): Effect.Effect<string, Error>
}>()("app/Compiler") {}

const Results = Schema.Array(Schema.String)

export const Build = Entity.make("Build", [
  Rpc.make("Start", { payload: { commit: Schema.String } }),
  Rpc.make("Report", { payload: { result: Schema.String } }),
  Rpc.make("Get", { success: Results })
])

const Builds = DurableEntity.make(Build, { state: Results, initial: [], task: { payload: Schema.String } })

const Job = Schema.toCodecJson(Schema.Struct({ build: Schema.String, commit: Schema.String }))

/** The part of a job that no deploy may change, because the worker needs it to report a failure. */
const Address = Schema.Struct({ build: Schema.String })

const Jobs = PersistedQueue.make({
  name: "builds",
  // The queue silently gives up a job that does not decode, as after a deploy that adds a field. So the worker decodes.
  schema: Schema.Json,
  // The queue tells nobody when it gives up. So its limit is out of reach, and the worker gives up instead.
  maxAttempts: 1_000_000
})

const BuildsLive = Builds.toLayer((state) => ({
  Start: ({ payload }) => state.addTask(payload.commit),
  Report: ({ payload }) => Effect.asVoid(state.update((results) => [...results, payload.result])),
  Get: () => state.get
}), {
  onTask: Effect.fn(function*({ entityId, id, payload: commit }) {
    const jobs = yield* Jobs
    const job = yield* Schema.encodeEffect(Job)({ build: entityId, commit })
    // A task can run twice. The queue ignores a second offer with the same id.
    yield* jobs.offer(job, { id })
  })
})

const maxAttempts = 3
const jobsPerProcess = 3

/** The platform's grace period must exceed this time. */
const drainTimeout = "10 minutes"

const attempt = Effect.fn(function*(stored: Schema.Json) {
  const { commit } = yield* Schema.decodeEffect(Job)(stored)
  const compiler = yield* Compiler
  return yield* compiler.compile(commit)
})

const runNextJob = Effect.gen(function*() {
  const [jobs, buildById] = yield* Effect.all([Jobs, Build.client])
  let isRunning = false
  const job = yield* jobs.take(Effect.fn(function*(stored, { attempts, id }) {
    isRunning = true
    const { build } = yield* Schema.decodeUnknownEffect(Address)(stored)
    const result = attempts > maxAttempts ? "failed" : yield* attempt(stored)
    yield* buildById(build).Report({ result }).pipe(
      // A job runs again if its worker dies just after the report. With this key, only the first report counts.
      DurableEntity.withKey(id),
      // An earlier attempt has reported another result. A failure here would repeat the job.
      Effect.catchIf((error) => DurableEntity.reasonOf(error)?._tag === "KeyReused", () => Effect.void)
    )
  })).pipe(
    // The queue retries a failed job, but also passes its error on, which would end this worker.
    Effect.catchCause((cause) => Effect.logWarning("a build has failed", cause)),
    Effect.forkChild
  )
  // A stopping process lets its running jobs end, and takes no new one. After the timeout, they return to the queue.
  const drain = () => isRunning ? Effect.timeoutOption(Fiber.await(job), drainTimeout) : Effect.void
  yield* Effect.onInterrupt(Fiber.join(job), drain)
})

const Workers = Layer.effectDiscard(runNextJob.pipe(
  Effect.forever,
  // One fiber owns all workers, so that they stop together. With a `forkScoped` each, one would drain after the other,
  // and the others would meanwhile take new jobs.
  Effect.replicateEffect(jobsPerProcess, { concurrency: "unbounded" }),
  Effect.forkScoped
))

// Do not merge these layers. The workers must stop before the entities, or they cannot report.
export const App = Workers.pipe(Layer.provideMerge(BuildsLive), Layer.provide(PersistedQueue.layer))
