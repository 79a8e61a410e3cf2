/** A simulated pool for the tests of backlogs and sick workers. The node `web` calls, and all others are workers. */
import { type Gossip, Membership } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Simulation } from "@effect-gossip/testkit"
import { Array, type Cause, Context, Deferred, Effect, Exit, Layer, Schema, type Scope, Stream } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import type { RpcClientError } from "effect/rpc/RpcClientError"
import { recordServerLogs } from "./rpcLogs.ts"

/** With `sick`, the worker `w0` hangs or fails. */
const Job = Schema.Struct({
  id: Schema.Int,
  millis: Schema.Finite,
  sick: Schema.optional(Schema.Literals(["Hangs", "Fails"]))
})
export type Job = typeof Job.Type

export class Jobs extends RpcGroup.make(
  Rpc.make("Run", { payload: Job, error: Schema.String }),
  Rpc.make("Forked", { payload: Job, error: Schema.String }),
  Rpc.make("Uninterruptible", { payload: Job, error: Schema.String }),
  Rpc.make("Later", { payload: Job, error: Schema.String }),
  Rpc.make("Tokens", { payload: Job, success: Schema.Int, error: Schema.String, stream: true })
) {}

export type Pool = MemberRpc.Pool<RpcGroup.Rpcs<typeof Jobs>>

export class Workers extends Context.Service<Workers>()("@effect-gossip/core/test/support/pools/Workers", {
  make: MemberRpc.pool("jobs", Jobs)
}) {}

/** The record of events at the workers. */
export class Runs {
  /** Each call of a handler's function, which comes before its effect. */
  readonly begun: Array<{ readonly id: number; readonly worker: string }> = []
  /** The most handlers that one worker has run at once. */
  peak = 0
  readonly logs = recordServerLogs()

  ids(): Array<number> {
    return this.begun.map(({ id }) => id).sort((a, b) => a - b)
  }

  at(worker: string): Array<number> {
    return this.begun.filter((run) => run.worker === worker).map(({ id }) => id)
  }
}

const handlers = (runs: () => Runs) =>
  Jobs.toLayer(Effect.gen(function*() {
    const { id: worker } = yield* (yield* Membership.Membership).self
    let running = 0
    const enter = Effect.sync(() => {
      running++
      runs().peak = Math.max(runs().peak, running)
    })
    const work = ({ id, millis, sick }: Job): Effect.Effect<void, string> => {
      if (id < 0) throw new Error("bad id")
      runs().begun.push({ id, worker })
      if (worker === "w0" && sick !== undefined) return sick === "Hangs" ? Effect.never : Effect.fail("broken")
      return Effect.acquireUseRelease(enter, () => Effect.sleep(millis), () => Effect.sync(() => running--))
    }
    return {
      Run: work,
      Forked: (job: Job) => Rpc.fork(work(job)),
      Uninterruptible: (job: Job) => Rpc.uninterruptible(work(job)),
      Later: (job: Job) => {
        const done = Deferred.makeUnsafe<void, string>()
        return Effect.as(Effect.forkDetach(Deferred.complete(done, work(job))), done)
      },
      Tokens: (job: Job) => Stream.concat(Stream.make(1), Stream.fromEffect(Effect.as(work(job), 2)))
    }
  }))

export const caller = Layer.effect(Workers, Workers.make)

export const worker = (runs: () => Runs, concurrency: number | undefined) =>
  Layer.provide(MemberRpc.layerPool("jobs", Jobs, { concurrency }), handlers(runs))

type Sim = Simulation.Simulation<Workers>

export interface Setup {
  readonly workers: number
  readonly concurrency?: number | undefined
  readonly seed?: number
  readonly allowDefects?: boolean
}

export const simulatePool = <A, E>(
  { allowDefects = false, concurrency, seed = 1, workers }: Setup,
  program: (sim: Sim, runs: Runs) => Effect.Effect<A, E, Scope.Scope>
): A => {
  const runs = new Runs()
  const Worker = Layer.merge(caller, Layer.provide(worker(() => runs, concurrency), runs.logs.layer))
  return Simulation.runSync({
    nodes: ["web", ...Array.makeBy(workers, (index) => `w${index}`)],
    seed,
    allowDefects,
    link: { latency: 1 },
    layer: ({ name }) => name === "web" ? caller : Worker
  }, (sim) => Effect.andThen(sim.advance("3 seconds"), program(sim, runs)))
}

export type Call = Effect.Effect<unknown, string | RpcClientError | Cause.TimeoutError, Gossip.Services | Scope.Scope>

export interface Batch {
  readonly count: number
  /** The milliseconds between two calls. Default: 0. */
  readonly every?: number
  readonly call: (pool: Pool, id: number) => Call
}

/** Starts calls with the ids from 0 at the node `web`. Returns a fiber that waits for them, and lists those that failed. */
export const submit = Effect.fnUntraced(function*(sim: Sim, { call, count, every = 0 }: Batch) {
  const run = (id: number) => Effect.exit(Effect.scoped(Workers.use((pool) => call(pool, id))))
  const delayed = (id: number) => every === 0 ? run(id) : Effect.delay(run(id), id * every)
  const all = Effect.forEach(Array.range(0, count - 1), delayed, { concurrency: "unbounded" })
  const failures = Effect.map(
    all,
    (exits) => exits.flatMap((exit, id) => Exit.isFailure(exit) ? [{ id, error: String(exit.cause) }] : [])
  )
  return yield* sim.on("web", Effect.forkScoped(failures))
})
