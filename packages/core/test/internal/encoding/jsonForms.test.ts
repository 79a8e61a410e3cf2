// oxlint-disable no-restricted-globals -- a `Date` is only data here
import { assert, it } from "@effect/vitest"
import {
  BigDecimal,
  Cause,
  Chunk,
  DateTime,
  Duration,
  Exit,
  HashMap,
  HashSet,
  Option,
  Redacted,
  Result,
  Schema,
  SchemaTransformation
} from "effect"
import * as Cbor from "../../../src/internal/encoding/cbor.ts"
import { binaryKeys } from "../../../src/internal/encoding/keyCodec.ts"
import { binary } from "../../../src/internal/encoding/valueCodec.ts"

type Codec = Schema.Codec<unknown, unknown>

class Empty extends Schema.Class<Empty>("Empty")({}) {}

const bytes = Uint8Array.of(1)
const date = new Date(5)
const Outcome = Schema.Exit(Schema.Int, Schema.String, Schema.Defect())

// Stores contain these forms, and a map finds a key by its bytes. If an update of Effect changes a form, do not change
// its row. Keep the old form in `jsonForms.ts` instead.
it.each<[name: string, schema: Codec, value: unknown, form: unknown]>([
  ["Some", Schema.Option(Schema.Uint8Array), Option.some(bytes), { _tag: "Some", value: bytes }],
  ["None", Schema.Option(Schema.Int), Option.none(), { _tag: "None" }],
  ["a successful Result", Schema.Result(Schema.Date, Schema.Int), Result.succeed(date), {
    _tag: "Success",
    success: date
  }],
  ["a failed Result", Schema.Result(Schema.Date, Schema.Int), Result.fail(1), { _tag: "Failure", failure: 1 }],
  ["a successful Exit", Outcome, Exit.succeed(1), { _tag: "Success", value: 1 }],
  ["a failed Exit", Outcome, Exit.fail("a"), { _tag: "Failure", cause: [{ _tag: "Fail", error: "a" }] }],
  ["a Cause", Schema.Cause(Schema.Never, Schema.Defect()), Cause.die("a"), [{ _tag: "Die", defect: "a" }]],
  ["milliseconds", Schema.Duration, Duration.seconds(2), { _tag: "Millis", value: 2000 }],
  ["nanoseconds", Schema.Duration, Duration.nanos(5n), { _tag: "Nanos", value: "5" }],
  ["more than 2⁵³ milliseconds", Schema.Duration, Duration.millis(1e16), { _tag: "Nanos", value: `${10n ** 22n}` }],
  ["an infinite Duration", Schema.Duration, Duration.infinity, { _tag: "Infinity" }],
  ["DateTimeUtc", Schema.DateTimeUtc, DateTime.makeUnsafe(5), "1970-01-01T00:00:00.005Z"],
  [
    "DateTimeZoned",
    Schema.DateTimeZoned,
    DateTime.makeZonedUnsafe(5, { timeZone: "Asia/Tokyo" }),
    "1970-01-01T09:00:00.005+09:00[Asia/Tokyo]"
  ],
  ["TimeZone", Schema.TimeZone, DateTime.zoneMakeOffset(3_600_000), "+01:00"],
  ["TimeZoneOffset", Schema.TimeZoneOffset, DateTime.zoneMakeOffset(3_600_000), 3_600_000],
  ["a BigDecimal", Schema.BigDecimal, BigDecimal.make(150n, 2), "1.5"],
  ["a tiny BigDecimal", Schema.BigDecimal, BigDecimal.make(1n, 400), "1e-400"],
  ["a URL", Schema.URL, new URL("http://localhost/a?b"), "http://localhost/a?b"],
  ["a RegExp", Schema.RegExp, /a+/u, { source: "a+", flags: "u" }],
  ["a symbol", Schema.Symbol, Symbol.for("a"), "Symbol(a)"],
  ["a Chunk", Schema.Chunk(Schema.Int), Chunk.make(2, 1), [2, 1]],
  ["a Set", Schema.ReadonlySet(Schema.BigInt), new Set([2n, 1n]), [2n, 1n]],
  ["a Map", Schema.ReadonlyMap(Schema.Int, Schema.Date), new Map([[1, date]]), [[1, date]]],
  ["a HashSet", Schema.HashSet(Schema.String), HashSet.make("a", "b", "c"), ["a", "c", "b"]],
  ["a HashMap", Schema.HashMap(Schema.Int, Schema.Int), HashMap.make([1, 1], [2, 2]), [[1, 1], [2, 2]]],
  ["a Redacted", Schema.Redacted(Schema.String), Redacted.make("a"), "a"],
  ["Void", Schema.Void, undefined, {}],
  ["Void in a union", Schema.Union([Schema.Struct({}), Schema.Void]), undefined, undefined],
  ["a class without fields", Empty, new Empty(), {}]
])("stores %s in its committed form", (_, schema, value, form) => {
  const stored = Result.getOrThrow(binary(schema).encode(value))
  assert.deepStrictEqual(Cbor.decode(stored), form)
  assert.isTrue(Schema.toEquivalence(schema)(Result.getOrThrow(binary(schema).decode(stored)), value))
})

it.each<[name: string, schema: Codec, form: string]>([
  ["ByteSize", Schema.ByteSize, "1024"],
  ["Rational", Schema.Rational, "-1/3"],
  ["SemVer", Schema.SemVer, "1.2.3-rc.1"],
  ["SemVerRange", Schema.SemVerRange, ">=1.2.3 <2.0.0"],
  ["TimeZoneNamed", Schema.TimeZoneNamed, "Asia/Tokyo"],
  ["URLSearchParams", Schema.URLSearchParams, "a=1&b=2"]
])("reads the committed text of a %s, and writes the same text", (_, schema, form) => {
  const { decode, encode } = binary(schema)
  const written = Result.getOrThrow(Result.flatMap(decode(Cbor.encode(form)), encode))
  assert.strictEqual(Cbor.decode(written), form)
})

it("equal durations are the same key, whatever their units", () => {
  const keyOf = (duration: Duration.Duration) =>
    Result.getOrThrow(binaryKeys(Schema.Option(Schema.Duration)).encode(Option.some(duration)))
  assert.deepStrictEqual(keyOf(Duration.micros(1000n)), keyOf(Duration.millis(1)))
})

it("refuses a declared type without a JSON form, and names the remedy", () => {
  assert.throws(() => binary(Schema.instanceOf(WeakMap)), /Give it the annotation `toCodecJson`/)
})

it("refuses a field whose name is a symbol, because CBOR would leave it out", () => {
  assert.throws(() => binary(Schema.Struct({ [Symbol.for("a")]: Schema.Int })), /name is a symbol/)
})

// The query loads the module again. A bundler also makes a copy if it includes Effect, and leaves the library outside.
const SecondCopy: typeof Schema = await import(/* @vite-ignore */ `${import.meta.resolve("effect/Schema")}?copy`)

const dateAsText = (S: typeof Schema) =>
  S.Date.annotate({ toCodecJson: () => S.link<Date>()(S.String, SchemaTransformation.dateFromString) })

const durationAsNumber = (S: typeof Schema) =>
  S.Duration.annotate({
    toCodecJson: () => S.link<Duration.Duration>()(S.Finite, SchemaTransformation.durationFromMillis)
  })

it.each<[name: string, schemaWith: (S: typeof Schema) => Codec, value: unknown, form: unknown]>([
  ["a Date", (S) => S.Date, date, date],
  ["bytes", (S) => S.Uint8Array, bytes, bytes],
  ["a Duration", (S) => S.Duration, Duration.micros(1000n), { _tag: "Millis", value: 1 }],
  ["a Date with the application's form", dateAsText, date, "1970-01-01T00:00:00.005Z"],
  ["a Duration with the application's form", durationAsNumber, Duration.millis(5), 5]
])("stores %s in the same way with a second copy of Effect", (_, schemaWith, value, form) => {
  assert.notStrictEqual(SecondCopy.Date, Schema.Date)
  for (const schema of [schemaWith(Schema), schemaWith(SecondCopy)]) {
    const { decode, encode } = binary(schema)
    const stored = Result.getOrThrow(encode(value))
    assert.deepStrictEqual(Cbor.decode(stored), form)
    assert.isTrue(Schema.toEquivalence(schema)(Result.getOrThrow(decode(stored)), value))
  }
})
