import * as Lease from "@effect-gossip/lease/Lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { assertDeadAfter, simulate } from "../../../../../packages/core/test/membership/cluster/kills.ts"

it("a node gets the lease of a killed process only when it has expired", () =>
  simulate(
    { nodes: 5, layer: LeaseTest.layer({ duration: "6 seconds" }) },
    (sim) =>
      Effect.gen(function*() {
        const holds = (name: string) => sim.peek(name, Lease.Lease.useSync((leases) => leases.holds("job")))
        for (const name of ["n3", "n4"]) {
          yield* sim.on(name, Effect.forkScoped(Effect.exit(Lease.withLease("job", Effect.never))))
          yield* sim.until(holds("n3"), { atMost: "10 seconds" })
        }
        yield* sim.kill("n3")
        yield* assertDeadAfter(sim, 3000, ["n3"])
        assert.isFalse(yield* holds("n4"))
        yield* sim.until(holds("n4"), { atMost: "5 seconds" })
      })
  ))
