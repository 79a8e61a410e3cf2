import { Gossip } from "@effect-gossip/core"
import { Lease } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Effect, type Layer, type Scope } from "effect"
import { bug, defectOf, throwBug } from "../../../packages/testkit/test/internal/defects.ts"

const App = LeaseTest.layer()
type Work = Effect.Effect<unknown, Error, Simulation.Services | Layer.Success<typeof App> | Scope.Scope>

const program = (work: Work) => (sim: Simulation.Simulation<Layer.Success<typeof App>>) =>
  Effect.andThen(sim.on("n0", work), sim.advance("3 seconds"))

describe("a defect in a simulated node", () => {
  const sources: Record<string, Work> = {
    "the job report": Effect.forkScoped(Lease.cron("report", "* * * * * *", Effect.die(bug))),
    "the job leader": Effect.forkScoped(Lease.withLease("leader", Effect.die(bug)))
  }

  it.each(Object.keys(sources))("ends the run with the original error: %s", (source) => {
    const defect = defectOf(Simulation.runSyncExit({ nodes: 1, layer: App }, program(sources[source]!)))
    assert.include(defect, { source, node: "n0", cause: bug })
  })

  it("is not the typed error of a job", () => {
    const work = Effect.forkScoped(Lease.cron("report", "* * * * * *", Effect.fail(bug)))
    Simulation.runSync({ nodes: 1, layer: App }, program(work))
  })

  it("includes that of a job's finalizer during a stop", () => {
    const job = Lease.withLease("leader", Effect.ensuring(Effect.never, Effect.die(bug)))
    const exit = Simulation.runSyncExit(
      { nodes: 1, layer: App },
      (sim) => Effect.andThen(program(Effect.forkScoped(job))(sim), sim.stop("n0"))
    )
    assert.strictEqual(defectOf(exit).cause, bug)
  })

  it("includes that of a finalizer that follows the error `Stopped`", () => {
    const failAtAbort = ({ signal }: Lease.JobLease) =>
      Effect.callback<never, Error>((resume) => {
        const stopped = new Gossip.GossipError({ reason: new Gossip.Stopped() })
        signal.addEventListener("abort", () => resume(Effect.fail(stopped)))
      })
    const job = Lease.withLease("leader", (lease) => Effect.ensuring(failAtAbort(lease), Effect.die(bug)))
    const exit = Simulation.runSyncExit(
      { nodes: 1, layer: App },
      (sim) => Effect.andThen(program(Effect.forkScoped(job))(sim), sim.stop("n0"))
    )
    assert.strictEqual(defectOf(exit).cause, bug)
  })
})

describe("an async job", () => {
  const run = (job: (run: Lease.CronRun) => Promise<unknown>) =>
    Effect.exit(Simulation.runEffect({ nodes: 1, layer: App }, (sim) =>
      Effect.gen(function*() {
        yield* program(Effect.forkScoped(Lease.cron("report", "* * * * * *", job)))(sim)
        yield* sim.stop("n0")
      })))

  it.effect("has a defect if it rejects", () =>
    Effect.map(run(async () => throwBug()), (exit) => assert.strictEqual(defectOf(exit).cause, bug)))

  it.effect("has no defect if it rejects with a `GossipError`", () =>
    Effect.flatten(run(() => Promise.reject(new Gossip.GossipError({ reason: new Gossip.Stopped() })))))

  it.effect("has no defect if it rejects after it was told to stop", () =>
    Effect.flatten(
      run(({ signal }) => new Promise((_, reject) => signal.addEventListener("abort", () => reject(bug))))
    ))
})
