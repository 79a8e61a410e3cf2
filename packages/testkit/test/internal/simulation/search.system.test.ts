import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fault from "../../../src/Fault.ts"
import { nodesOf } from "../../../src/internal/faults/faultExtent.ts"
import * as Invariant from "../../../src/Invariant.ts"
import * as Simulation from "../../../src/Simulation.ts"

/**
 * An invariant that is violated only when n1 and n2 are down at the same time. The search must find a schedule that
 * causes this.
 */
const notBoth = Invariant.always("n1 or n2 runs", (sim) => {
  const running = sim.running()
  return running.includes("n1") || running.includes("n2") ? Effect.void : Effect.fail("both are down")
})

const search = {
  nodes: 4,
  seeds: 200,
  faults: {
    kinds: ["Crash", "Pause", "Partition"],
    maxFaults: 5,
    from: "1 second",
    within: "10 seconds",
    longest: "5 seconds"
  },
  invariants: [notBoth],
  settle: 0
} as const

describe("a search", () => {
  const found = Simulation.explore(search)

  it("finds a schedule that fails, and removes unnecessary faults", () => {
    assert(found._tag === "Failed")
    assert.include(found.problem, "n1 or n2 runs")
    assert.isAbove(found.found.length, 2)
    assert.sameMembers(found.faults.map((fault) => `${fault._tag} ${nodesOf(fault)}`), ["Crash n1", "Crash n2"])
  })

  it("tries the empty schedule first, and no other one if that fails too", () => {
    const faults = { ...search.faults, minFaults: 3 }
    const result = Simulation.explore({ ...search, faults, program: () => Effect.fail("needs no fault") })
    assert(result._tag === "Failed")
    assert.isAtLeast(result.found.length, 3)
    assert.deepStrictEqual(result.faults, [])
    assert.strictEqual(result.shrinkRuns, 1)
  })

  it("names shared state if the first run fails when it is repeated, and only then", () => {
    let highest = 0
    const neverEarlier = Invariant.always("time never falls", (sim) => {
      if (sim.now() < highest) return Effect.fail("it fell")
      highest = sim.now()
      return Effect.void
    })
    const result = Simulation.explore({ ...search, nodes: 2, seeds: 3, invariants: [neverEarlier] })
    assert.match(Simulation.format(result), /the runs share state.*Invariant\.watching/)
    assert.notInclude(Simulation.format(found), "share state")
  })

  it("prints the problem, the faults and a replay token", () => {
    assert(found._tag === "Failed")
    const text = Simulation.format(found)
    assert.match(text, /^invariant "n1 or n2 runs" is violated after [\d.]+ s: both are down\n/)
    assert.include(text, `in run ${found.runs}, with seed ${found.seed}`)
    assert.include(text, "n1 crashes")
    assert.include(text, `\nreplay: ${found.replay}`)
    const again = Simulation.replay(search, found.replay, () => Effect.void)
    assert(Exit.isFailure(again))
    assert.include(String(again.cause), "both are down")
  })

  it("records the run until the failure", () => {
    assert(found._tag === "Failed")
    const tags = new Set(found.timeline.events.map((event) => event._tag))
    for (
      const tag of ["NodeStarted", "FaultBegan", "NodeCrashed", "MemberChanged", "DatagramSent", "Violated"] as const
    ) {
      assert.isTrue(tags.has(tag), tag)
    }
    assert.strictEqual(found.timeline.events.at(-1)?._tag === "Violated", true)
  })

  it("a second search finds the same schedule", () => {
    const again = Simulation.explore(search)
    assert(found._tag === "Failed" && again._tag === "Failed")
    assert.strictEqual(again.replay, found.replay)
    assert.strictEqual(again.shrinkRuns, found.shrinkRuns)
  })

  it("returns the number of runs and faults when no run fails", () => {
    const tried: Array<Simulation.Attempt> = []
    const held = Simulation.explore({ ...search, seeds: ["a", "b"], invariants: [], onRun: (run) => tried.push(run) })
    assert.deepStrictEqual(held, {
      _tag: "Passed",
      runs: 2,
      faults: tried.reduce((sum, { faults }) => sum + faults.length, 0)
    })
    assert.deepStrictEqual(tried.map(({ seed }) => seed), ["a", "b"])
    assert.match(Simulation.format(held), /^all invariants held in 2 runs with \d+ faults$/)
  })

  it("accepts a custom generator", () => {
    const held = Simulation.explore({
      nodes: 3,
      seeds: 3,
      faults: Arbitrary.Constant([Fault.crash("n1", { at: "1 second" })]),
      invariants: [Invariant.always("n0 runs", (sim) => sim.running()[0] === "n0" ? Effect.void : Effect.fail("no"))]
    })
    assert.deepStrictEqual(held, { _tag: "Passed", runs: 3, faults: 3 })
  })

  it("finds a program that fails, and reports a schedule that causes the reported failure", () => {
    const found = Simulation.explore({
      ...search,
      invariants: [],
      program: (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("12 seconds")
          const up = sim.running().length
          if (up === 3) return yield* Effect.fail(new Error("one is down"))
          if (up < 3) return yield* Effect.fail(new TypeError("more are down"))
        })
    })
    assert(found._tag === "Failed")
    assert.strictEqual(found.problem, found.faults.length === 1 ? "one is down" : "more are down")
  })

  it("reports an empty schedule if the run also fails without faults", () => {
    const found = Simulation.explore({
      ...search,
      settle: "1 second",
      invariants: [Invariant.always("never", () => Effect.fail("it is not"))]
    })
    assert(found._tag === "Failed")
    assert.deepStrictEqual(found.faults, [])
    assert.include(Simulation.format(found), "it needs no faults")
  })
})

describe("a replay", () => {
  it("refuses an invalid token", () => {
    for (const token of ["", "{}", "{\"seed\":1,\"faults\":[{\"_tag\":\"Crash\"}]}"]) {
      const exit = Simulation.replay({ nodes: 1 }, token, () => Effect.void)
      assert(Exit.isFailure(exit))
      const error = Effect.runSync(Effect.flip(Effect.failCause(exit.cause)))
      assert(error instanceof Simulation.SimulationError)
      assert.strictEqual(error.reason._tag, "InvalidReplay")
    }
  })

  it("runs the simulation with the seed and the faults from the token", () => {
    const faults = [Fault.crash("n1", { at: "1 second" })]
    const hash = (sim: Simulation.Simulation) => Effect.as(sim.advance("5 seconds"), undefined)
    const seen: Array<string> = []
    const program = (sim: Simulation.Simulation) =>
      Effect.andThen(hash(sim), Effect.sync(() => seen.push(sim.traceHash())))
    Simulation.runSync({ nodes: 3, seed: "s", faults, trace: true }, program)
    Simulation.replay({ nodes: 3 }, Simulation.formatReplay({ seed: "s", faults }), program)
    Simulation.replay({ nodes: 3 }, Simulation.formatReplay({ seed: "t", faults }), program)
    assert.strictEqual(seen[0], seen[1])
    assert.notStrictEqual(seen[0], seen[2])
  })
})

describe("a run with faults", () => {
  it("continues until all faults have ended and the settle time has passed", () => {
    const { timeline } = Simulation.record({
      nodes: 3,
      faults: [Fault.crash("n2", { at: "5 seconds", for: "5 seconds" })],
      settle: "1 second"
    }, () => Effect.void)
    const at = (tag: string) => timeline.events.filter((event) => event._tag === tag).map((event) => event.at)
    assert.deepStrictEqual(at("FaultBegan"), [5000])
    assert.deepStrictEqual(at("FaultEnded"), [10_000])
    assert.strictEqual(timeline.end, 11_000)
  })
})
