import { GossipPersistedCache, GossipPersistence } from "@effect-gossip/services"
import { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { Persistable, PersistedCache, Persistence } from "effect/persistence"
import { suite } from "./suite.ts"

class Price extends Persistable.Class<{ payload: { readonly id: string } }>()("Price", {
  primaryKey: ({ id }) => id,
  success: Schema.Int
}) {}

class Database extends Context.Service<Database, { price: number }>()("test/Database") {}

class Caches extends Context.Service<Caches, ReadonlyArray<PersistedCache.PersistedCache<Price>>>()("test/Caches") {}

const layer = (make: typeof GossipPersistedCache.make) =>
  Layer.effect(
    Caches,
    Effect.forEach(
      ["first", "second"],
      (storeId) =>
        make((_: Price) => Effect.map(Database, ({ price }) => price), { storeId, timeToLive: () => "30 seconds" })
    )
  ).pipe(Layer.provideMerge([Persistence.layerMemory, Simulation.shared(Layer.sync(Database, () => ({ price: 1 })))]))

const get = (id: string, cache = 0) => Caches.use((caches) => caches[cache]!.get(new Price({ id })))
const invalidate = (id: string) => Caches.use(([cache]) => cache!.invalidate(new Price({ id })))
const raise = Effect.map(Database, (database) => database.price++)

suite(
  { effect: layer(PersistedCache.make), gossip: layer(GossipPersistedCache.make) },
  {
    *"keeps a value for its time to live"({ a, advance }) {
      assert.deepStrictEqual(yield* a(Effect.all([get("x"), raise, get("x")])), [1, 1, 1])
      yield* advance("31 seconds")
      assert.strictEqual(yield* a(get("x")), 2)
    },
    *"invalidates only the given key of the given cache"({ a, b, spread }) {
      const read = Effect.all([get("x"), get("y"), get("x", 1)])
      yield* b(read)
      yield* a(Effect.andThen(raise, invalidate("x")))
      yield* spread
      assert.deepStrictEqual(yield* b(read), [2, 1, 1])
    },
    *"invalidates a value that is only in the store"({ a, advance, b, spread }) {
      yield* b(get("x"))
      yield* advance("11 seconds")
      yield* a(Effect.andThen(raise, invalidate("x")))
      yield* spread
      assert.strictEqual(yield* b(get("x")), 2)
    }
  }
)

it.simulation(
  "an invalidation reaches a node after a partition",
  { nodes: 3, layer: layer(GossipPersistedCache.make) },
  Effect.fnUntraced(function*(sim) {
    yield* sim.advance("2 seconds")
    yield* sim.on("n2", get("x"))
    yield* sim.partition(["n2"])
    yield* sim.on("n0", Effect.andThen(raise, invalidate("x")))
    yield* sim.advance("12 seconds")
    yield* sim.heal
    yield* sim.advance("12 seconds")
    assert.strictEqual(yield* sim.on("n2", get("x")), 2)
  })
)

const sharedStore = { nodes: 2, layer: GossipPersistence.layer }
const anHour = { storeId: "prices", timeToLive: () => "1 hour" as const }
const tea = new Price({ id: "tea" })

it.simulation("a defect of a lookup is not stored", sharedStore, (sim) =>
  Effect.gen(function*() {
    const cache = yield* sim.on("n0", GossipPersistedCache.make((_: Price) => Effect.die("no route"), anHour))
    yield* sim.advance("5 seconds")
    yield* sim.on("n0", Effect.exit(cache.get(tea)))
    const store = yield* sim.on("n0", Persistence.Persistence.use((persistence) => persistence.make(anHour)))
    assert.isUndefined(yield* sim.on("n0", store.get(tea)))
  }))

it.simulation("a defect that another cache has stored counts as missing", sharedStore, (sim) =>
  Effect.gen(function*() {
    const cache = yield* sim.on("n0", GossipPersistedCache.make((_: Price) => Effect.succeed(10), anHour))
    const other = yield* sim.on("n1", PersistedCache.make((_: Price) => Effect.die("no route"), anHour))
    yield* sim.advance("5 seconds")
    yield* sim.on("n1", Effect.exit(other.get(tea)))
    yield* sim.advance("1 second")
    assert.strictEqual(yield* sim.on("n0", cache.get(tea)), 10)
  }))
