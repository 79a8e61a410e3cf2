/** Caches and live queries in SQL transactions. Simulated nodes use SQLite, and real ones use PostgreSQL. */
import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { GossipPersistedCache, GossipPersistence, GossipReactivity } from "@effect-gossip/services"
import { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import * as PgClient from "@effect/sql-pg/PgClient"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { assert, describe } from "@effect/vitest"
import { Cache, Context, Duration, Effect, Fiber, Latch, Layer, Redacted, Schedule, Schema, Stream } from "effect"
import { Persistable, type PersistedCache, Persistence } from "effect/persistence"
import { Reactivity } from "effect/reactivity"
import { SqlClient } from "effect/sql/SqlClient"
import * as Postgres from "./servers/postgres.ts"
import { shareServer } from "./servers/shareServer.ts"

class PriceOf extends Persistable.Class<{ payload: { readonly product: string } }>()("PriceOf", {
  primaryKey: ({ product }) => product,
  success: Schema.Int,
  error: Schema.Literal("unknown")
}) {}

const tea = new PriceOf({ product: "tea" })

class Prices extends Context.Service<Prices, PersistedCache.PersistedCache<PriceOf>>()(
  "@effect-gossip/add-ons/tests/cacheInTransactions.system.test/Prices"
) {}

const get = Prices.use((prices) => prices.get(tea))
const invalidate = Prices.use((prices) => prices.invalidate(tea))

const committed = <A, E, R>(effect: Effect.Effect<A, E, R>) => SqlClient.use((sql) => sql.withTransaction(effect))

/** Returns the result of the effect, and rolls its transaction back. */
const rolledBack = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.gen(function*() {
    const sql = yield* SqlClient
    return yield* Effect.orDie(effect).pipe(
      Effect.flatMap((value) => Effect.fail({ _tag: "Rollback", value } as const)),
      sql.withTransaction,
      Effect.catchTag("Rollback", ({ value }) => Effect.succeed(value))
    )
  })

interface Options extends GossipPersistedCache.Options {
  readonly timeToLive?: Duration.Input
  readonly inMemoryTTL?: Duration.Input
  readonly inMemoryCapacity?: number
}

const makeCache = <R>(
  lookup: (request: PriceOf) => Effect.Effect<number, "unknown", R>,
  { inMemoryTTL = "2 minutes", timeToLive = "2 minutes", ...options }: Options = {}
) =>
  GossipPersistedCache.make(lookup, {
    ...options,
    storeId: "prices",
    timeToLive: () => timeToLive,
    inMemoryTTL: () => inMemoryTTL
  })

describe("with simulated nodes", () => {
  /** The source of the lookups. Each node has its own SQLite, which provides only the transactions and the stores. */
  class Shop extends Context.Service<Shop, { price: number; lookups: number }>()(
    "@effect-gossip/add-ons/tests/cacheInTransactions.system.test/Shop"
  ) {}

  const Sqlite = SqliteClient.layer({ filename: ":memory:" })
  const Base = Layer.merge(Sqlite, Simulation.shared(Layer.sync(Shop, () => ({ price: 10, lookups: 0 }))))

  const lookup = Effect.fnUntraced(function*({ product }: PriceOf) {
    const shop = yield* Shop
    const { price } = shop
    shop.lookups++
    yield* SqlClient.use((sql) => Effect.orDie(sql`SELECT 1`))
    yield* Effect.sleep(10)
    return product === "ink" ? yield* Effect.fail("unknown" as const) : price
  })

  const setPrice = (price: number) => Shop.useSync((shop) => Object.assign(shop, { price }))
  const change = (price: number) => Effect.andThen(setPrice(price), invalidate)
  const lookups = Shop.useSync((shop) => shop.lookups)

  type Store = Layer.Layer<Persistence.Persistence, Error, Simulation.Services | SqlClient>
  const app = (store: Store, options?: Options) =>
    Layer.effect(Prices, makeCache(lookup, options)).pipe(Layer.provideMerge(store), Layer.provideMerge(Base))
  type Services = Layer.Success<ReturnType<typeof app>> | Simulation.Services

  const atOneNode = <E>(title: string, layer: ReturnType<typeof app>, test: Effect.Effect<void, E, Services>) =>
    it.simulation(title, { nodes: 1, layer }, (sim) => sim.on("n0", test))

  const setups = {
    "only the memory": app(Persistence.layerMemory, { timeToLive: 0 }),
    "only the store": app(Persistence.layerMemory, { inMemoryTTL: 0 }),
    "a capacity of 1": app(Persistence.layerMemory, { inMemoryCapacity: 1 }),
    GossipPersistence: app(GossipPersistence.layer),
    "a SQL store": app(Persistence.layerSql, { store: "local" })
  }

  describe.each(Object.entries(setups))("and %s", (_, layer) => {
    it.simulation(
      "no node keeps a value that it has read before the commit",
      { nodes: 2, layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("3 seconds")
          // Other callers see the new price only at the end.
          const write = committed(Effect.all([invalidate, Effect.sleep("2 seconds"), setPrice(12)]))
          const writer = yield* sim.on("n0", Effect.forkScoped(write))
          yield* sim.advance("1 second")
          assert.strictEqual(yield* sim.on("n1", get), 10)
          yield* sim.on("n0", Fiber.join(writer))
          yield* sim.advance("1 second")
          assert.deepStrictEqual([yield* sim.on("n0", get), yield* sim.on("n1", get)], [12, 12])
        })
    )

    it.simulation("no node gets a value that is rolled back", { nodes: 2, layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        assert.strictEqual(yield* sim.on("n0", rolledBack(Effect.andThen(change(12), get))), 12)
        yield* sim.on("n0", setPrice(10))
        yield* sim.advance("1 second")
        assert.deepStrictEqual([yield* sim.on("n1", get), yield* sim.on("n0", committed(get))], [10, 10])
      }))

    it.simulation(
      "a commit does not share a value that another node has invalidated",
      { nodes: 2, layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("3 seconds")
          const reader = yield* sim.on("n0", Effect.forkScoped(committed(Effect.tap(get, Effect.sleep("2 seconds")))))
          yield* sim.advance("1 second")
          yield* sim.on("n1", change(12))
          assert.strictEqual(yield* sim.on("n0", Fiber.join(reader)), 10)
          yield* sim.advance("1 second")
          assert.strictEqual(yield* sim.on("n0", get), 12)
        })
    )

    atOneNode(
      "a savepoint that rolls back leaves no value",
      layer,
      Effect.gen(function*() {
        const savepoint = rolledBack(Effect.andThen(change(12), get))
        assert.deepStrictEqual(yield* committed(Effect.all([Effect.tap(savepoint, setPrice(10)), get])), [12, 10])
        assert.strictEqual(yield* get, 10)
      })
    )

    atOneNode(
      "a savepoint shares its value only if the transaction commits",
      layer,
      Effect.gen(function*() {
        yield* rolledBack(committed(Effect.andThen(change(12), get)))
        yield* setPrice(10)
        assert.deepStrictEqual([yield* committed(committed(get)), yield* get, yield* lookups], [10, 10, 2])
      })
    )

    atOneNode(
      "a transaction reads its own change",
      layer,
      Effect.gen(function*() {
        assert.deepStrictEqual(yield* committed(Effect.all([get, Effect.andThen(change(12), get)])), [10, 12])
        assert.strictEqual(yield* get, 12)
      })
    )

    for (const product of ["tea", "ink"]) {
      atOneNode(
        `transactions in a row look up ${product} once`,
        layer,
        Effect.gen(function*() {
          const read = Effect.result(Prices.use((prices) => prices.get(new PriceOf({ product }))))
          const reads = Effect.andThen(Effect.replicateEffect(read, 3, { concurrency: 3 }), read)
          const results = yield* Effect.replicateEffect(committed(reads), 3)
          const outside = yield* read
          assert.deepStrictEqual(results, [outside, outside, outside])
          assert.strictEqual(yield* lookups, 1)
        })
      )
    }

    for (const [end, run] of [["commit", committed], ["rollback", rolledBack]] as const) {
      atOneNode(
        `a fiber that outlives a ${end} uses the cache as all others do`,
        layer,
        Effect.gen(function*() {
          const later = Effect.all([Effect.delay(get, "3 minutes"), Effect.andThen(change(15), get)])
          const fiber = yield* run(Effect.andThen(get, Effect.forkDetach(later)))
          yield* setPrice(12)
          assert.deepStrictEqual(yield* Fiber.join(fiber), [12, 15])
          assert.deepStrictEqual([yield* get, yield* lookups], [15, 3])
        })
      )
    }

    atOneNode(
      "a transaction does not wait for a lookup that needs its connection",
      layer,
      Effect.gen(function*() {
        const other = yield* Effect.forkChild(Effect.delay(get, 100))
        assert.strictEqual(yield* committed(Effect.delay(get, 200)).pipe(Effect.timeout("1 minute")), 10)
        assert.strictEqual(yield* Fiber.join(other), 10)
      })
    )
  })

  const Brief = app(Persistence.layerMemory, { inMemoryTTL: 0, timeToLive: "10 seconds" })

  atOneNode(
    "reads in transactions do not renew a stored value",
    Brief,
    Effect.gen(function*() {
      yield* Effect.andThen(get, setPrice(12))
      const read = committed(Effect.tap(get, Effect.sleep("6 seconds")))
      assert.deepStrictEqual(yield* Effect.replicateEffect(read, 3), [10, 10, 12])
    })
  )

  atOneNode(
    "a value expires during its transaction",
    Brief,
    Effect.gen(function*() {
      const reads = Effect.all([Effect.tap(get, setPrice(12)), get, Effect.delay(get, "11 seconds")])
      assert.deepStrictEqual(yield* rolledBack(reads), [10, 10, 12])
    })
  )

  atOneNode(
    "a fiber that outlives a rollback does not read its value",
    Brief,
    Effect.gen(function*() {
      const fiber = yield* rolledBack(Effect.andThen(get, Effect.forkDetach(Effect.delay(get, 100))))
      yield* setPrice(12)
      assert.strictEqual(yield* Fiber.join(fiber), 12)
    })
  )

  atOneNode(
    "a commit does not share a value that has expired",
    app(Persistence.layerMemory, { inMemoryTTL: "10 seconds", timeToLive: "10 seconds" }),
    Effect.gen(function*() {
      yield* committed(Effect.all([get, setPrice(12), Effect.delay(get, "11 seconds")]))
      assert.deepStrictEqual([yield* get, yield* lookups], [12, 2])
      yield* invalidate
      yield* committed(Effect.all([get, setPrice(15), Effect.sleep("11 seconds")]))
      assert.strictEqual(yield* get, 15)
    })
  )

  const slowStore = (delays: { readonly set: Duration.Input; readonly remove: Duration.Input }) =>
    Layer.effect(
      Persistence.Persistence,
      Persistence.Persistence.useSync((persistence) => ({
        make: (options) =>
          Effect.map(persistence.make(options), (store): Persistence.PersistenceStore => ({
            ...store,
            set: (key, value) => Effect.delay(store.set(key, value), delays.set),
            remove: (key) => Effect.delay(store.remove(key), delays.remove)
          }))
      }))
    ).pipe(Layer.provide(Persistence.layerMemory))

  const SlowRemoval = slowStore({ set: 0, remove: "1 second" })

  const Hanging = app(slowStore({ set: "1 hour", remove: "1 hour" }), { store: "shared" })

  const millisOf = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
    Effect.map(Effect.timed(effect), ([duration]) => Duration.toMillis(duration))

  atOneNode(
    "a timeout ends the wait of a commit for the store, and the other callbacks still run",
    Hanging,
    Effect.gen(function*() {
      const request = committed(
        Effect.andThen(get, SqlClient.use((sql) => sql.afterCommit(Effect.asVoid(setPrice(12)))))
      )
      assert.strictEqual(yield* millisOf(Effect.timeoutOption(request, 1000)), 1000)
      assert.deepStrictEqual([yield* get, (yield* Shop).price], [10, 12])
    })
  )

  atOneNode(
    "a commit does not wait for a store on which its caller has given up",
    Hanging,
    Effect.gen(function*() {
      assert.strictEqual(yield* millisOf(committed(Effect.timeoutOption(invalidate, 100))), 100)
    })
  )

  atOneNode(
    "a commit changes many stored values at a time, and ends when the store has them",
    app(slowStore({ set: 100, remove: 100 }), { store: "shared", inMemoryTTL: 0 }),
    Effect.gen(function*() {
      const prices = yield* Prices
      const keys = Array.from({ length: 160 }, (_, index) => new PriceOf({ product: `tea ${index}` }))
      const getAll = Effect.forEach(keys, (key) => prices.get(key), { concurrency: "unbounded" })
      const invalidateAll = Effect.forEach(keys, (key) => prices.invalidate(key), { concurrency: "unbounded" })
      assert.isBelow(yield* millisOf(committed(getAll)), 2000)
      yield* getAll
      assert.strictEqual(yield* lookups, keys.length)
      assert.isBelow(yield* millisOf(committed(invalidateAll)), 2000)
    })
  )

  atOneNode(
    "the store loses the old value even if a timeout has ended the wait of the commit",
    app(SlowRemoval, { store: "shared" }),
    Effect.gen(function*() {
      // This lookup needs no connection, so another caller can store the old price during the transaction.
      const prices = yield* GossipPersistedCache.make((_: PriceOf) => Shop.useSync(({ price }) => price), {
        storeId: "other",
        store: "shared",
        timeToLive: () => "1 minute"
      })
      const other = yield* Effect.forkChild(Effect.delay(prices.get(tea), "2 seconds"))
      const request = committed(Effect.all([prices.invalidate(tea), Fiber.join(other), setPrice(12)]))
      yield* Effect.timeoutOption(request, 2500)
      assert.deepStrictEqual([yield* Fiber.join(other), yield* Effect.delay(prices.get(tea), 600)], [10, 12])
    }).pipe(Effect.scoped)
  )

  for (const writer of ["n0", "n1"]) {
    it.simulation(`a commit does not share a stored value that it has read while ${writer} removed it`, {
      nodes: 2,
      layer: app(SlowRemoval, { store: "local" })
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* sim.on("n0", Effect.andThen(get, Prices.use(({ inMemory }) => Cache.invalidateAll(inMemory))))
        yield* sim.on(writer, Effect.forkScoped(change(12)))
        // The other node begins its removal when the writer has ended its own.
        yield* sim.advance(writer === "n0" ? 500 : 1500)
        assert.strictEqual(yield* sim.on("n0", committed(Effect.tap(get, Effect.sleep("2 seconds")))), 10)
        assert.strictEqual(yield* sim.on("n0", get), 12)
      }))
  }

  atOneNode(
    "the cache sees a transaction through the client of its layer",
    Brief,
    Effect.gen(function*() {
      const prices = yield* Prices
      yield* rolledBack(
        Effect.updateContext(prices.get(tea), (all: Context.Context<never>) => Context.omit(SqlClient)(all))
      )
      yield* setPrice(12)
      assert.strictEqual(yield* get, 12)
    })
  )

  atOneNode(
    "a value is shared only if the transactions of both clients commit",
    Brief,
    Effect.gen(function*() {
      const ofCaller = Effect.provide(Sqlite, { local: true })
      yield* rolledBack(ofCaller(committed(get)))
      yield* committed(ofCaller(rolledBack(get)))
      yield* committed(ofCaller(committed(get)))
      yield* get
      assert.strictEqual(yield* lookups, 3)
    })
  )

  atOneNode(
    "a lookup gets the services of the caller before those of the cache",
    Brief,
    Effect.gen(function*() {
      const prices = yield* GossipPersistedCache.make(lookup, {
        storeId: "other",
        timeToLive: () => 0,
        requireServicesAt: "lookup"
      })
      const read = Effect.provideService(prices.get(tea), Shop, { price: 7, lookups: 0 })
      assert.strictEqual(yield* committed(read), 7)
    }).pipe(Effect.scoped)
  )

  atOneNode(
    "a lookup gets no service of an earlier caller in its transaction",
    Brief,
    Effect.gen(function*() {
      const prices = yield* GossipPersistedCache.make(lookup, {
        storeId: "other",
        timeToLive: () => 0,
        inMemoryTTL: () => 0
      })
      const first = Effect.provideService(prices.get(tea), Shop, { price: 7, lookups: 0 })
      const second = Effect.updateContext(prices.get(tea), (all: Context.Context<never>) => Context.omit(Shop)(all))
      assert.deepStrictEqual(yield* committed(Effect.all([first, second])), [7, 10])
    }).pipe(Effect.scoped)
  )

  for (const [end, run] of [["commit", committed], ["rollback", rolledBack]] as const) {
    it.simulation(
      `a cache with a SQL store outlives the ${end} of its maker`,
      { nodes: 2, layer: Base },
      (sim) =>
        Effect.gen(function*() {
          const make = Effect.provide(makeCache(lookup), Persistence.layerSqlMultiTable)
          const first = yield* sim.on("n0", run(Effect.tap(make, (prices) => prices.get(tea))))
          const second = yield* sim.on("n1", make)
          yield* sim.advance("3 seconds")
          assert.strictEqual(yield* sim.on("n0", first.get(tea)), 10)
          yield* sim.on("n1", Effect.andThen(setPrice(12), second.invalidate(tea)))
          yield* sim.advance("1 second")
          assert.strictEqual(yield* sim.on("n0", first.get(tea)), 12)
        })
    )
  }

  it.simulation("a live query at another node reruns after a commit, and not after a rollback", {
    nodes: 2,
    layer: Layer.provideMerge(Base, GossipReactivity.layer)
  }, (sim) =>
    Effect.gen(function*() {
      const seen: Array<number> = []
      const query = Reactivity.stream(Shop.useSync(({ price }) => seen.push(price)), ["prices"])
      yield* sim.advance("3 seconds")
      yield* sim.on("n1", Effect.forkScoped(Stream.runDrain(query)))
      const announce = Effect.andThen(Reactivity.invalidate(["prices"]), Effect.sleep("1 second"))
      yield* sim.on("n0", rolledBack(announce))
      yield* sim.on("n0", committed(Effect.andThen(announce, setPrice(12))))
      yield* sim.advance("1 second")
      assert.deepStrictEqual(seen, [10, 12])
    }))
})

describe.skipIf(Postgres.isSkipped)("with PostgreSQL", { timeout: 60_000 }, () => {
  const server = shareServer(Postgres.start)

  const Node = Gossip.layer({ name: "a" }).pipe(
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") })]),
    Layer.provide(MemoryTransport.layerNetwork)
  )
  const app = (database: string) =>
    Layer.unwrap(Effect.gen(function*() {
      const { create } = yield* server
      const url = yield* create(database)
      const createPrices = SqlClient.use((sql) => sql`CREATE TABLE prices AS SELECT 10 AS price`)
      return Layer.mergeAll(Node, Persistence.layerSqlMultiTable, Layer.effectDiscard(createPrices)).pipe(
        Layer.provideMerge(PgClient.layer({ url: Redacted.make(url) }))
      )
    }))

  const price = SqlClient.use((sql) => sql<{ price: number }>`SELECT price FROM prices`).pipe(
    Effect.map(([row]) => row!.price),
    Effect.orDie
  )
  const update = SqlClient.use((sql) => sql`UPDATE prices SET price = 12`)

  it.live("a read before the commit leaves no old value, and a rollback no new one", () =>
    Effect.gen(function*() {
      const prices = yield* makeCache(() => price, { store: "shared" })
      assert.strictEqual(yield* rolledBack(Effect.andThen(update, prices.get(tea))), 12)
      const hasInvalidated = yield* Latch.make()
      const reader = yield* Effect.forkChild(hasInvalidated.whenOpen(prices.get(tea)))
      yield* committed(Effect.all([update, prices.invalidate(tea), hasInvalidated.open, Fiber.join(reader)]))
      assert.deepStrictEqual([yield* Fiber.join(reader), yield* prices.get(tea)], [10, 12])
    }).pipe(Effect.provide(app("commits"))))

  it.live("concurrent transactions each look up a missing key, unless it was read before", () =>
    Effect.gen(function*() {
      let lookups = 0
      const prices = yield* makeCache(() => Effect.tap(price, Effect.sync(() => lookups++)), { store: "shared" })
      const overlapping = Effect.gen(function*() {
        const [first, second] = [yield* Latch.make(), yield* Latch.make()]
        const read = (own: Latch.Latch, other: Latch.Latch) =>
          committed(Effect.all([prices.get(tea), own.open, other.await]))
        yield* Effect.all([read(first, second), read(second, first)], { concurrency: 2 })
      })
      yield* overlapping
      assert.strictEqual(lookups, 2)
      yield* Effect.all([prices.invalidate(tea), prices.get(tea), overlapping])
      assert.strictEqual(lookups, 3)
    }).pipe(Effect.provide(app("misses"))))

  it.live("a cache gets its table back after the rollback of its maker", () =>
    Effect.gen(function*() {
      const prices = yield* rolledBack(makeCache(() => price, { store: "shared", inMemoryTTL: 0 }))
      assert.strictEqual(yield* Effect.retry(prices.get(tea), { schedule: Schedule.spaced(50), times: 400 }), 10)
    }).pipe(Effect.provide(app("tables"))))
})
