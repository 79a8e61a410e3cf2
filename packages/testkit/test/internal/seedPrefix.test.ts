import { assert, it } from "@effect/vitest"
import * as Random from "effect/Random"
import { setSeedPrefix } from "../../src/internal/seedPrefix.ts"
import * as Simulation from "../../src/Simulation.ts"
import * as VirtualTime from "../../src/VirtualTime.ts"

const randomNumber = () => VirtualTime.runSync(Random.next)

const faultsOfSearch = () => {
  const attempts: Array<Simulation.Attempt> = []
  Simulation.explore({ nodes: 2, seeds: 1, invariants: [], onRun: (attempt) => attempts.push(attempt) })
  return attempts.map(({ faults }) => faults)
}

it.for(
  [
    ["random numbers", randomNumber],
    ["faults of a search", faultsOfSearch]
  ] as const
)("the prefix of the seeds decides the %s", { tags: "pinned-seed" }, ([, draw], { onTestFinished }) => {
  onTestFinished(() => setSeedPrefix(""))
  const [first, other, again] = ["a", "b", "a"].map((prefix) => {
    setSeedPrefix(prefix)
    return draw()
  })
  assert.notDeepEqual(other, first)
  assert.deepStrictEqual(again, first)
})
