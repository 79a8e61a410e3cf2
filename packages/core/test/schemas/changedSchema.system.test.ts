/** A release reads a value as if its schema decoded what the writer's schema has encoded, or else it reports an error. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Option, Schema } from "effect"
import { type Codec, everywhere, transfer, unreadable } from "./transfer.ts"

const field = (x: Codec): Codec => Schema.Struct({ x })
const A = Schema.TaggedStruct("A", { n: Schema.Finite })
const B = Schema.TaggedStruct("B", { n: Schema.Finite })
const a = A.make({ n: 1 })
const b = B.make({ n: 2 })

/** The old schema and a value of it, and then the new schema and a value of it. */
const changes: Record<string, readonly [Codec, unknown, Codec, unknown]> = {
  "a field becomes `optionalKey`": [field(Schema.String), { x: "a" }, field(Schema.optionalKey(Schema.String)), {
    x: "b"
  }],
  "a field becomes `optional`": [field(Schema.String), { x: "a" }, field(Schema.optional(Schema.String)), { x: "b" }],
  "a field becomes nullable": [field(Schema.String), { x: "a" }, field(Schema.NullOr(Schema.String)), { x: "b" }],
  "a field becomes null": [field(Schema.String), { x: "" }, field(Schema.NullOr(Schema.String)), { x: null }],
  "a field gets a default": [
    field(Schema.String),
    { x: "CHF" },
    field(Schema.String.pipe(Schema.withDecodingDefault(Effect.succeed("EUR")))),
    { x: "USD" }
  ],
  "a field is added": [field(Schema.Int), { x: 1 }, Schema.Struct({ w: Schema.optional(Schema.Int), x: Schema.Int }), {
    w: 1,
    x: 2
  }],
  "a field changes its type": [
    field(Schema.optionalKey(Schema.Finite)),
    { x: 1 },
    field(Schema.optionalKey(Schema.String)),
    { x: "b" }
  ],
  "a struct becomes a union": [A, a, Schema.Union([A, B]), a],
  "a record gets a new case": [
    Schema.Record(Schema.String, Schema.Union([A])),
    { a },
    Schema.Record(Schema.String, Schema.Union([A, B])),
    { a, b }
  ],
  "numbers become integers": [Schema.Array(Schema.Finite), [1, 30], Schema.Array(Schema.Int), [2, 40]],
  "a union has no tags": [
    field(Schema.Int),
    { x: 1 },
    Schema.Union([field(Schema.Int), Schema.Struct({ y: Schema.Int })]),
    { y: 2 }
  ]
}

const check = (from: Codec, value: unknown, to: Codec) => {
  const encoded = Schema.encodeSync(from)(value)
  const expected = Option.getOrElse(Schema.decodeOption(to)(encoded), () => unreadable)
  assert.deepStrictEqual(transfer(from, value, to), everywhere(expected))
}

describe.each(Object.entries(changes))("%s", (_, [before, oldValue, after, newValue]) => {
  it("the new release reads old data", () => check(before, oldValue, after))
  it("the old release reads new data", () => check(after, newValue, before))
})

it("`null` and `undefined` stay distinct if a nullable field becomes optional", () => {
  const before = field(Schema.NullOr(Schema.Int))
  const after = field(Schema.optional(Schema.NullOr(Schema.Int)))
  assert.deepStrictEqual(transfer(before, { x: null }, after), everywhere({ x: null }))
  assert.deepStrictEqual(transfer(after, { x: undefined }, before), everywhere(unreadable))
})

it("a value without fields can gain an optional one", () => {
  const note = field(Schema.optionalKey(Schema.String))
  assert.deepStrictEqual(transfer(Schema.Void, undefined, note), everywhere({}))
  assert.deepStrictEqual(transfer(note, {}, Schema.Void), everywhere(undefined))
})
