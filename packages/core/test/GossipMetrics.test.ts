import { Gossip, Readiness, Status } from "@effect-gossip/core"
import { Fault } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect } from "effect"

it.simulation("a stall is counted, and is a problem until it is over", { nodes: 2 }, (sim) =>
  Effect.gen(function*() {
    const problems = () =>
      sim.metrics().filter(({ id }) => id === Gossip.Metrics.problems.id).map(({ attributes, state }) => ({
        ...attributes,
        ...state
      })).filter((problem) => "kind" in problem && problem.kind === "Stalled")
    const stalled = { node: "n1", kind: "Stalled", severity: "Warning" }
    yield* sim.advance("5 seconds")
    assert.deepStrictEqual(problems(), [])
    yield* sim.inject(Fault.pause("n1", { for: "3500 millis" }))
    yield* sim.advance("4 seconds")
    assert.approximately(sim.count("n1", Gossip.Metrics.stallTime), 3, 0.5)
    assert.deepStrictEqual(problems(), [{ ...stalled, value: 1 }])
    yield* sim.advance("40 seconds")
    assert.deepStrictEqual(problems(), [{ ...stalled, value: 0 }])
  }))

it.simulation("the metric counts each problem of the status document", { nodes: 2 }, (sim) =>
  Effect.gen(function*() {
    yield* sim.on("n0", Readiness.Readiness.use(({ add }) => add("cache", "it is empty")))
    yield* sim.advance("10 seconds")
    yield* sim.crash("n1")
    yield* sim.advance("25 seconds")
    const { problems } = yield* sim.peek("n0", Status.Status.use(({ get }) => get))
    assert.deepStrictEqual(problems.map(({ kind }) => kind), ["NotReady", "MemberDied"])
    for (const { kind, severity } of problems) {
      const metric = { id: Gossip.Metrics.problems.id, attributes: { node: "n0", kind, severity }, state: { value: 1 } }
      assert.containSubset(sim.metrics(), [metric])
    }
  }))
