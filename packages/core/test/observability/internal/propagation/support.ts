import { Propagation } from "@effect-gossip/core"
import type { Simulation } from "@effect-gossip/testkit"
import { assert, vi } from "@effect/vitest"
import { Effect } from "effect"
import { PropagationMachine } from "../../../../src/observability/internal/propagation/machine.ts"

export const measure = Propagation.Propagation.use((propagation) => propagation.measure)

export const settle = (sim: Simulation.Simulation) =>
  Effect.andThen(sim.until(sim.isAgreed, { atMost: "1 minute", every: "500 millis" }), sim.advance("2 seconds"))

export const assertNear = (actual: number | undefined, expected: number): void =>
  assert.approximately(actual!, expected, 0.2 * expected)

/** Measures at `n0`, and compares the result with the times of the simulator at which the canary has arrived. */
export const measureAndCompare = Effect.fnUntraced(function*(sim: Simulation.Simulation) {
  const arrivals: Array<number> = []
  const { receiveRumor } = PropagationMachine.prototype
  const spy = vi.spyOn(PropagationMachine.prototype, "receiveRumor")
  spy.mockImplementation(function(this: PropagationMachine, rumor) {
    arrivals.push(sim.now())
    receiveRumor.call(this, rumor)
  })
  const startedAt = sim.now()
  const result = yield* Effect.ensuring(sim.on("n0", measure), Effect.sync(() => spy.mockRestore()))
  // the first arrival is at the origin
  const times = arrivals.slice(1).map((at) => at - startedAt)
  const others = sim.running().length - 1
  assert.deepStrictEqual([result.members, result.reached, times.length], [others, others, others])
  assertNear(result.p50, times[Math.ceil(0.5 * others) - 1]!)
  assertNear(result.p99, times[Math.ceil(0.99 * others) - 1]!)
  return result
})
