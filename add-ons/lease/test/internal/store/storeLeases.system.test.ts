import * as Lease from "@effect-gossip/lease/Lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"

type Sim = Simulation.Simulation<Lease.Lease>
type Options = Partial<Simulation.Options<Lease.Lease, Error>>

const simulate = (program: (sim: Sim) => Effect.fn.Return<void, Error>, options?: Options) =>
  Simulation.runSync(
    { nodes: 3, layer: LeaseTest.layer(), invariants: [LeaseTest.oneHolder], ...options },
    (sim) => Effect.andThen(sim.advance("3 seconds"), Effect.gen(() => program(sim)))
  )

const hold = (sim: Sim, node: string) =>
  Effect.tap(sim.on(node, Effect.forkScoped(Effect.flip(Lease.withLease("job", Effect.never)))), sim.advance(500))

describe("leases in a store", () => {
  it("keeps leases and gives turns while 20 nodes write without a break", () =>
    simulate(function*(sim) {
      const job = yield* hold(sim, "n0")
      const turns = sim.running().map(() => 0)
      for (const index of turns.keys()) {
        const work = Effect.map(Effect.sleep(5), () => turns[index]!++)
        yield* sim.on(`n${index}`, Effect.forkScoped(Effect.forever(Lease.withLease(`own:${index}`, work))))
      }
      yield* sim.advance("10 seconds")
      assert.isUndefined(job.pollUnsafe())
      assert.isAtLeast(Math.min(...turns), 5, String(turns))
    }, { nodes: 20 }))
})
