/** Tests of when a listener gets the event `Deleted`. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"

class Carts extends ReplicatedMap.Service<Carts>()("test/Carts", { key: Schema.Int, value: Schema.String }) {}

const cluster = { nodes: 3, layer: Carts.layer }

const deleteCart = (key: number) => Carts.use((carts) => carts.delete(key))

/** Runs `work` for each deleted key. Returns a list that receives these keys. */
const onDeleted = Effect.fn(function*<E>(work: (key: number) => Effect.Effect<unknown, E, Carts>) {
  const carts = yield* Carts
  const deleted: Array<number> = []
  yield* carts.listen((change) => {
    if (change._tag !== "Deleted") return Effect.void
    deleted.push(change.key)
    return work(change.key)
  })
  return deleted
})

describe("the event Deleted", () => {
  it.simulation("comes once, even if its handler deletes the key again", cluster, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const cleanUp = (key: number) => Effect.delay(deleteCart(key), "5 millis")
      const deleted = yield* Effect.forEach(sim.running(), (name) => sim.on(name, onDeleted(cleanUp)))
      yield* sim.on("n0", Carts.use((carts) => carts.set(1, "tea", { timeToLive: "1 second" })))
      yield* sim.advance("2 seconds")
      assert.deepStrictEqual(deleted, [[1], [1], [1]])
    }))

  it.simulation(
    "comes only at a node that had the key, wherever it was deleted",
    cluster,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("5 seconds")
        const deleted = yield* Effect.forEach(["n0", "n2"], (name) => sim.on(name, onDeleted(() => Effect.void)))
        const partition = yield* sim.partition(["n2"])
        yield* sim.on("n2", Carts.use((carts) => carts.set(1, "tea")))
        yield* sim.advance("1 second")
        yield* sim.on("n0", deleteCart(1))
        yield* partition.heal
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual(deleted, [[], [1]])
      })
  )

  it.simulation(
    "reaches a slow handler for each of 2,000 keys that expire together",
    cluster,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("5 seconds")
        const deleted = yield* sim.on("n1", onDeleted(() => Effect.sleep("1 milli")))
        const entries = Array.from({ length: 2000 }, (_, key) => [key, "tea"] as const)
        yield* sim.on("n0", Carts.use((carts) => carts.setAll(entries, { timeToLive: "2 seconds" })))
        yield* sim.advance("10 seconds")
        assert.strictEqual(deleted.length, 2000)
      })
  )
})
