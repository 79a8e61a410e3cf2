import { Lease } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Simulation, Timeline } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"

it("the steps of a timeline list the leases of each node", () => {
  const { timeline } = Simulation.record(
    { nodes: 2, layer: LeaseTest.layer() },
    (sim) => Effect.andThen(sim.advance("1 second"), sim.on("n1", Lease.withLease("report", Effect.void)))
  )
  const steps = Timeline.text(timeline).split("\n").slice(1).map((line) => line.replace(/^ +[\d.]+ s +/, ""))
  assert.deepStrictEqual(steps, [`n1 gets the lease "report"`, `n1 releases the lease "report"`])
})
