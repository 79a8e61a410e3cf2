/// <reference lib="esnext.temporal" />
import { GossipPersistedCache, GossipPersistence } from "@effect-gossip/services"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Duration, Effect, Exit } from "effect"
import { Persistence } from "effect/persistence"
import { Price } from "./prices.ts"
import { suite } from "./suite.ts"

const use = <A, E>(run: (store: Persistence.BackingPersistenceStore) => Effect.Effect<A, E>, storeId = "first") =>
  Effect.flatMap(Persistence.BackingPersistence.use(({ make }) => make(storeId)), run)

const value = { list: [1, "two", null] }
const read = use(({ getMany }) => getMany(["x", "y", "z"]))

suite(
  { effect: Persistence.layerBackingMemory, gossip: GossipPersistence.layer },
  {
    *"keeps each value for its time to live"({ a, advance, b, spread }) {
      yield* a(
        use(({ setMany }) =>
          setMany([["x", value, undefined], ["y", value, Duration.seconds(8)], ["z", value, Duration.zero]])
        )
      )
      yield* spread
      assert.deepStrictEqual(yield* b(read), [value, value, undefined])
      yield* advance("8010 millis")
      assert.deepStrictEqual(yield* b(read), [value, undefined, undefined])
    },
    *"removes one key, and clears one store"({ a, b, spread }) {
      for (const storeId of ["first", "second"]) {
        for (const key of ["x", "y"]) yield* a(use(({ set }) => set(key, value, undefined), storeId))
      }
      yield* a(use(({ remove }) => remove("x")))
      yield* spread
      yield* b(use(({ clear }) => clear, "second"))
      yield* spread
      assert.deepStrictEqual(yield* b(read), [undefined, value, undefined])
      assert.isUndefined(yield* a(use(({ get }) => get("y"), "second")))
    }
  }
)

it.simulation(
  "a store and a cache refuse a time to live that cannot be read exactly",
  { nodes: 1, layer: GossipPersistence.layer },
  Effect.fnUntraced(function*(sim) {
    const inexact = () => Temporal.Duration.from("P1M15D")
    const exact = () => Temporal.Duration.from("P45D")
    const key = new Price({ id: "tea" })
    const write = Effect.fnUntraced(function*(timeToLive: () => Duration.Input) {
      const store = yield* (yield* Persistence.Persistence).make({ storeId: "store", timeToLive })
      yield* store.set(key, Exit.succeed(1))
    })
    const get = Effect.fnUntraced(function*(timeToLive: () => Duration.Input, inMemoryTTL: () => Duration.Input) {
      const options = { storeId: "cache", timeToLive, inMemoryTTL, store: "local" } as const
      yield* (yield* GossipPersistedCache.make((_: Price) => Effect.succeed(1), options)).get(key)
    })
    const outcomeOf = (use: ReturnType<typeof get>) => Effect.map(sim.on("n0", Effect.exit(Effect.scoped(use))), String)

    assert.match(yield* outcomeOf(write(inexact)), /option timeToLive: .*no fixed length/)
    assert.match(
      yield* outcomeOf(Effect.provide(get(inexact, exact), Persistence.layerMemory, { local: true })),
      /option timeToLive: .*no fixed length/
    )
    assert.match(yield* outcomeOf(get(exact, inexact)), /option inMemoryTTL: .*no fixed length/)
    assert.match(yield* outcomeOf(write(exact)), /^Success/)
    assert.match(yield* outcomeOf(get(exact, exact)), /^Success/)
  })
)

it.simulation(
  "skips a key or a value that is too large, and keeps no older value",
  { nodes: 2, layer: GossipPersistence.layer },
  Effect.fnUntraced(function*(sim) {
    const long = "x".repeat(1100)
    const entries = [["x", value], ["x", ["x".repeat(300_000)]], [long, value]] as const
    for (const [key, value] of entries) yield* sim.on("n0", use(({ set }) => set(key, value, undefined)))
    assert.deepStrictEqual(yield* sim.on("n0", use(({ getMany }) => getMany(["x", long]))), [undefined, undefined])
    yield* sim.on("n0", use(({ remove }) => remove(long)))
  })
)

it.simulation(
  "clears the keys that a new node has got in its first sync, and those that were set again after an expiry",
  { nodes: 2, layer: GossipPersistence.layer },
  Effect.fnUntraced(function*(sim) {
    yield* sim.on("n0", use(({ setMany }) => setMany([["x", value, undefined], ["y", value, Duration.seconds(10)]])))
    yield* sim.on("n0", use(({ set }) => set("x", value, undefined), "second"))
    yield* sim.crash("n1")
    yield* sim.start("n1")
    yield* sim.advance("15 seconds")
    yield* sim.on("n1", use(({ set }) => set("y", value, undefined)))
    assert.deepStrictEqual(yield* sim.on("n1", read), [value, value, undefined])
    yield* sim.on("n1", use(({ clear }) => clear))
    assert.deepStrictEqual(yield* sim.on("n1", read), [undefined, undefined, undefined])
    assert.deepStrictEqual(yield* sim.on("n1", use(({ get }) => get("x"), "second")), value)
  })
)
