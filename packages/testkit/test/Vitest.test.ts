import { assert, describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as TestClock from "effect/testing/TestClock"
import * as Fault from "../src/Fault.ts"
import * as MembershipInvariants from "../src/internal/invariants/membershipInvariants.ts"
import * as Invariant from "../src/Invariant.ts"
import { it } from "../src/Vitest.ts"

// the output of failed tests is tested in packages/testkit/test/Vitest.system.test.ts

describe("it.simulation", () => {
  for (const clock of ["VirtualTime", "TestClock"] as const) {
    it.simulation(`runs a program on ${clock}`, { nodes: 4, seed: 1, clock }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "3 seconds" })
        yield* sim.inject(Fault.pause("n2", { for: "20 seconds" }))
        yield* sim.advance("20 seconds")
        yield* TestClock.adjust("1 second")
        assert.strictEqual(sim.now() >= 21_000, true)
        yield* sim.until(sim.isAgreed, { atMost: "35 seconds" })
      }))
  }

  it.simulation(
    "lets a program use promises on TestClock",
    { nodes: 1, clock: "TestClock" },
    () => Effect.promise(() => Promise.resolve())
  )

  it.simulation("injects faults and checks invariants", {
    nodes: ["a", "b", "c"],
    faults: [Fault.crash("c", { at: "5 seconds", for: "20 seconds" })],
    invariants: Invariant.membership({ within: "1 minute" })
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("10 seconds")
      assert.deepStrictEqual(sim.running(), ["a", "b"])
    }))

  let runs = 0
  it.simulation(
    "runs each seed once",
    { nodes: 3, seeds: 5, faults: { maxFaults: 2 }, invariants: [MembershipInvariants.incarnations] },
    () => Effect.sync(() => void runs++)
  )
  it("the search has run all seeds", () => {
    assert.strictEqual(runs, 5)
  })

  let sharedRuns = 0
  const search = { nodes: 1, seeds: 2, program: () => Effect.sync(() => sharedRuns++) }
  it.simulation("accepts the options of `Simulation.explore`", search)
  it("the search has run the program in these options", () => {
    assert.strictEqual(sharedRuns, 2)
  })
})
