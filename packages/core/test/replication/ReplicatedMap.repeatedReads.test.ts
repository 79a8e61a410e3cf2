/** Tests that the cache of decoded values changes no result. Each test reads often enough to fill and to use a row. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import {
  Context,
  DateTime,
  Effect,
  Exit,
  Fiber,
  Layer,
  Option,
  Predicate,
  Schema,
  SchemaTransformation,
  Scope
} from "effect"
import * as Crdt from "../../src/crdt/Crdt.ts"
import * as ReplicatedCrdt from "../../src/replication/ReplicatedCrdt.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"
import { reasonTagOf } from "../support/failures.ts"
import { breakProtocol } from "./breaking.ts"
import { maps, type Sim } from "./maps.ts"

const alone = { nodes: 1, layer: maps }
const reads = 4

const open = Effect.fnUntraced(function*<K, V>(
  sim: Sim,
  key: Schema.Codec<K, unknown>,
  value: Schema.Codec<V, unknown>,
  node = "n0"
) {
  class Things extends ReplicatedMap.Service<Things>()("test/Things", { key, value }) {}
  return Context.get(yield* sim.on(node, Layer.buildWithScope(Things.layer, yield* Effect.scope)), Things)
})

const expectReads = Effect.fnUntraced(function*<K, V>(map: ReplicatedMap.ReplicatedMap<K, V>, key: K, value?: V) {
  for (let read = 0; read < reads; read++) assert.deepStrictEqual(Option.getOrUndefined(yield* map.get(key)), value)
})

/** Changes each object that can be reached from a value. */
const spoil = (value: unknown): void => {
  if (Predicate.isDate(value)) value.setTime(1)
  else if (value instanceof Uint8Array) value.fill(0)
  else if (typeof value === "object" && value !== null) {
    Object.values(value).forEach(spoil)
    Object.assign(value, Array.isArray(value) ? { length: 0 } : { spoiled: true })
  }
}

const fields = {
  list: Schema.Array(Schema.Struct({ at: Schema.Date })),
  bytes: Schema.Uint8Array,
  anything: Schema.Unknown
}
class Thing extends Schema.Class<Thing>("Thing")(fields) {}
const makeFields = () => ({
  list: [{ at: DateTime.toDate(DateTime.makeUnsafe(5000)) }],
  bytes: Uint8Array.of(1, 2),
  anything: JSON.parse(`{ "__proto__": { "inner": [1] }, "deep": [{}] }`) as unknown
})

describe("repeated reads of a map", () => {
  const kinds: ReadonlyArray<readonly [string, Schema.Codec<unknown, unknown>, () => unknown]> = [
    ["a struct", Schema.Struct(fields), makeFields],
    ["a class", Thing, () => new Thing(makeFields())],
    ["an Option", Schema.Option(Schema.Struct(fields)), () => Option.some(makeFields())]
  ]
  for (const [kind, schema, make] of kinds) {
    it.simulation(`do not see a caller's changes to ${kind}`, alone, (sim) =>
      Effect.gen(function*() {
        const map = yield* open(sim, Schema.String, schema)
        yield* map.set("a", make())
        for (let read = 0; read < reads; read++) {
          const values = [
            Option.getOrThrow(yield* map.get("a")),
            Option.getOrThrow(yield* map.getEntry("a")).value,
            ...[...yield* map.entries, ...yield* map.entriesWithPrefix("a")].filter(ReplicatedMap.isReadable).map((
              [, value]
            ) => value)
          ]
          assert.deepStrictEqual(values, [make(), make(), make(), make()])
          spoil(values)
        }
      }))
  }

  const keys: ReadonlyArray<readonly [string, Schema.Codec<unknown>, unknown]> = [
    ["a string", Schema.String, "a"],
    ["a struct", Schema.Struct({ id: Schema.Int }), { id: 1 }]
  ]
  for (const [kind, schema, key] of keys) {
    it.simulation(
      `follow writes, deletes and expiry, with ${kind} as the key`,
      { nodes: 2, layer: maps },
      (sim) =>
        Effect.gen(function*() {
          const here = yield* open(sim, schema, Schema.Int)
          const there = yield* open(sim, schema, Schema.Int, "n1")
          yield* sim.advance("3 seconds")
          yield* here.set(key, 1)
          yield* expectReads(here, key, 1)
          yield* here.set(key, 2)
          yield* expectReads(here, key, 2)
          yield* sim.advance("1 second")
          yield* there.delete(key)
          yield* sim.advance("1 second")
          yield* expectReads(here, key)
          yield* there.set(key, 3, { timeToLive: "5 seconds" })
          yield* sim.advance("1 second")
          yield* expectReads(here, key, 3)
          yield* sim.advance("5 seconds")
          yield* expectReads(here, key)
          assert.isFalse(yield* here.has(key))
        })
    )
  }

  it.simulation(
    "follow the writes after a restart of the protocol",
    { ...alone, allowDefects: true },
    (sim) =>
      Effect.gen(function*() {
        const map = yield* open(sim, Schema.String, Schema.Int)
        yield* map.set("a", 1)
        yield* expectReads(map, "a", 1)
        const failing = yield* Effect.forkScoped(sim.on("n0", breakProtocol("replication")))
        yield* sim.advance("3 seconds")
        yield* Fiber.join(failing)
        yield* map.set("a", 2)
        yield* expectReads(map, "a", 2)
      })
  )

  it.simulation(
    "return the entries of one moment, although a write lands during the read",
    alone,
    (sim) =>
      Effect.gen(function*() {
        const map = yield* open(sim, Schema.Int, Schema.Int)
        const zeros = Array.from({ length: 5000 }, (_, key) => [key, 0] as const)
        yield* map.setAll(zeros)
        for (let read = 0; read < reads; read++) yield* map.entries
        const reading = yield* Effect.forkChild(map.entries, { startImmediately: true })
        yield* map.set(4999, 1)
        yield* map.delete(4998)
        assert.isUndefined(reading.pollUnsafe())
        assert.deepStrictEqual(yield* Fiber.join(reading), zeros)
      })
  )

  it.simulation("list text keys of any length and alphabet", alone, (sim) =>
    Effect.gen(function*() {
      const map = yield* open(sim, Schema.String, Schema.Int)
      const keys = [0, 1, 23, 24, 255, 256].flatMap((length) =>
        ["x", "\n", "é", "😀"].map((end) => "a".repeat(length) + end)
      )
      yield* map.setAll(["", ...keys].map((key) => [key, 1]))
      assert.sameMembers([...yield* map.keys], ["", ...keys])
    }))

  it.simulation("fail after the map has closed", alone, (sim) =>
    Effect.gen(function*() {
      const scope = yield* Scope.make()
      const map = yield* Scope.provide(open(sim, Schema.String, Schema.Int), scope)
      yield* map.set("a", 1)
      yield* expectReads(map, "a", 1)
      yield* Effect.forkScoped(Scope.close(scope, Exit.void))
      yield* sim.advance("30 seconds")
      assert.strictEqual(yield* reasonTagOf(map.get("a")), "CollectionClosed")
    }))

  it.simulation("run a check of the value that depends on the time", alone, (sim) =>
    Effect.gen(function*() {
      let now = 0
      const until = Schema.Int.check(Schema.isGreaterThan(0).and(Schema.makeFilter((time: number) => time > now)))
      const map = yield* open(sim, Schema.String, Schema.Struct({ tokens: Schema.Array(Schema.NullOr(until)) }))
      yield* map.set("a", { tokens: [5] })
      yield* expectReads(map, "a", { tokens: [5] })
      now = 10
      assert.strictEqual(yield* reasonTagOf(map.get("a")), "UnreadableEntry")
      assert.strictEqual(yield* reasonTagOf(map.set("a", { tokens: [] })), "UnreadableEntry")
    }))

  /** Each function returns a schema, and a value that it accepts until `now` changes from 0 to 10. */
  const moving: Record<string, (now: Date) => readonly [Schema.Codec<unknown, unknown>, unknown]> = {
    "a date as its bound": (now) => [
      Schema.Date.check(Schema.isGreaterThanDate(now)),
      DateTime.toDate(DateTime.makeUnsafe(5))
    ],
    "a getter as its bound": (now) => [
      Schema.Int.check(Schema.isBetween({
        get minimum() {
          return now.getTime()
        },
        maximum: 100
      })),
      5
    ],
    "a schema of the application": (now) => [
      Schema.Record(Schema.String, Schema.Int).check(
        Schema.isPropertyNames(Schema.String.check(Schema.makeFilter((time: string) => Number(time) > now.getTime())))
      ),
      { 5: 1 }
    ]
  }
  for (const [argument, make] of Object.entries(moving)) {
    it.simulation(`run a check of Effect that has ${argument}`, alone, (sim) =>
      Effect.gen(function*() {
        const now = DateTime.toDate(DateTime.makeUnsafe(0))
        const [schema, value] = make(now)
        const map = yield* open(sim, Schema.String, schema)
        yield* map.set("a", value)
        yield* expectReads(map, "a", value)
        now.setTime(10)
        assert.strictEqual(yield* reasonTagOf(map.get("a")), "UnreadableEntry")
      }))
  }

  it.simulation("run a check of the key that depends on the time", alone, (sim) =>
    Effect.gen(function*() {
      let now = 0
      const map = yield* open(sim, Schema.Int.check(Schema.makeFilter((time: number) => time > now)), Schema.Int)
      yield* map.set(5, 1)
      yield* expectReads(map, 5, 1)
      now = 10
      assert.strictEqual(yield* reasonTagOf(map.get(5)), "InvalidKey")
    }))

  it.simulation("run a transformation that depends on the time", alone, (sim) =>
    Effect.gen(function*() {
      let now = 0
      const toAge = SchemaTransformation.transform({
        decode: (at: number) => now - at,
        encode: (age: number) => now - age
      })
      const map = yield* open(
        sim,
        Schema.String,
        Schema.Struct({ age: Schema.Int.pipe(Schema.decodeTo(Schema.Int, toAge)) })
      )
      yield* map.set("a", { age: 0 })
      yield* expectReads(map, "a", { age: 0 })
      now = 10
      yield* expectReads(map, "a", { age: 10 })
    }))
})

describe("repeated reads of a CRDT", () => {
  const Users = Crdt.ORSet(Schema.Struct({ name: Schema.String }))
  const Rooms = Crdt.ORMap({ key: Schema.String, value: Users })
  class Shared extends ReplicatedCrdt.Service<Shared>()("test/Rooms", { crdt: Rooms }) {}

  it.simulation("follow the updates, and do not see a caller's changes", alone, (sim) =>
    Effect.gen(function*() {
      const rooms = Context.get(yield* sim.on("n0", Layer.buildWithScope(Shared.layer, yield* Effect.scope)), Shared)
      const expected: Array<{ name: string }> = []
      for (const name of ["ada", "bob"]) {
        yield* rooms.update((state, writer) =>
          Rooms.update(state, "lobby", (users) => Users.add(users, writer, { name }))
        )
        expected.push({ name })
        for (let read = 0; read < reads; read++) {
          const value = yield* rooms.value
          assert.deepStrictEqual(value, [["lobby", expected]])
          spoil(value)
        }
      }
    }))
})
