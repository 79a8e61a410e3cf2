/** Tests of `entriesWithPrefix`. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, expectTypeOf, it } from "@effect/vitest"
import { Array, Context, Effect, Fiber, Layer, Schema, type Scope } from "effect"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"
import { reasonOf } from "../support/failures.ts"
import { type Generator, generator } from "../support/generator.ts"

type KeySchema = Schema.Codec<unknown, unknown>
type AnyMap = ReplicatedMap.ReplicatedMap<unknown, number>

/** Opens a map with this schema for its keys at each node. */
const withMaps = (
  schemas: ReadonlyArray<KeySchema>,
  test: (maps: ReadonlyArray<AnyMap>, sim: Simulation.Simulation) => Effect.Effect<void, Error, Scope.Scope>
) =>
  Simulation.runSync({ nodes: schemas.length }, (sim) =>
    Effect.gen(function*() {
      const scope = yield* Effect.scope
      const maps = yield* Effect.forEach(schemas, (key, index) => {
        class Routes extends ReplicatedMap.Service<Routes>()("test/Routes", { key, value: Schema.Int }) {}
        return Effect.map(sim.on(`n${index}`, Layer.buildWithScope(Routes.layer, scope)), Context.get(Routes))
      })
      yield* test(maps, sim)
    }))

const read = (map: AnyMap, prefix: unknown) => map.entriesWithPrefix(prefix as never)
const sorted = (items: ReadonlyArray<unknown>) => items.map((item) => JSON.stringify(item)).sort()
const keysOf = (map: AnyMap, prefix: unknown) =>
  Effect.map(read(map, prefix), (entries) => sorted(entries.filter(ReplicatedMap.isReadable).map(([key]) => key)))

const { Int, Literal, String: Text, Tuple, Union } = Schema

describe("entriesWithPrefix", () => {
  const cases: ReadonlyArray<
    [title: string, KeySchema, prefix: unknown, found: Array<unknown>, others: Array<unknown>]
  > = [
    ["a string", Text, "ab", ["ab", "abc", "ab".padEnd(300, "x")], ["", "a", "b", "cab"]],
    ["a string with a check", Text.check(Schema.isMinLength(3)), "a", ["abc"], ["bcd"]],
    ["literals", Schema.Literals(["eu-1", "eu-2", "us-1"]), "eu", ["eu-1", "eu-2"], ["us-1"]],
    ["a template", Schema.TemplateLiteral(["/", Text]), "/a", ["/a", "/ab"], ["/b"]],
    ["a tuple", Tuple([Text, Text]), ["a"], [["a", ""], ["a", "b"]], [["ab", ""], ["", "a"]]],
    ["a tuple, for a whole key", Tuple([Text, Int]), ["a", 1], [["a", 1]], [["a", 10]]],
    ["a tuple, for -0", Tuple([Schema.Finite, Int]), [-0], [[0, 1]], [[1, 1]]],
    ["a transformed element", Tuple([Schema.FiniteFromString, Int]), [1], [[1, 1]], [[10, 1]]],
    [
      "a struct as an element",
      Tuple([Schema.Struct({ a: Int, b: Int }), Int]),
      [{ b: 2, a: 1 }],
      [[{ a: 1, b: 2 }, 1]],
      []
    ],
    ["an optional element", Tuple([Text, Schema.optionalKey(Int)]), ["a", 1], [["a", 1]], [["a"]]],
    ["an array", Schema.Array(Text), ["a", "b"], [["a", "b"], ["a", "b", "c"]], [[], ["a"]]],
    [
      "several tuples",
      Union([Tuple([Literal("a"), Int]), Tuple([Literal("b"), Text])]),
      ["b"],
      [["b", "x"]],
      [["a", 1]]
    ],
    [
      "tuples that encode an element differently",
      Union([Tuple([Literal("a"), Schema.FiniteFromString]), Tuple([Literal("b"), Int])]),
      ["b", 5],
      [["b", 5]],
      [["a", 5]]
    ],
    ["mixed keys, for a string", Union([Text, Int, Tuple([Text])]), "", ["", "a"], [1, ["a"]]],
    ["mixed keys, for a tuple", Union([Text, Int, Tuple([Text])]), [], [["a"]], [1, "aa"]]
  ]
  it.each(cases)(
    "finds the keys of %s",
    (_, schema, prefix, found, others) =>
      withMaps(
        [schema],
        Effect.fn(function*([map]) {
          yield* map!.setAll([...found, ...others].map((key) => [key, 1]))
          assert.deepStrictEqual(yield* keysOf(map!, prefix), sorted(found))
        })
      )
  )

  const mistakes: ReadonlyArray<[title: string, KeySchema, prefix: unknown, problem: string]> = [
    ["a string for a tuple", Tuple([Text, Text]), "a", "must be an array"],
    ["an array for a string", Text, ["a"], "must be a string"],
    ["too many elements", Tuple([Text]), ["a", "b"], "only 1 elements"],
    ["a wrong element", Tuple([Text, Int]), ["a", "b"], "element 1"],
    ["undefined at the end", Tuple([Text, Schema.optional(Int)]), ["a", undefined], "must not end with undefined"],
    [
      "a prefix with two encodings",
      Union([Tuple([Schema.FiniteFromString, Text]), Tuple([Int, Int])]),
      [5],
      "several tuples"
    ],
    ["half a character", Text, "😀".slice(0, 1), "surrogate"],
    ["a struct", Schema.Struct({ a: Text }), { a: "a" }, "only a string or a tuple"],
    ["a transformed key", Schema.StringFromBase64, "a", "transform"]
  ]
  it.each(mistakes)("refuses %s", (_, schema, prefix, problem) =>
    withMaps(
      [schema],
      Effect.fn(function*([map]) {
        const reason = yield* reasonOf(read(map!, prefix))
        assert.strictEqual(reason._tag, "InvalidKey")
        assert.include(reason.message, problem)
      })
    ))

  it("accepts only the leading elements of a key as its type", () => {
    expectTypeOf<ReplicatedMap.Prefix<readonly [string, number]>>()
      .toEqualTypeOf<readonly [] | readonly [string] | readonly [string, number]>()
    expectTypeOf<ReplicatedMap.Prefix<"eu-1" | "us-1">>().toEqualTypeOf<string>()
    expectTypeOf<ReplicatedMap.Prefix<{ readonly id: string }>>().toBeNever()
  })

  it("returns an entry that the schema rejects as unreadable", () =>
    withMaps(
      [Tuple([Text, Text]), Tuple([Text, Int])],
      Effect.fn(function*([older, newer], sim) {
        yield* older!.setAll([[["a", "x"], 1], [["b", "x"], 1]])
        yield* sim.advance("2 seconds")
        assert.deepStrictEqual((yield* read(newer!, ["a"])).map(ReplicatedMap.isReadable), [false])
      })
    ))

  it("sees the writes that arrive while the first read sorts the keys", () =>
    withMaps(
      [Text],
      Effect.fn(function*([map]) {
        const keys = Array.makeBy(5000, (index) => `k${index}`)
        yield* map!.setAll(keys.map((key) => [key, 1]))
        yield* map!.awaitSynced
        const first = yield* Effect.forkChild(read(map!, "k"), { startImmediately: true })
        assert.isUndefined(first.pollUnsafe())
        yield* Fiber.interrupt(first)

        // The index has sorted the last keys, but not the first ones.
        yield* map!.deleteAll(["k0", "k1", "k4998", "k4999"])
        yield* map!.setAll([["k0", 2], ["k2", 2], ["k4999", 2], ["k5000", 2]])
        const expected = [...keys.filter((key) => key !== "k1" && key !== "k4998"), "k5000"]
        assert.deepStrictEqual(yield* keysOf(map!, "k"), sorted(expected))

        yield* map!.deleteAll(expected)
        yield* map!.set("k7", 3)
        assert.deepStrictEqual(yield* read(map!, ""), [["k7", 3]])
      })
    ))

  // The lengths reach each size of a head that a key can have.
  const pieces = ["", "a", "b", "ab", "é", "😀", "\0", "x".repeat(22), "y".repeat(254)]
  const text = (random: Generator) => Array.makeBy(1 + random.int(3), () => random.pick(pieces)).join("")
  const kinds = {
    strings: { schema: Text, key: (random: Generator) => text(random), partsOf: (key: unknown) => [...key as string] },
    tuples: {
      schema: Schema.TupleWithRest(Tuple([Text]), [Int]),
      key: (random: Generator) => [
        random.pick(pieces),
        ...Array.makeBy(30, () => random.pick([0, 1, 24, 256, -1])).slice(0, random.pick([0, 1, 2, 3, 30]))
      ],
      partsOf: (key: unknown) => key as Array<unknown>
    }
  }

  describe.each(["strings", "tuples"] as const)("with random %s", (kind) => {
    it.each([1, 2, 3])(
      "equals a filter of all entries, after writes, deletes and expiries at two nodes: seed %i",
      (seed) => {
        const { key, partsOf, schema } = kinds[kind]
        const random = generator(`prefixes ${kind} ${seed}`)
        const someKeys = () => Array.makeBy(1 + random.int(20), () => key(random))

        withMaps(
          [schema, schema],
          Effect.fn(function*(maps, sim) {
            for (let round = 0; round < 20; round++) {
              const map = random.pick(maps)
              const timeToLive = random.pick([500, 5000, Infinity])
              yield* map.setAll(someKeys().map((key) => [key, round]), { timeToLive })
              yield* map.deleteAll(someKeys())
              // The long pause lets the nodes remove their tombstones.
              yield* sim.advance(round === 10 ? 90_000 : random.pick([0, 10, 1000]))

              for (const reader of maps) {
                const parts = partsOf(key(random)).slice(0, random.int(4))
                const found = yield* read(reader, kind === "strings" ? parts.join("") : parts)
                const all = (yield* reader.entries).filter(ReplicatedMap.isReadable)
                const expected = all.filter(([key]) => parts.every((part, index) => partsOf(key)[index] === part))
                assert.deepStrictEqual(sorted(found), sorted(expected))
              }
            }
          })
        )
      }
    )
  })
})
