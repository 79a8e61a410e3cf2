import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { GossipReactivity } from "@effect-gossip/services"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Schedule, Stream } from "effect"
import { Atom, AtomRegistry, Reactivity } from "effect/reactivity"
import { scaled } from "../../../packages/core/test/support/scale.ts"
import { suite } from "./suite.ts"

/** Starts a query, and counts its runs after the first one. */
const watch = Effect.fnUntraced(function*(keys: Reactivity.KeysInput) {
  const query = { reruns: -1 }
  const results = Reactivity.stream(Effect.sync(() => query.reruns++), keys)
  yield* Effect.forkScoped(Stream.runDrain(results), { startImmediately: true })
  return query
})

suite(
  { effect: Reactivity.layer, gossip: GossipReactivity.layer },
  {
    *"each invalidation reruns the queries with its keys once"({ a, b, spread }) {
      const keys = [["users"], [7], [8n], [{ id: 1, tags: ["x"] }], { orders: [3] }]
      const queries = [...yield* b(Effect.forEach(keys, watch)), yield* a(watch(["users"]))]
      const other = yield* b(watch(["other", { id: 2 }]))
      for (const round of [1, 2]) {
        yield* a(Effect.forEach(keys, Reactivity.invalidate))
        yield* spread
        assert.deepStrictEqual(queries, queries.map(() => ({ reruns: round })))
      }
      assert.strictEqual(other.reruns, 0)
    },
    *"a mutation invalidates only if it succeeds"({ a, b, spread }) {
      const queries = yield* b(Effect.forEach([["failed"], ["done"]], watch))
      yield* a(Effect.ignore(Reactivity.mutation(Effect.fail("no"), ["failed"])))
      yield* a(Reactivity.mutation(Effect.void, ["done"]))
      yield* spread
      assert.deepStrictEqual(queries, [{ reruns: 0 }, { reruns: 1 }])
    },
    *"a batch invalidates once, at its end"({ a, b, spread }) {
      const query = yield* b(watch(["x", "y"]))
      const batch = Effect.gen(function*() {
        yield* Effect.forEach([["x"], ["y"]], Reactivity.invalidate)
        yield* Effect.sleep("2 seconds")
        assert.strictEqual(query.reruns, 0)
      })
      yield* a(Reactivity.Reactivity.use(({ withBatch }) => withBatch(batch)))
      yield* spread
      assert.strictEqual(query.reruns, 1)
    },
    *"a key that is not JSON works locally, and does not affect other keys"({ a, b, spread }) {
      const key = new Map([["id", 1n]])
      const queries = [yield* a(watch([key])), yield* b(watch(["x"]))]
      yield* a(
        Effect.map(Reactivity.Reactivity, ({ invalidateUnsafe }) => invalidateUnsafe([key, "y".repeat(20_000), "x"]))
      )
      yield* spread
      assert.deepStrictEqual(queries, [{ reruns: 1 }, { reruns: 1 }])
    }
  }
)

const cluster = { nodes: 3, layer: GossipReactivity.layer }

it.simulation(
  "a node that was cut off for minutes reruns its query",
  cluster,
  Effect.fnUntraced(function*(sim) {
    const query = yield* sim.on("n2", watch(["x"]))
    yield* sim.advance("2 seconds")
    yield* sim.partition(["n2"])
    yield* sim.on("n0", Reactivity.invalidate(["x"]))
    yield* sim.advance(scaled("3 minutes", "10 minutes"))
    const { reruns } = query
    yield* sim.heal
    yield* sim.until(Effect.sync(() => query.reruns === reruns + 1), { atMost: "1 minute" })
  })
)

it.simulation(
  "the last invalidation of a node that stops reaches the others",
  cluster,
  Effect.fnUntraced(function*(sim) {
    const query = yield* sim.on("n2", watch(["x"]))
    yield* sim.advance("2 seconds")
    yield* sim.on("n0", Reactivity.invalidate(["x"]))
    yield* sim.stop("n0")
    yield* sim.until(Effect.sync(() => query.reruns === 1), { atMost: "5 seconds" })
  })
)

it.live("an invalidation at another node refreshes an atom", () =>
  Effect.gen(function*() {
    const network = Layer.succeedContext(yield* Layer.build(MemoryTransport.layerNetwork))
    const node = (number: number) =>
      GossipReactivity.layer.pipe(
        Layer.provide(Gossip.layer({ name: `n${number}`, seeds: ["10.0.0.1:7946"] })),
        Layer.provide([
          Swim.layer(),
          MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${number}:7946`) })
        ]),
        Layer.provide(network)
      )
    const other = yield* Layer.build(node(1))
    const registry = yield* Effect.acquireRelease(
      Effect.sync(() => AtomRegistry.make()),
      (registry) => Effect.sync(() => registry.dispose())
    )
    let price = 1
    const atom = Atom.runtime(node(2)).atom(Effect.sync(() => price)).pipe(Atom.withReactivity(["price"]))
    registry.mount(atom)
    const read = AtomRegistry.getResult(registry, atom)
    assert.strictEqual(yield* read, 1)
    price = 2
    assert.strictEqual(yield* read, 1)
    yield* Effect.provideContext(Reactivity.invalidate(["price"]), other)
    yield* Effect.timeout(
      Effect.repeat(read, { until: (value) => value === 2, schedule: Schedule.spaced(20) }),
      "30 seconds"
    )
  }))
