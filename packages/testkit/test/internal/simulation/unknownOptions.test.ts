import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"

it.each([
  [/option protocol: .*Known: .*parts/, { protocol: Layer.empty }],
  [/option gossip\.seed: .*Known: .*seeds/, { gossip: { seed: [] } }],
  [/option gossip\.broadcast\.retain: .*Known: .*retention/, { gossip: () => ({ broadcast: { retain: 1000 } }) }],
  [/lost: .*Known: .*loss/, { link: { lost: 0.5 } }]
])("a run and a search fail on an unknown option: %s", (expected, unknown: object) => {
  const options = { nodes: 1, ...unknown }
  assert.throws(() => Simulation.runUnsafe(options, () => Effect.void), expected)
  assert.match(Simulation.format(Simulation.explore({ ...options, seeds: 1, maxShrinks: 0 })), expected)
})
