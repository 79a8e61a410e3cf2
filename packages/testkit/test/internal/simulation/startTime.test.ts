import { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Clock, DateTime, Effect } from "effect"

const dateOf = (time: string): Date => DateTime.toDateUtc(DateTime.makeUnsafe(time))

const startsAt = (startTime: Date) => (sim: Simulation.Simulation) =>
  Effect.map(sim.on("n0", Clock.currentTimeMillis), (time) => {
    assert.isBelow(sim.now(), 5000)
    assert.closeTo(time - sim.now(), startTime.getTime(), 1)
  })

for (const startTime of [dateOf("2020-02-29T02:59:50Z"), dateOf("2040-01-01T00:00Z")]) {
  const year = startTime.getUTCFullYear()
  it.simulation(`a run starts in ${year}`, { nodes: 1, startTime }, startsAt(startTime))
  it.simulation(`a search starts in ${year}`, { nodes: 1, startTime, seeds: 1 }, startsAt(startTime))
  it.simulation(`the TestClock starts in ${year}`, { nodes: 1, startTime, clock: "TestClock" }, startsAt(startTime))
}

it("a run starts in 2026 by default", () => Simulation.runSync({ nodes: 1 }, startsAt(dateOf("2026-01-01T00:00Z"))))

// oxlint-disable-next-line no-restricted-globals -- `DateTime` cannot make an invalid date
it.each([new Date("tomorrow"), "03:00" as never])("refuses the start time %s", (startTime) => {
  assert.throws(
    () => Simulation.runSync({ nodes: 1, startTime }, () => Effect.void),
    /startTime: expected a valid Date/
  )
})
