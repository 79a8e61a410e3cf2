/** The recipes of the guide on caches and live queries: see `tests/repository/recipes/support.ts`. */
import { GossipReactivity } from "@effect-gossip/services"
import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Cache, type Context, Effect, Exit, Layer } from "effect"
import { type PersistedCache, Persistence } from "effect/persistence"
import { Reactivity } from "effect/reactivity"
import { SqlClient } from "effect/sql"
import { logTo } from "../../../packages/core/test/support/logs.ts"
import { loadSample, runInBackground } from "../../../tests/repository/recipes/support.ts"

const guide = "add-ons/services/docs/caches.md"

const prices = await loadSample<{
  Database: Context.Service<"Database", Pick<Map<string, number>, "get">>
  PriceCache: Context.Service<"PriceCache", PersistedCache.PersistedCache<never>>
  App: Layer.Layer<"PriceCache", never, "Database" | Simulation.Services>
  getPrice: (product: string) => Effect.Effect<number, Error, "PriceCache">
  makeCache: Effect.Effect<PersistedCache.PersistedCache<never>, never, "Database" | Persistence.Persistence>
}>(guide, "const loadPrice", ["Database", "PriceCache", "App", "getPrice", "makeCache"])

const { watchOrders } = await loadSample<{ watchOrders: Effect.Effect<void, Error, SqlClient.SqlClient> }>(
  guide,
  "const watchOrders",
  ["watchOrders"]
)

describe("the cache", () => {
  const database = { isReachable: true, get: () => database.isReachable ? 10 : assert.fail("no route") }
  const Database = Layer.succeed(prices.Database, database)

  it.simulation(
    "answers again as soon as the database does",
    { nodes: 2, layer: Layer.provide(prices.App, Database) },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("5 seconds")
      database.isReachable = false
      assert.isTrue(Exit.isFailure(yield* sim.on("n0", Effect.exit(prices.getPrice("tea")))))
      database.isReachable = true
      assert.strictEqual(yield* sim.on("n0", prices.getPrice("tea")), 10)
    })
  )

  const storedKeys: Array<string> = []
  const CountingStore = Layer.succeed(Persistence.BackingPersistence, {
    make: () =>
      Effect.succeed({
        get: () => Effect.undefined,
        getMany: () => Effect.die("unused"),
        set: (key) => Effect.sync(() => storedKeys.push(key)),
        setMany: () => Effect.die("unused"),
        remove: () => Effect.void,
        clear: Effect.void
      })
  })
  const layer = Layer.effect(prices.PriceCache, prices.makeCache).pipe(
    Layer.provide([Database, Layer.provide(Persistence.layer, CountingStore)])
  )

  it.simulation("stays small while its keys keep changing", { nodes: 1, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      yield* sim.on("n0", Effect.forEach(Array.from({ length: 3000 }), (_, id) => prices.getPrice(`product ${id}`)))
      assert.strictEqual(yield* sim.on("n0", prices.PriceCache.use((cache) => Cache.size(cache.inMemory))), 1000)
      assert.isEmpty(storedKeys)
    }))
})

const warnings: Array<string> = []

it.simulation(
  "the live query survives an outage of its machine's network, and logs each failed query",
  { nodes: 3, layer: GossipReactivity.layer, minimumLogLevel: "Warn", parts: logTo([]) },
  Effect.fnUntraced(function*(sim) {
    const database = { orders: 0, isReachable: true, failures: 0 }
    const count = Effect.suspend(() => {
      if (database.isReachable) return Effect.succeed(database.orders)
      database.failures++
      return Effect.fail("no route")
    })
    const reactivity = yield* sim.on("n2", Reactivity.Reactivity)
    const sql = Object.assign(() => count, { reactive: reactivity.stream }) as unknown as SqlClient.SqlClient
    const program = watchOrders.pipe(Effect.provideService(SqlClient.SqlClient, sql), Effect.provide(logTo(warnings)))

    yield* sim.advance("5 seconds")
    const printed = yield* runInBackground(sim, "n2", program)
    yield* sim.advance("1 second")
    database.isReachable = false
    const partition = yield* sim.partition(["n2"])
    yield* sim.advance("20 seconds")
    database.isReachable = true
    yield* partition.heal
    yield* sim.advance("1 minute")

    yield* sim.on("n0", Reactivity.mutation(Effect.sync(() => database.orders++), ["orders"]))
    yield* sim.advance("1 second")
    assert.strictEqual(printed.at(-1), "1")
    assert.isAbove(database.failures, 0)
    assert.lengthOf(warnings, database.failures)
  })
)
