import { assert, describe, it } from "@effect/vitest"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as KeyValueStore from "effect/persistence/KeyValueStore"
import * as Fault from "../../../src/Fault.ts"
import { capacities } from "../../../src/internal/invariants/membershipInvariants.ts"
import * as Invariant from "../../../src/Invariant.ts"
import * as Simulation from "../../../src/Simulation.ts"

const describeExit = (exit: Exit.Exit<unknown, unknown>): string =>
  Exit.isSuccess(exit) ? "passed" : (Cause.squash(exit.cause) as Error).message

const outcomeOf = (
  options: Partial<Simulation.RunOptions<never, unknown>>,
  program: Simulation.Program<unknown, unknown> = () => Effect.void
): string => describeExit(Simulation.runSyncExit({ nodes: 2, ...options }, program))

const neverHolds = Invariant.eventually("never holds", { within: "30 seconds" }, () => Effect.fail("it is false"))
const holdsLater = Invariant.eventually("holds later", { within: "30 seconds" }, () => Effect.void)
const holds = Invariant.always("holds", () => Effect.void)

const partition = Fault.partition(["n1"], { at: "1 second", for: "5 seconds" })
const restart = Fault.crash("n1", { at: "1 second", for: "1 second" })

/** Returns an application that runs `effect` when a node starts for the second time. */
const onRestart = (effect: Effect.Effect<void>) => {
  const started = new Set<string>()
  return ({ name }: Simulation.SimulatedNode) => {
    const isRestart = started.has(name)
    started.add(name)
    return Layer.effectDiscard(isRestart ? effect : Effect.void)
  }
}

describe("the end of a run", () => {
  it.each([undefined, 0, "10 seconds"] as const)("waits until an invariant applies (settle: %s)", (settle) => {
    assert.strictEqual(
      outcomeOf({ settle, invariants: [holds, neverHolds], faults: [partition] }),
      "invariant \"never holds\" is violated after 36 s: it is false"
    )
  })

  it("comes as soon as all invariants are checked, but not before `settle` has passed", () => {
    const endOf = (settle: number) => {
      const { exit, timeline } = Simulation.record({ nodes: 2, settle, invariants: [holdsLater], faults: [partition] })
      assert.strictEqual(describeExit(exit), "passed")
      return timeline.end
    }
    assert.strictEqual(endOf(0), 36_000)
    assert.strictEqual(endOf(40_000), 46_000)
  })

  it("counts `within` from the end of the first start", () => {
    const layer = Layer.effectDiscard(Effect.sleep("8 seconds"))
    assert.match(outcomeOf({ layer, invariants: [neverHolds] }), /is violated after 38(\.\d+)? s/)
  })

  it("counts `within` from the end of a slow restart", () => {
    const layer = onRestart(Effect.sleep("5 seconds"))
    assert.match(
      outcomeOf({ layer, invariants: [neverHolds], faults: [restart] }),
      /violated after 37(\.\d+)? s: it is/
    )
  })

  it("checks an invariant that must always hold after a slow restart", () => {
    const notBack = Invariant.always(
      "n1 does not return",
      (sim) => sim.startCountOf("n1") > 1 && sim.running().includes("n1") ? Effect.fail("it is back") : Effect.void
    )
    const layer = onRestart(Effect.sleep("5 seconds"))
    assert.include(outcomeOf({ layer, invariants: [notBack], faults: [restart] }), "it is back")
  })

  it("waits for a restart that a failing disk has delayed", () => {
    const layer = Layer.effectDiscard(KeyValueStore.KeyValueStore.use((store) => store.get("key")))
    const faults = [restart, Fault.disk("n1", { reads: 1, at: "1 second", for: "1100 millis" })]
    let running = 0
    const counts = Invariant.always("counts", (sim) =>
      Effect.sync(() => {
        running = sim.running().length
      }))
    assert.strictEqual(outcomeOf({ layer, faults, settle: 0, invariants: [counts] }), "passed")
    assert.strictEqual(running, 2)
  })

  it("waits again if a node crashes during the final check", () => {
    const crashes = Invariant.eventually(
      "crashes n1",
      { within: "30 seconds" },
      (sim) => sim.running().includes("n1") ? sim.crash("n1") : Effect.void
    )
    const options = { settle: 0, checkEvery: "7 seconds", invariants: [crashes, neverHolds] } as const
    assert.match(outcomeOf(options), /"never holds" is violated after 60(\.\d+)? s/)
  })

  it("lets a check finish that takes some time", () => {
    const slow = Invariant.eventually("slow", { within: "3 seconds" }, (sim) => sim.on("n0", Effect.sleep(300)))
    assert.strictEqual(outcomeOf({ settle: "3100 millis", invariants: [slow] }), "passed")
  })

  it("checks the metrics, even if their last check was less than a second ago", () => {
    const invariants = [capacities({ mailbox: 0 })]
    const outcome = outcomeOf({ start: false, settle: 0, invariants }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("150 millis")
        yield* Effect.forEach(["n0", "n1"], (name) => sim.start(name))
        yield* sim.advance("500 millis")
      }))
    assert.include(outcome, "gossip_mailbox_peak")
  })
})

describe("a run that never becomes quiet", () => {
  const options = { nodes: 2, invariants: [holdsLater], checkEvery: "1 second" } as const

  it("fails, and names the node that does not start", () => {
    assert.match(
      outcomeOf({ ...options, layer: onRestart(Effect.never), faults: [restart] }),
      /"holds later" .* cannot be checked, because the cluster is not quiet .*: node n1 is still starting/
    )
  })

  it("fails if faults keep occurring", () => {
    const outcome = outcomeOf({ ...options, nodes: 1 }, (sim) => {
      const jump = Effect.delay(sim.inject(Fault.clockJump("n0", "1 second")), "20 seconds")
      return Effect.forkDetach(Effect.forever(jump))
    })
    assert.include(outcome, "faults or restarts keep occurring")
  })

  it.effect("fails after `atMost` with Effect's TestClock", () =>
    Effect.gen(function*() {
      const run = Simulation.runEffect(
        { ...options, atMost: "10 seconds" },
        (sim) => Effect.forkDetach(Effect.delay(sim.partition(["n1"]), "1 second"))
      )
      assert.include(describeExit(yield* Effect.exit(run)), "a fault of the kind Partition has not ended")
    }))
})

describe("a run that would check nothing", () => {
  it("fails if `within` is infinite", () => {
    const endless = Invariant.eventually("endless", { within: Infinity }, () => Effect.void)
    assert.match(outcomeOf({ settle: 0, invariants: [endless] }), /^option invariants: "endless" would never be/)
  })

  it("fails if a check returns false", () => {
    const condition = Invariant.always("condition", () => Effect.succeed(false))
    assert.include(outcomeOf({ invariants: [condition] }), "its check has returned false")
  })

  it("fails if a duration is invalid, instead of advancing by 0 ms", () => {
    assert.include(outcomeOf({}, (sim) => sim.advance(NaN)), "NaN is not a duration")
    assert.include(outcomeOf({}, (sim) => sim.advance({ second: 30 } as never)), `the unit "second"`)
  })

  it("fails if no node has started", () => {
    assert.match(outcomeOf({ start: false, invariants: [holds] }), /^option start: no node has started/)
  })

  it("fails if the faults end before the first check", () => {
    const options = { invariants: [holds], checkEvery: "1 minute" } as const
    assert.match(outcomeOf({ ...options, faults: [partition] }), /^option checkEvery: .* after 6 s, before the first/)
    assert.strictEqual(outcomeOf(options), "passed")
  })

  it("fails if a fault ends at the moment at which it begins", () => {
    const options = { invariants: [holds], faults: [Fault.partition(["n1"], { at: "1 second" })] }
    assert.match(outcomeOf(options), /^invalid fault: the Partition at 1 s has ended at once/)
    assert.strictEqual(outcomeOf(options, (sim) => sim.advance("2 seconds")), "passed")
  })

  it("fails if an injected fault ends at the moment at which it begins, unless the test cancels it", () => {
    const options = { invariants: [holds] }
    const fault = Fault.partition(["n1"], { at: "1 second" })
    assert.include(outcomeOf(options, (sim) => sim.inject(fault)), "the Partition at 1 s has ended at once")
    assert.include(outcomeOf(options, (sim) => sim.partition(["n1"])), "has ended at once")
    assert.strictEqual(outcomeOf(options, (sim) => Effect.andThen(sim.inject(fault), sim.advance(2000))), "passed")
    assert.strictEqual(outcomeOf(options, (sim) => Effect.andThen(sim.inject(fault), sim.heal)), "passed")
  })

  it("does not drop the program of a search whose options it shares", () => {
    const search = { nodes: 1, program: () => Effect.fail(new Error("the program has run")) }
    const token = Simulation.formatReplay({ seed: 0, faults: [] })
    assert.strictEqual(describeExit(Simulation.replay(search, token)), "the program has run")
    assert.strictEqual(describeExit(Simulation.record(search).exit), "the program has run")
  })
})

describe("a violation", () => {
  const error = new Error("the stock is negative")
  const check = (): never => {
    throw error
  }

  it.each([Invariant.always("a check", check), Invariant.ofEvents("a check of events", () => check)])(
    "has the error of $name as its cause, so that the test shows its stack trace",
    (invariant) => {
      const exit = Simulation.runSyncExit({ nodes: 2, invariants: [invariant] }, () => Effect.void)
      assert(Exit.isFailure(exit))
      assert.match(describeExit(exit), /is violated after .*: the stock is negative$/)
      assert.strictEqual((Cause.squash(exit.cause) as Error).cause, error)
    }
  )
})
