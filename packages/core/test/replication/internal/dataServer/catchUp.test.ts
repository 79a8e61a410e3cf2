import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect } from "effect"
import { findDataServer } from "../../../../src/internal.ts"
import { entriesOf, flags, maps, numbers, type Sim } from "../../maps.ts"

/** Returns whether `n0` has fetched all of a map from the member. */
const catchUp = Effect.fnUntraced(function*(sim: Sim, name: string, member: string) {
  const serve = (yield* sim.on("n0", findDataServer(name)))!
  return yield* sim.on("n0", Effect.isSuccess(serve({ _tag: "CatchUp", name, member }, () => Effect.void)))
})

it.simulation(
  "a catch-up fails during a partition, and afterwards fetches the writes and deletes of the member",
  { nodes: 2, layer: maps },
  Effect.fnUntraced(function*(sim) {
    yield* numbers(sim, "n1", (map) => map.set(1, 1))
    yield* sim.advance("1 second")
    yield* sim.partition(["n0"], ["n1"])
    yield* numbers(sim, "n1", (map) => Effect.andThen(map.set(2, 2), map.delete(1)))
    assert.isFalse(yield* catchUp(sim, "test/Numbers", "n1"))
    assert.isFalse(yield* catchUp(sim, "test/Numbers", "unknown"))
    assert.deepStrictEqual(yield* entriesOf(sim, "n0"), { 1: 1 })

    yield* sim.heal
    while (!(yield* catchUp(sim, "test/Numbers", "n1"))) yield* sim.advance("1 millis")
    assert.deepStrictEqual(yield* entriesOf(sim, "n0"), { 2: 2 })
  })
)

it.simulation(
  "a catch-up fails if the entries of the member do not fit",
  { nodes: 2, layer: maps },
  Effect.fnUntraced(function*(sim) {
    yield* sim.partition(["n0"], ["n1"])
    for (const node of ["n0", "n1"]) {
      const entries = Array.from({ length: 100 }, (_, index) => [`${node} ${index}`, { on: true }] as const)
      yield* flags(sim, node, (map) => map.setAll(entries))
    }
    yield* sim.heal
    yield* sim.advance("10 seconds")
    assert.isTrue(yield* catchUp(sim, "test/Numbers", "n1"))
    assert.isFalse(yield* catchUp(sim, "test/Flags", "n1"))
  })
)
