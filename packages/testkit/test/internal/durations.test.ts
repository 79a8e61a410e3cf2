/// <reference lib="esnext.temporal" />
import { Fault, Invariant, Latency, Operation, Simulation, TestNodes, VirtualTime } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { type Duration, Effect, Layer } from "effect"

const simulate = (program: Simulation.Program<unknown, unknown>) => Simulation.runSync({ nodes: 1 }, program)
const holds = Effect.succeed(true)

const uses: Record<string, (duration: Duration.Input) => unknown> = {
  "start of a fault": (at) => Fault.pause("n0", { at }),
  "latency of a fault": (latency) => Fault.link(["n0"], { latency }),
  operation: (downtime) => Operation.fullRestart({ downtime }),
  invariant: (within) => Invariant.eventually("holds", { within }, () => Effect.void),
  "VirtualTime.runSync": (atMost) => VirtualTime.runSync(Effect.void, { atMost }),
  "VirtualTime.adjust": (duration) => VirtualTime.runSync(VirtualTime.adjust(duration)),
  "TestNodes.start": (atMost) => VirtualTime.runSync(Effect.scoped(TestNodes.start([Layer.empty], { atMost }))),
  checkEvery: (checkEvery) => Simulation.runSync({ nodes: 1, checkEvery }, () => Effect.void),
  settle: (settle) => Simulation.runSync({ nodes: 1, settle }, () => Effect.void),
  advance: (duration) => simulate((sim) => sim.advance(duration)),
  "atMost of until": (atMost) => simulate((sim) => sim.until(holds, { atMost })),
  "every of until": (every) => simulate((sim) => sim.until(holds, { atMost: 1, every })),
  "latency of a link": (latency) => simulate((sim) => sim.network.setDefaultLink({ latency })),
  "bound of a latency": (max) => simulate((sim) => sim.network.setDefaultLink({ latency: Latency.uniform(0, max) }))
}

describe.each(Object.entries(uses))("%s", (_, use) => {
  it("refuses a duration that cannot be read exactly", () => {
    assert.throws(() => use(Temporal.Duration.from("P1MT1S")), /months and years have no fixed length/)
    assert.throws(() => use({ seconds: 1, minutes: NaN }), /not a number/)
    assert.throws(() => use({ second: 5 } as never), /the unit "second" is none of weeks/)
  })
})
