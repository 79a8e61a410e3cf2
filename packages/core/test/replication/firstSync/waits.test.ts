/** A node opens a map while the only member with its data does not answer. It must not read an empty map. */
import { Fault } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { Carts, fill, run, size } from "../../support/deploys.ts"
import { SimulatedDiscovery } from "../../support/simulatedDiscovery.ts"

const openAndFill = Effect.flatMap(Layer.build(Carts.layer), (carts) => Effect.provide(fill(3), carts))
const openAndCount = Effect.provide(size, Layer.fresh(Carts.layer))

it("a first sync waits for a member that does not answer for a moment", () =>
  run<never, never, unknown>(
    { nodes: 3 },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      yield* sim.on("n2", openAndFill)
      yield* sim.advance("1 second")
      yield* sim.inject(Fault.rejectTcp(["n2"], { for: "500 millis" }))
      assert.strictEqual(yield* sim.on("n0", openAndCount), 3)
    })
  ))

it("a first sync keeps waiting while no live member answers", () =>
  run<never, never, unknown>(
    { nodes: 2 },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      yield* sim.on("n1", openAndFill)
      yield* sim.advance("1 second")
      yield* sim.inject(Fault.rejectTcp(["n1"], { for: "10 seconds" }))
      assert.strictEqual(yield* sim.on("n0", openAndCount), 3)
    })
  ))

it("a first sync does not take the answer of a node that has closed its map as a proof that no data exists", () =>
  run<never, never, unknown>(
    { nodes: 2, gossip: { seeds: [] }, parts: SimulatedDiscovery },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("5 seconds")
      yield* sim.on("n1", openAndFill)
      yield* sim.on("n0", openAndCount)
      yield* sim.inject(Fault.rejectTcp(["n1"], { for: "12 seconds" }))
      yield* sim.join("new")
      assert.strictEqual(yield* sim.on("new", openAndCount), 3)
    })
  ))
