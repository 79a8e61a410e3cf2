/** Processes that give one name to jobs with different schedules. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as Cron from "effect/Cron"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { logTo } from "../../../../../packages/core/test/support/logs.ts"
import * as Lease from "../../../src/Lease.ts"
import * as LeaseTest from "../../../src/LeaseTest.ts"

/** Runs a simulation with three nodes, and returns its warnings. */
const warningsOf = (program: (sim: Simulation.Simulation<Lease.Lease>) => Effect.fn.Return<void, Error>) => {
  const warnings: Array<string> = []
  Simulation.runSync(
    { nodes: 3, layer: Layer.merge(LeaseTest.layer(), logTo(warnings)), minimumLogLevel: "Warn" },
    (sim) => Effect.gen(() => program(sim))
  )
  return warnings
}

const startCleanup = (sim: Simulation.Simulation<Lease.Lease>, node: string, cron: Cron.Cron | string) =>
  Effect.tap(sim.on(node, Effect.forkScoped(Lease.cron("cleanup", cron, Effect.void))), sim.advance("5 seconds"))

it.each([
  ["schedule", "0 4 * * *"],
  ["time zone", Cron.parseUnsafe("0 3 * * *", "Europe/Berlin")]
])("only the standby with another %s warns, and only once", (_, cron) => {
  const warnings = warningsOf(function*(sim) {
    yield* startCleanup(sim, "n0", "0 3 * * *")
    yield* startCleanup(sim, "n1", "0 3 * * *")
    yield* startCleanup(sim, "n2", cron)
    yield* sim.advance("130 seconds")
  })
  assert.lengthOf(warnings, 1)
  assert.include(warnings[0], "runs the job cleanup with another schedule")
})

it("a deploy that changes the schedule within a minute logs no warning", () => {
  const warnings = warningsOf(function*(sim) {
    yield* startCleanup(sim, "n0", "0 3 * * *")
    yield* startCleanup(sim, "n1", "0 4 * * *")
    yield* startCleanup(sim, "n2", "0 4 * * *")
    yield* sim.advance("40 seconds")
    yield* sim.stop("n0")
    yield* sim.advance("30 seconds")
  })
  assert.deepStrictEqual(warnings, [])
})

it("a job that has stopped does not warn of another schedule", () => {
  const warnings = warningsOf(function*(sim) {
    yield* startCleanup(sim, "n0", "0 3 * * *")
    yield* sim.on("n1", Effect.timeoutOption(Lease.cron("cleanup", "0 4 * * *", Effect.void), "5 seconds"))
    yield* sim.advance("70 seconds")
  })
  assert.deepStrictEqual(warnings, [])
})
