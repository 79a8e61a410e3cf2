import { Membership } from "@effect-gossip/core/Membership"
import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as KeyValueStore from "effect/persistence/KeyValueStore"
import * as TestClock from "effect/testing/TestClock"
import { failureOf } from "../../../../core/test/support/failures.ts"
import * as Fault from "../../../src/Fault.ts"
import * as Invariant from "../../../src/Invariant.ts"
import * as Simulation from "../../../src/Simulation.ts"

const messageOf = (exit: Exit.Exit<unknown, unknown>): string => {
  const error = failureOf(exit)
  return error instanceof Error ? error.message : String(error)
}

const failing = Invariant.always("bad", () => Effect.fail("it is bad"))

describe("runs", () => {
  it("a program that waits forever fails after 20 minutes, not counting the time that it advances", () => {
    const exit = Simulation.runSyncExit(
      { nodes: 1 },
      (sim) => Effect.andThen(sim.advance("30 minutes"), sim.on("n0", Effect.never))
    )
    assert.include(messageOf(exit), "has not finished after 3000 s")
  })

  it("`atMost` lets a program wait longer", () => {
    assert.isTrue(
      Exit.isSuccess(Simulation.runSyncExit({ nodes: 1, atMost: "1 hour" }, () => Effect.sleep("30 minutes")))
    )
  })

  it("a run fails when an observer or an invariant about events throws", () => {
    for (const tag of ["DatagramSent", "FaultBegan", "MemberChanged", "NodeStarted"] as const) {
      const throwing = Invariant.ofEvents("judged", () => (event) => {
        if (event._tag === tag) throw new Error(`saw ${tag}`)
        return undefined
      })
      const exit = Simulation.runSyncExit(
        { nodes: 2, invariants: [throwing], faults: [Fault.pause("n1", { for: 100 })] },
        (sim) => sim.advance("2 seconds")
      )
      assert.include(messageOf(exit), `saw ${tag}`)
    }
    const exit = Simulation.runSyncExit({ nodes: 1 }, (sim) =>
      Effect.andThen(
        sim.observe((event) => {
          if (event._tag === "NodeCrashed") throw new Error("observed")
        }),
        Effect.andThen(sim.crash("n0"), sim.advance("1 second"))
      ))
    assert.strictEqual(messageOf(exit), "observed")
  })

  it.each([
    ["a typed error", Effect.fail(new Error("not twice")), /n0 could not start.*not twice/],
    ["a defect", Effect.die(new Error("not twice")), /a layer has a defect on node n0 at 2 s.*not twice/]
  ])("a run fails when a node cannot restart after a crash because of %s", (_, failure, message) => {
    let built = 0
    const layer = Layer.effectDiscard(
      Effect.suspend(() => ++built > 1 ? failure : Effect.void)
    )
    const exit = Simulation.runSyncExit(
      { nodes: 1, layer, faults: [Fault.crash("n0", { at: "1 second", for: "1 second" })] },
      () => Effect.void
    )
    assert.match(messageOf(exit), message)
  })

  it("a run keeps checking the other invariants if one check hangs", () => {
    const waiting = Invariant.always("waits", () => Effect.never)
    assert.include(
      messageOf(
        Simulation.runSyncExit({ nodes: 1, invariants: [waiting, failing] }, (sim) => sim.advance("5 seconds"))
      ),
      "invariant \"bad\" is violated after 0.1 s"
    )
    assert.match(
      messageOf(Simulation.runSyncExit({ nodes: 1, invariants: [waiting] }, (sim) => sim.advance("5 seconds"))),
      /the check of the invariant "waits" is at fault, not the application: it has waited for 5 s/
    )
  })

  it("a run checks all invariants at the end of the run, even if the interval between checks is longer than the run", () => {
    const eventually = Invariant.eventually("in the end", { within: "90 seconds" }, () => Effect.fail("it does not"))
    assert.include(
      messageOf(
        Simulation.runSyncExit({ nodes: 1, invariants: [eventually], checkEvery: "1 minute" }, () => Effect.void)
      ),
      "\"in the end\" is violated"
    )
  })

  it("a run ignores the failure of a check only if a node has crashed during this check", () => {
    const asks = Invariant.always("asks n1", (sim) =>
      Effect.asVoid(sim.on("n1", Effect.sleep("300 millis"))).pipe(
        Effect.catch((error) => Effect.fail(error))
      ))
    const exit = Simulation.runSyncExit({ nodes: 2, invariants: [asks] }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("250 millis")
        yield* sim.crash("n1")
        yield* sim.advance("100 millis")
        yield* sim.note("still here")
        yield* sim.advance("1 second")
      }))
    assert.match(messageOf(exit), /invariant "asks n1" is violated after 0\.[3-5]\d* s: node n1 is not running/)
  })

  it("faults at time 0 are active before the nodes start", () => {
    const reading = Layer.effectDiscard(KeyValueStore.KeyValueStore.use((store) => store.get("key")))
    const exit = Simulation.runSyncExit(
      { nodes: 1, layer: reading, faults: [Fault.disk("n0", { reads: 1 })] },
      () => Effect.void
    )
    assert.include(messageOf(exit), "n0 could not start")
  })

  it("a run continues until all faults have ended, including faults that the program injects", () => {
    const slow = Layer.effectDiscard(Effect.sleep("5 seconds"))
    const began: Array<number> = []
    const { timeline } = Simulation.record(
      { nodes: 2, layer: slow, faults: [Fault.partition(["n1"], { at: "1 second", for: "5 seconds" })], settle: 0 },
      (sim) => Effect.asVoid(sim.inject(Fault.pause("n0", { at: "10 seconds", for: "2 seconds" })))
    )
    for (const event of timeline.events) if (event._tag === "FaultBegan") began.push(event.at)
    assert.deepStrictEqual(began, [6000, 15_000])
    assert.strictEqual(timeline.end, 17_000)
  })

  it("a run starts all nodes concurrently", () => {
    const waiting = Layer.effectDiscard(Effect.gen(function*() {
      const membership = yield* Membership
      while ((yield* membership.knownMembers).length < 2) yield* Effect.sleep("10 millis")
    }))
    Simulation.runSync({ nodes: 2, layer: waiting, atMost: "1 minute" }, (sim) => sim.advance("1 second"))
  })

  it("a run reports the failure of the program even if a node never stops", () => {
    const endless = Layer.effectDiscard(Effect.addFinalizer(() => Effect.never))
    const exit = Simulation.runSyncExit(
      { nodes: 2, layer: endless, atMost: "10 minutes", faults: [Fault.pause("n1")] },
      (sim) =>
        Effect.gen(function*() {
          yield* Effect.forkScoped(sim.stop("n1"))
          yield* sim.advance("1 second")
          return yield* Effect.fail(new Error("the real failure"))
        })
    )
    assert.strictEqual(messageOf(exit), "the real failure")
  })

  it("a run refuses invalid options", () => {
    const problemOf = (options: Partial<Simulation.ExploreOptions>) => {
      const result = Simulation.explore({ nodes: 1, ...options })
      assert(result._tag === "Failed" && result.runs === 0)
      assert.strictEqual(Simulation.format(result), result.problem)
      return result.problem
    }
    const refused = (options: object) =>
      messageOf(Simulation.runSyncExit({ nodes: 2, ...options }, (sim) => sim.advance("1 second")))
    for (const nodes of [0, -1, NaN, 1.5, [], ["a", "a"], [""]]) assert.match(refused({ nodes }), /^option nodes: /)
    assert.match(refused({ seed: NaN }), /^option seed: /)
    assert.match(refused({ checkEvery: 0 }), /^option checkEvery: /)
    for (const seeds of [0, -1, NaN, [], "abc"]) {
      assert.match(problemOf({ seeds }), /^option seeds: /)
    }
    assert.match(problemOf({ nodes: 0 }), /^option nodes: /)
    assert.match(problemOf({ maxShrinks: -1 }), /^option maxShrinks: /)
    assert.match(problemOf({ faults: { minFaults: -1 } }), /^option faults: minFaults: /)
    assert.match(problemOf({ faults: Arbitrary.filter(Arbitrary.Constant([]), () => false) }), /^option faults: /)
    assert.match(
      refused({ faults: [Fault.partition(["n0"], { for: 0 })] }),
      /invalid fault/
    )
  })

  it.effect("a run advances Effect's TestClock while nodes start", () =>
    Effect.gen(function*() {
      const layer = Layer.effectDiscard(Effect.sleep("3 seconds"))
      yield* Simulation.runEffect(
        { nodes: 2, layer, faults: [Fault.crash("n1", { at: "1 second", for: "1 second" })] },
        (sim) => sim.until(sim.isAgreed, { atMost: "20 seconds" })
      )
      yield* TestClock.adjust(0)
    }))
})

describe("nodes that are starting", () => {
  const slow = Layer.effectDiscard(Effect.sleep("5 seconds"))

  it("a node can crash before it is running", () => {
    Simulation.runSync({ nodes: 1, layer: slow, start: false }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.crash("n0", { at: "2 seconds", for: "1 second" }))
        yield* Effect.forkScoped(sim.start("n0"))
        yield* sim.advance("4 seconds")
        assert.deepStrictEqual(sim.running(), [])
        assert.strictEqual(sim.quietFor(), 0)
        yield* sim.advance("4500 millis")
        assert.deepStrictEqual(sim.running(), ["n0"])
        assert.strictEqual(sim.startCountOf("n0"), 2)
      }))
  })

  it("a new process waits until the previous process of the node has left the cluster", () => {
    const leaving = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("3 seconds")))
    Simulation.runSync({ nodes: 1, layer: leaving }, (sim) =>
      Effect.gen(function*() {
        yield* Effect.forkScoped(sim.stop("n0"))
        yield* sim.advance("1 second")
        yield* sim.start("n0")
        assert.isAtLeast(sim.now(), 3000)
        assert.deepStrictEqual(sim.running(), ["n0"])
      }))
  })
})

describe("a search", () => {
  it("while it simplifies a schedule, ignores failures that differ from the first one", () => {
    const found = Simulation.explore({
      nodes: 2,
      seeds: 1,
      faults: { kinds: ["Crash"], minFaults: 2, maxFaults: 4, from: 0, within: "1 second", stayDown: false },
      program: (sim) =>
        Effect.gen(function*() {
          const crashed = sim.running().length < 2
          yield* sim.advance("2 seconds")
          if (crashed || sim.startCountOf("n0") + sim.startCountOf("n1") > 2 || sim.running().length < 2) {
            return yield* sim.until(Effect.succeed(false), { atMost: "1 second" })
          }
          return yield* sim.crash("nobody")
        })
    })
    assert(found._tag === "Failed")
    assert.include(found.problem, "the condition did not hold")
    assert.isAbove(found.faults.length, 0)
  })

  it("reports the first failure if it cannot be reproduced", () => {
    let runs = 0
    const found = Simulation.explore({
      nodes: 1,
      seeds: 1,
      program: () => ++runs === 1 ? Effect.fail(new Error("only once")) : Effect.void
    })
    assert(found._tag === "Failed")
    assert.match(found.problem, /^only once \(a second run/)
    assert.isNotEmpty(found.replay)
  })
})
