import * as Lease from "@effect-gossip/lease/Lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { scaled } from "../../../../../packages/core/test/support/scale.ts"

type Sim = Simulation.Simulation<Lease.Lease>

const nodes = scaled(["n0", "n1"], ["n0", "n1", "n2"])

/** Schedules a job for every 20 s. Returns the scheduled times of its runs, in seconds since midnight. */
const runsOf = (
  program: (sim: Sim, lastRunner: () => string) => Effect.fn.Return<void, Error>,
  work: Effect.Effect<void, string> = Effect.void
) => {
  const times: Array<number> = []
  let runner = ""
  const layer = ({ name }: Simulation.SimulatedNode) => {
    const job = Lease.cron("report", "*/20 * * * * *", ({ scheduledAt }) => {
      runner = name
      times.push(DateTime.toEpochMillis(scheduledAt) / 1000 % 86_400)
      return work
    })
    return Layer.provideMerge(Layer.effectDiscard(Effect.forkScoped(job)), LeaseTest.layer())
  }
  Simulation.runSync(
    { nodes, gossip: { seeds: nodes }, layer },
    (sim) => Effect.gen(() => program(sim, () => runner))
  )
  return times
}

describe("Lease.cron", () => {
  it("runs once for each time, although the two candidates have no link", () => {
    const runners: Array<string> = []
    const job = (name: string) => Lease.cron("job", "*/20 * * * * *", Effect.sync(() => runners.push(name)))
    Simulation.runSync(
      { nodes: 4, layer: LeaseTest.layer(), gossip: { seeds: ["n0", "n1"] }, faults: [Fault.missingLink("n0", "n3")] },
      Effect.fnUntraced(function*(sim) {
        for (const name of ["n3", "n0"]) {
          yield* sim.on(name, Effect.forkScoped(job(name)))
          yield* sim.advance("19 seconds")
        }
        yield* sim.crash("n3")
        yield* sim.advance("25 seconds")
      })
    )
    assert.deepStrictEqual(runners, ["n3", "n0", "n0"])
  })

  it.each([["makes up a run after a crash just before it", 39_000], ["does not repeat a run after a crash", 40_500]])(
    "%s",
    (_, at) => {
      const runs = runsOf(function*(sim, lastRunner) {
        yield* sim.advance(at)
        yield* sim.crash(lastRunner())
        yield* sim.advance("25 seconds")
      })
      assert.deepStrictEqual(runs, [20, 40, 60])
    }
  )

  it("repeats a run that a crash has cut short", () => {
    const runs = runsOf(function*(sim, lastRunner) {
      yield* sim.advance("21 seconds")
      yield* sim.crash(lastRunner())
      yield* sim.advance("20 seconds")
    }, Effect.sleep("2 seconds"))
    assert.deepStrictEqual(runs, [20, 20, 40])
  })

  it("starts no run at a holder that wakes from a long pause", () => {
    const runs = runsOf(function*(sim, lastRunner) {
      yield* sim.advance(39_990)
      yield* sim.inject(Fault.pause(lastRunner(), { for: "10 seconds" }))
      yield* sim.advance("15 seconds")
    })
    assert.deepStrictEqual(runs, [20, 40])
  })

  it("continues after a run has failed", () => {
    const runs = runsOf(function*(sim) {
      yield* sim.advance("45 seconds")
    }, Effect.fail("no paper"))
    assert.deepStrictEqual(runs, [20, 40])
  })

  it("runs once for each time while the nodes restart one by one", () => {
    const runs = runsOf(function*(sim) {
      yield* sim.advance("22 seconds")
      for (const name of [...nodes, ...nodes]) {
        yield* sim.stop(name)
        yield* sim.start(name)
        yield* sim.advance(21_000 / nodes.length)
      }
    })
    assert.deepStrictEqual(runs, [20, 40, 60])
  })

  it("continues after the clocks were an hour ahead", () => {
    const runs = runsOf(function*(sim) {
      yield* sim.inject(nodes.map((name) => Fault.clockJump(name, "1 hour", { at: "21 seconds" })))
      yield* sim.inject(nodes.map((name) => Fault.clockJump(name, "-1 hour", { at: "38 seconds" })))
      yield* sim.advance("65 seconds")
    })
    assert.includeMembers(runs, [3620, 60])
  })

  it("makes up only the latest run after a downtime, at a node with a new name", () => {
    const runs = runsOf(function*(sim) {
      yield* sim.advance("25 seconds")
      yield* Effect.forEach(nodes, sim.stop)
      yield* sim.advance("56 seconds")
      yield* sim.start("n0", { id: "new" })
      yield* sim.advance("20 seconds")
    })
    assert.deepStrictEqual(runs, [20, 80, 100])
  })

  it.each(["every day", "0 0 30 2 *"])("fails for the schedule %s", (schedule) => {
    const { reason } = Simulation.runSync(
      { nodes: 1, layer: LeaseTest.layer() },
      (sim) => sim.on("n0", Effect.flip(Lease.cron("report", schedule, Effect.void)))
    )
    assert.strictEqual(reason._tag, "InvalidOption")
  })
})
