/** No run is lost to a later run, or to the loss of its lease. */
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Lease from "../../../src/Lease.ts"
import * as LeaseTest from "../../../src/LeaseTest.ts"

const scheduling = (schedule: string, job: (run: Lease.CronRun) => Effect.Effect<unknown, string>) =>
  Layer.provideMerge(Layer.effectDiscard(Effect.forkScoped(Lease.cron("export", schedule, job))), LeaseTest.layer())

it("repeats an interrupted run although the next one is due", () => {
  const done: Array<string> = []
  const layer = scheduling(
    "* * * * *",
    ({ scheduledAt }) =>
      Effect.delay(Effect.sync(() => done.push(DateTime.formatIso(scheduledAt).slice(11, 16))), "30 seconds")
  )
  Simulation.runSync({ nodes: 1, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("85 seconds")
      yield* sim.perform(Operation.fullRestart({ downtime: "40 seconds" }))
      yield* sim.advance(230_000 - sim.now())
    }))
  assert.deepStrictEqual(done, ["00:01", "00:02", "00:03"])
})

it("does not repeat a run in a loop while the server drains after the pool has closed", () => {
  let isPoolOpen = true
  let failures = 0
  const query = Effect.suspend(() => {
    if (isPoolOpen) return Effect.void
    failures++
    return Effect.fail("the pool is closed")
  })
  const Server = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("10 seconds")))
  const Pool = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sync(() => isPoolOpen = false)))
  const layer = Pool.pipe(Layer.provideMerge(Server), Layer.provideMerge(scheduling("*/2 * * * * *", () => query)))
  Simulation.runSync(
    { nodes: 1, layer, minimumLogLevel: "None" },
    (sim) => Effect.andThen(sim.advance("5 seconds"), sim.stop("n0"))
  )
  assert.strictEqual(failures, 5)
})

it.each([
  ["fails", () => Effect.delay(Effect.fail("the database is down"), "1500 millis")],
  [
    "returns at its abort",
    ({ signal }: Lease.CronRun) =>
      Effect.callback<void>((resume) => signal.addEventListener("abort", () => resume(Effect.void)))
  ]
])("repeats a run that %s, if its node loses the lease", (_, firstAttempt) => {
  let attempts = 0
  const layer = scheduling("10 0 0 * * *", (run) => ++attempts === 1 ? firstAttempt(run) : Effect.void)
  const faults = [Fault.storeOutage({ at: "11 seconds", for: "5 seconds" })]
  Simulation.runSync({ nodes: 1, layer, faults, minimumLogLevel: "None" }, (sim) => sim.advance("30 seconds"))
  assert.strictEqual(attempts, 2)
})

it("repeats the interrupted run, and not the failed one before it, although further runs have become due", () => {
  const seconds: Array<number> = []
  const layer = scheduling("*/10 * * * * *", ({ scheduledAt }) => {
    seconds.push(DateTime.getPartUtc(scheduledAt, "second"))
    return [Effect.fail("card declined"), Effect.never][seconds.length - 1] ?? Effect.void
  })
  Simulation.runSync({ nodes: 1, layer, minimumLogLevel: "None" }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("21 seconds")
      yield* sim.perform(Operation.fullRestart({ downtime: "10 seconds" }))
      yield* sim.advance(39_000 - sim.now())
    }))
  assert.deepStrictEqual(seconds, [10, 20, 20, 30])
})
