/** Tests of `keys`, `getEntry`, `setAll`, `deleteAll` and `onCaughtUp`. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Array, Context, Duration, Effect, Exit, Latch, Layer, Option, Schema, Scope } from "effect"
import { Readiness } from "../../src/index.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"
import { failureOf, reasonTagOf } from "../support/failures.ts"
import { converge, durable, Flags, flags, maps, Numbers, numbers, type Sim } from "./maps.ts"

const alone = { nodes: 1, layer: maps }
const pair = { nodes: 2, layer: maps }

/** Opens one map with a lenient schema at n0, and with a schema that rejects negative keys and values at n1. */
const openReleases = Effect.fnUntraced(function*(sim: Sim) {
  const scope = yield* Effect.scope
  const open = (name: string, schema: Schema.Codec<number>) => {
    class Stock extends ReplicatedMap.Service<Stock>()("test/Stock", { key: schema, value: schema }) {}
    return Effect.map(sim.on(name, Layer.buildWithScope(Stock.layer, scope)), Context.get(Stock))
  }
  return { older: yield* open("n0", Schema.Int), newer: yield* open("n1", Schema.Natural) }
})

describe("keys", () => {
  it.simulation(
    "has the keys of unreadable values, no deleted key, and fails for an unreadable key",
    pair,
    (sim) =>
      Effect.gen(function*() {
        const { newer, older } = yield* openReleases(sim)
        yield* older.setAll([[1, 1], [2, -1], [3, 1]])
        yield* older.delete(3)
        yield* sim.advance("2 seconds")
        assert.sameMembers([...yield* newer.keys], [1, 2])

        yield* older.set(-1, 1)
        yield* sim.advance("2 seconds")
        assert.strictEqual(yield* reasonTagOf(newer.keys), "UnreadableEntry")
      })
  )
})

describe("getEntry", () => {
  it.simulation(
    "returns the value, the version and the time that is left, also at another node",
    pair,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("2 seconds")
        const version = yield* numbers(sim, "n0", (map) => map.set(1, 10, { timeToLive: "10 seconds" }))
        yield* sim.advance("4 seconds")
        for (const name of sim.running()) {
          const entry = Option.getOrThrow(yield* numbers(sim, name, (map) => map.getEntry(1)))
          assert.deepStrictEqual([entry.value, entry.version], [10, version])
          assert.closeTo(Duration.toMillis(entry.timeToLive), 6000, 50)
        }
        yield* sim.advance("7 seconds")
        assert.deepStrictEqual(yield* numbers(sim, "n0", (map) => map.getEntry(1)), Option.none())
      })
  )

  it.simulation(
    "gives a permanent entry an infinite time to live, which set accepts",
    alone,
    (sim) =>
      numbers(
        sim,
        "n0",
        Effect.fn(function*(map) {
          yield* map.set(1, 10)
          const { timeToLive } = Option.getOrThrow(yield* map.getEntry(1))
          assert.deepStrictEqual(timeToLive, Duration.infinity)
          yield* map.set(2, 20, { timeToLive })
        })
      )
  )

  it.simulation("fails like get", pair, (sim) =>
    Effect.gen(function*() {
      const { newer, older } = yield* openReleases(sim)
      yield* older.set(1, -1)
      yield* sim.advance("2 seconds")
      assert.strictEqual(yield* reasonTagOf(newer.getEntry(1)), "UnreadableEntry")
      assert.strictEqual(yield* reasonTagOf(newer.getEntry(-1)), "InvalidKey")
    }))
})

describe("a closed map", () => {
  it.simulation(
    "fails keys, getEntry and entriesWithPrefix, and does not seem empty",
    { nodes: 1 },
    (sim) =>
      Effect.gen(function*() {
        const scope = yield* Scope.make()
        const map = Context.get(yield* sim.on("n0", Layer.buildWithScope(Flags.layer, scope)), Flags)
        yield* map.awaitSynced
        yield* Scope.close(scope, Exit.void)
        assert.strictEqual(yield* reasonTagOf(map.keys), "CollectionClosed")
        assert.strictEqual(yield* reasonTagOf(map.getEntry("a")), "CollectionClosed")
        assert.strictEqual(yield* reasonTagOf(map.entriesWithPrefix("a")), "CollectionClosed")
      })
  )
})

describe("setAll", () => {
  it.simulation(
    "lets other fibers run during a large batch, and shows them no part of it",
    alone,
    (sim) =>
      numbers(
        sim,
        "n0",
        Effect.fn(function*(map) {
          const entries = Array.makeBy(10_000, (index) => [index, index] as const)
          const writing = yield* Effect.forkChild(map.setAll(entries), { startImmediately: true })
          const sizes: Array<number> = []
          while (writing.pollUnsafe() === undefined) {
            sizes.push(yield* map.size)
            yield* Effect.yieldNow
          }
          assert.isAtLeast(sizes.filter((size) => size === 0).length, 3)
          assert.includeMembers([0, entries.length], sizes)
          assert.strictEqual(yield* map.size, entries.length)
        })
      )
  )
})

describe("deleteAll", () => {
  it.simulation(
    "deletes the keys at all nodes, and survives a crash",
    { nodes: 2, layer: durable },
    (sim) =>
      Effect.gen(function*() {
        yield* numbers(sim, "n0", (map) => map.setAll([[1, 1], [2, 2], [3, 3]]))
        yield* converge(sim)
        assert.deepStrictEqual(yield* numbers(sim, "n0", (map) => map.deleteAll([])), Option.none())
        assert(Option.isSome(yield* numbers(sim, "n0", (map) => map.deleteAll([1, 1, 3, 4].values()))))
        yield* sim.crash("n0")
        yield* sim.start("n0")
        assert.deepStrictEqual(yield* converge(sim), { 2: 2 })
      })
  )

  it.simulation(
    "deletes nothing if a key is invalid or an entry is unreadable, unless told to",
    pair,
    (sim) =>
      Effect.gen(function*() {
        const { newer, older } = yield* openReleases(sim)
        yield* older.setAll([[1, 1], [2, -1], [-1, 1]])
        yield* sim.advance("2 seconds")
        assert.strictEqual(yield* reasonTagOf(newer.deleteAll([1, 2])), "UnreadableEntry")
        assert.strictEqual(yield* reasonTagOf(newer.deleteAll([1, -1])), "InvalidKey")
        assert.strictEqual(yield* newer.size, 3)
        yield* newer.deleteAll([1, 2, -1], { overwriteUnreadable: true })
        assert.strictEqual(yield* newer.size, 0)
      })
  )

  it.simulation(
    "dies for a string and for an unknown option",
    alone,
    (sim) =>
      flags(
        sim,
        "n0",
        Effect.fn(function*(map) {
          yield* map.set("a", { on: true })
          assert.include(String(failureOf(yield* Effect.exit(map.deleteAll("ann")))), "got a string")
          assert.include(String(failureOf(yield* Effect.exit(map.deleteAll(["a"], { force: true } as never)))), "force")
          assert.isTrue(yield* map.has("a"))
        })
      )
  )
})

describe("onCaughtUp", () => {
  /** Records the tags of the events. The handler waits while `gate` is closed. */
  const record = Effect.fnUntraced(function*(gate: Latch.Latch) {
    const seen: Array<string> = []
    const note = (text: string) => Effect.sync(() => seen.push(text))
    yield* (yield* Numbers).listen(({ _tag }) => gate.whenOpen(note(_tag)), { onCaughtUp: note("caught up") })
    return seen
  })

  it.simulation("runs once for an empty map", alone, (sim) =>
    Effect.gen(function*() {
      const seen = yield* sim.on("n0", record(Latch.makeUnsafe(true)))
      yield* sim.advance("1 second")
      yield* numbers(sim, "n0", (map) => map.set(1, 1))
      yield* sim.advance("1 second")
      assert.deepStrictEqual(seen, ["caught up", "Set"])
    }))

  it.simulation(
    "runs after the existing entries, and again after those that follow Lagged",
    alone,
    (sim) =>
      Effect.gen(function*() {
        const map = yield* sim.on("n0", Numbers.useSync((map) => map))
        yield* map.setAll([[-1, 1], [-2, 2]])
        const gate = Latch.makeUnsafe(true)
        const seen = yield* sim.on("n0", record(gate))
        yield* sim.advance("1 second")
        assert.deepStrictEqual(seen.splice(0), ["Set", "Set", "caught up"])

        yield* gate.close
        for (let round = 0; round < 3; round++) {
          const keys = Array.makeBy(600, (index) => 600 * round + index)
          yield* map.setAll(keys.map((key) => [key, 1]))
          yield* map.deleteAll(keys)
        }
        yield* gate.open
        yield* sim.advance("1 second")
        const afterLag = seen.slice(seen.lastIndexOf("Lagged")).filter((tag) => tag !== "Deleted")
        assert.deepStrictEqual(afterLag, ["Lagged", "Set", "Set", "caught up"])
      })
  )

  const listenSlowly = Numbers.use((map) => map.listen(() => Effect.void, { onCaughtUp: Effect.sleep("5 seconds") }))
  const starting = { nodes: 1, start: false, layer: Layer.provide(Layer.effectDiscard(listenSlowly), Numbers.layer) }

  it.simulation("keeps a starting node unready until it has ended", starting, (sim) =>
    Effect.gen(function*() {
      const missing = sim.on("n0", Readiness.Readiness.use(({ check }) => check))
      yield* sim.start("n0")
      yield* sim.advance("3 seconds")
      assert.deepStrictEqual((yield* missing).map(({ name }) => name), ["listened test/Numbers"])
      yield* sim.advance("3 seconds")
      assert.deepStrictEqual(yield* missing, [])
    }))

  it.simulation(
    "must be an Effect, under its right name",
    alone,
    (sim) =>
      sim.on(
        "n0",
        Numbers.use(Effect.fn(function*({ listen }) {
          const refusalOf = (options: unknown) =>
            Effect.map(Effect.exit(listen(() => Effect.void, options as never)), (exit) => String(failureOf(exit)))
          assert.include(yield* refusalOf({ onCaughtUp: () => Effect.void }), "must be an Effect")
          assert.include(yield* refusalOf({ onCatchUp: Effect.void }), "Known: onCaughtUp")
          assert.include(yield* refusalOf(() => Effect.void), "expected an object")
        }))
      )
  )
})
