import { Fault, SimulatedNetwork, Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Metric } from "effect"

it.each([
  [/option protocol: .*Known: .*parts/, { protocol: Layer.empty }],
  [/option gossip\.seed: .*Known: .*seeds/, { gossip: { seed: [] } }],
  [/option gossip\.broadcast\.retain: .*Known: .*retention/, { gossip: () => ({ broadcast: { retain: 1000 } }) }],
  [/lost: .*Known: .*loss/, { link: { lost: 0.5 } }]
])("a run and a search fail on an unknown option: %s", (expected, unknown: object) => {
  const options = { nodes: 1, ...unknown }
  assert.throws(() => Simulation.runSync(options, () => Effect.void), expected)
  assert.match(Simulation.format(Simulation.explore({ ...options, seeds: 1, maxShrinks: 0 })), expected)
})

it.effect.each([{ link: { loss: 1 } }, { invariants: [] }])(
  "`make` refuses the option of a run: %j",
  (option: object) =>
    Effect.gen(function*() {
      const error = yield* Effect.flip(Simulation.make({ nodes: 1, ...option }))
      assert.include(error.message, "`Simulation.make` does not apply this option")
    }).pipe(Effect.provide(SimulatedNetwork.layer()))
)

it.effect("`atMost` limits a run under the `TestClock`", () =>
  Effect.gen(function*() {
    const runFor = (millis: number) => Simulation.runEffect({ nodes: 1, atMost: 1000 }, (sim) => sim.advance(millis))
    yield* runFor(500)
    assert.include(String(yield* Effect.exit(runFor(1500))), "has not finished after 1 s")
  }))

it("`count` and `startCountOf` refuse an unknown node", () =>
  Simulation.runSync({ nodes: 1 }, (sim) =>
    Effect.sync(() => {
      assert.throws(() => sim.count("node0", Metric.counter("orders")), /is named node0/)
      assert.throws(() => sim.startCountOf("node0"), /is named node0/)
    })))

it("a search refuses an unknown kind of operation", () => {
  const operations = ["Scale", "Deploy"] as never
  assert.throws(() => Fault.arbitraryUnsafe(["n0", "n1"], { operations }), /RollingDeploy.*received Deploy/)
})
