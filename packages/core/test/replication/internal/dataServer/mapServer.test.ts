import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { findDataServer } from "../../../../src/internal.ts"
import type { MapLine, Request } from "../../../../src/replication/internal/dataServer/requests.ts"
import * as ReplicatedMap from "../../../../src/replication/ReplicatedMap.ts"
import { maps, type Sim } from "../../maps.ts"

const alone = { nodes: 1, layer: maps }
const name = "test/Things"

const open = Effect.fnUntraced(
  function*<K, V>(sim: Sim, key: Schema.Codec<K, unknown>, value: Schema.Codec<V, unknown>) {
    class Things extends ReplicatedMap.Service<Things>()(name, { key, value }) {}
    const map = Context.get(yield* sim.on("n0", Layer.buildWithScope(Things.layer, yield* Effect.scope)), Things)
    yield* map.awaitSynced
    const serve = (yield* sim.on("n0", findDataServer(name)))!

    /** Returns the lines of the answer, or the text of the refusal. */
    const ask = (request: Request): Effect.Effect<ReadonlyArray<MapLine> | string> =>
      Effect.suspend(() => {
        const all: Array<object> = []
        return sim.on("n0", serve(request, (lines) => Effect.sync(() => all.push(...lines)))).pipe(
          Effect.match({ onSuccess: () => all as Array<MapLine>, onFailure: ({ message }) => message })
        )
      })

    const restore = (entries: ReadonlyArray<readonly [unknown, unknown]>, { isBackup } = { isBackup: true }) => {
      const lines = entries.map(([key, value]) => ({ map: name, key, value }))
      const flags = {
        isCheck: false,
        isBackup,
        ifAbsent: false,
        overwriteUnreadable: false,
        allowUnreadable: false
      }
      return ask({ _tag: "ImportLines", name, lines, prefix: null, ...flags })
    }

    const select = (prefix: string) =>
      Effect.map(
        ask({ _tag: "ExportPrefix", name, prefix }),
        (answer) => typeof answer === "string" ? answer : answer.map(({ key }) => key)
      )

    const set = (text: string) =>
      Effect.map(
        ask({ _tag: "SetExactly", name, key: "a", value: text, timeToLive: null, overwriteUnreadable: false }),
        (answer) => typeof answer === "string" ? answer : answer[0]!.value
      )

    return { serve, map, restore, select, set }
  }
)

const Pair = Schema.Tuple([Schema.String, Schema.String])

describe("a prefix", () => {
  it.simulation(
    "selects strings and tuples, also those that the schema rejects",
    alone,
    (sim) =>
      Effect.gen(function*() {
        const { restore, select } = yield* open(sim, Pair, Schema.Int)
        const keys = [["acme", "/"], ["acme", 7], ["acme2", "/"], ["42", "/"], [42, "/"], "acme/old", "other", 42]
        yield* restore(keys.map((key) => [key, 1]))
        assert.sameDeepMembers([...yield* select(`["acme"]`)], [["acme", "/"], ["acme", 7]])
        assert.sameDeepMembers([...yield* select("acme")], [["acme", "/"], ["acme", 7], "acme/old"])
        assert.sameDeepMembers([...yield* select("42")], [["42", "/"], [42, "/"]])
        assert.deepStrictEqual(yield* select("[42]"), [[42, "/"]])
        assert.deepStrictEqual(yield* select(`["nobody"]`), [])
      })
  )

  const impossible: ReadonlyArray<readonly [Schema.Codec<unknown, unknown>, string, string]> = [
    [Pair, "[acme]", "not valid JSON"],
    [Pair, "'[acme]'", "not valid JSON"],
    [Pair, `["acme"`, "not valid JSON"],
    [Pair, `"acme`, "not valid JSON"],
    [Pair, "[42]", "no key can have this prefix"],
    [Pair, `["a","b","c"]`, "only 2 elements"],
    [Schema.Tuple([Schema.Number, Schema.String]), "acme", "no key can have this prefix"],
    [Schema.Tuple([Schema.Number, Schema.String]), "[1234567890123456789]", "cannot be stored exactly"],
    [Schema.Int, "4", "strings or tuples"]
  ]
  for (const [index, [key, prefix, cause]] of impossible.entries()) {
    it.simulation(
      `is refused if no key can have it, even in an empty map: ${prefix} (${index})`,
      alone,
      (sim) =>
        Effect.gen(function*() {
          const { select } = yield* open(sim, key, Schema.Int)
          assert.include(String(yield* select(prefix)), cause)
        })
    )
  }

  it.simulation("of a string key may begin like JSON", alone, (sim) =>
    Effect.gen(function*() {
      const { map, select } = yield* open(sim, Schema.String, Schema.Int)
      yield* map.set("[acme] a", 1)
      assert.deepStrictEqual([yield* select("[acme]"), yield* select("[other]")], [["[acme] a"], []])
    }))

  it.simulation("is compared with the stored form of a transformed key", alone, (sim) =>
    Effect.gen(function*() {
      const { map, select } = yield* open(sim, Schema.Tuple([Schema.FiniteFromString, Schema.String]), Schema.Int)
      yield* map.set([5, "a"], 1)
      assert.deepStrictEqual([yield* select(`["5"]`), yield* select(`["6"]`)], [[["5", "a"]], []])
    }))

  it.simulation("lets an export and a watch read only the selected entries", alone, (sim) =>
    Effect.gen(function*() {
      let reads = 0
      const counted = Schema.Int.check(Schema.makeFilter(() => ++reads > 0))
      const { serve, map, select } = yield* open(sim, Schema.String, counted)
      yield* map.setAll(Array.from({ length: 2000 }, (_, index) => [`k${index}/`, index] as const))
      yield* sim.advance("3 seconds")
      reads = 0
      assert.deepStrictEqual(yield* select("k7/"), ["k7/"])
      const watched: Array<object> = []
      const watch = serve(
        { _tag: "WatchPrefix", name, prefix: "k7/" },
        (lines) => Effect.sync(() => watched.push(...lines))
      )
      yield* Effect.forkScoped(sim.on("n0", watch))
      yield* sim.advance("1 second")
      assert.strictEqual(reads, 2)
      yield* map.deleteAll(["k8/", "k7/"])
      yield* sim.advance("1 second")
      assert.deepStrictEqual(watched, [
        { map: name, key: "k7/", value: 7, expiresAt: null },
        { map: name, key: "k7/", deleted: true }
      ])
    }))
})

describe("an export", () => {
  it.simulation(
    "has the entries of one moment, and sends large values in small parts",
    alone,
    (sim) =>
      Effect.gen(function*() {
        const { serve, map } = yield* open(sim, Schema.String, Schema.String)
        const large = "x".repeat(100_000)
        yield* map.setAll([["a", large], ["b", large], ["c", large]])
        const parts: Array<ReadonlyArray<object>> = []
        const change = Effect.orDie(Effect.andThen(map.delete("b"), map.setAll([["c", "new"], ["d", "new"]])))
        const send = (lines: ReadonlyArray<object>) => Effect.andThen(Effect.sync(() => parts.push(lines)), change)
        yield* sim.on("n0", serve({ _tag: "Export", name }, send))
        assert.deepStrictEqual(parts, ["a", "b", "c"].map((key) => [{ map: name, key, value: large, expiresAt: null }]))
      })
  )
})

describe("an import of an export", () => {
  it.simulation(
    "keeps an unknown field, even if it has a time or a number that a schema could change",
    alone,
    (sim) =>
      Effect.gen(function*() {
        const { restore, set } = yield* open(sim, Schema.String, Schema.Struct({ why: Schema.String }))
        const value = { why: "a", at: "2030-01-01T00:00:00.123456Z", id: "1234567890123456789" }
        assert.deepStrictEqual(yield* restore([["a", value]], { isBackup: false }), [])
        assert.deepStrictEqual(yield* set(JSON.stringify({ ...value, why: "b" })), { ...value, why: "b" })
      })
  )

  it.simulation("refuses a key or a value that the schema would round", alone, (sim) =>
    Effect.gen(function*() {
      const { map, restore } = yield* open(sim, Schema.FiniteFromString, Schema.FiniteFromString)
      const long = "1234567890123456789"
      assert.include(String(yield* restore([[long, "1"]], { isBackup: false })), `would change ${long}`)
      assert.include(String(yield* restore([["1", long]], { isBackup: false })), `would change ${long}`)
      assert.strictEqual(yield* map.size, 0)
    }))
})

describe("set", () => {
  const Ban = Schema.Struct({ why: Schema.String, notes: Schema.Array(Schema.Struct({ text: Schema.String })) })

  it.simulation(
    "keeps an unknown field that the entry has, and refuses any other",
    alone,
    (sim) =>
      Effect.gen(function*() {
        const { restore, set } = yield* open(sim, Schema.String, Ban)
        assert.include(String(yield* set(`{"why":"a","notes":[],"by":"ada"}`)), `no field ["by"]`)
        yield* restore([["a", { why: "a", by: "ada", notes: [{ text: "1" }, { text: "2", at: 5 }] }]])
        const edited = { why: "b", by: "bob", notes: [{ text: "2", at: 5 }] }
        assert.deepStrictEqual(yield* set(JSON.stringify(edited)), edited)
        assert.include(String(yield* set(JSON.stringify({ ...edited, wyh: "c" }))), `no field ["wyh"]`)
        assert.include(String(yield* set(JSON.stringify({ ...edited, at: 5 }))), `no field ["at"]`)
      })
  )
})
