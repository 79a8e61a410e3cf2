/** With the same schema on both sides, a value arrives as it was written, or else the schema is refused at the start. */
// @effect-diagnostics anyUnknownInErrorContext:off
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import {
  BigDecimal,
  Cause,
  DateTime,
  Duration,
  Effect,
  Equal,
  Exit,
  HashMap,
  Layer,
  Option,
  Redacted,
  Schema
} from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { ReplicatedMap, Topic } from "../../src/index.ts"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"

type Codec = Schema.Codec<unknown, unknown>

class Point extends Schema.Class<Point>("Point")({ a: Schema.Number }) {}
class Pair extends Schema.Class<Pair>("Pair")({ a: Schema.Number, b: Schema.Number }) {}
class Paid extends Schema.TaggedClass<Paid>()("Paid", { at: Schema.DateTimeUtc, note: Schema.Option(Schema.String) }) {}
class Denied extends Schema.TaggedError<Denied>()("Denied", { retryAfter: Schema.Duration }) {}
const A = Schema.Struct({ a: Schema.Number })
const AB = Schema.Struct({ a: Schema.Number, b: Schema.Number })
const V2 = Schema.TaggedStruct("V2", AB.fields)
const time = DateTime.makeUnsafe(1_800_000_000_001)
const zoned = (text: string) => DateTime.makeZonedUnsafe(text, { timeZone: "Europe/Berlin" })
const denied = new Denied({ retryAfter: Duration.seconds(1) })

/** A schema, followed by values of it. */
type Rows = Record<string, readonly [Codec, ...Array<unknown>]>

const kept: Rows = {
  numbers: [Schema.Number, -0, NaN, -Infinity, 0.1, 2 ** 53, -(2 ** 53), 2 ** 64],
  "numbers and bigints": [Schema.Union([Schema.Number, Schema.BigInt]), 5, 5n, -(2n ** 80n)],
  dates: [Schema.Date, new Date(1001), new Date(-1001), new Date(2 ** 31 * 1000 + 2), new Date(8.64e15)],
  "a byte order mark": [Schema.String, "\ufeffa", "\ufeff" + "a".repeat(300)],
  bytes: [Schema.Union([Schema.String, Schema.Uint8Array]), "AQ==", Uint8Array.of(1)],
  "the name __proto__": [Schema.Record(Schema.String, A), JSON.parse(`{"__proto__":{"a":1}}`)],
  Class: [Point, new Point({ a: 1 })],
  "TaggedClass and TaggedError": [Schema.Union([Paid, Denied]), new Paid({ at: time, note: Option.some("a") }), denied],
  Option: [Schema.NullOr(Schema.Option(Schema.NullOr(Schema.Int))), null, Option.none(), Option.some(null)],
  Duration: [Schema.Duration, Duration.nanos(5n), Duration.millis(-3), Duration.infinity],
  DateTimeZoned: [
    Schema.DateTimeZoned,
    zoned("2026-10-25T00:30Z"),
    zoned("2026-10-25T01:30Z"),
    zoned("1880-01-01T00:00Z")
  ],
  Redacted: [Schema.Redacted(Schema.String), Redacted.make("a")],
  BigDecimal: [Schema.BigDecimal, BigDecimal.make(-15n, 1), BigDecimal.make(1n, 400)],
  URL: [Schema.URL, new URL("http://localhost/a?b")],
  HashMap: [Schema.HashMap(Schema.Int, Schema.Duration), HashMap.make([1, Duration.seconds(1)])],
  Defect: [Schema.Defect(), "text", { code: 1 }, new Error("a")],
  Cause: [Schema.Cause(Denied, Schema.Defect()), Cause.fail(denied), Cause.die("a"), Cause.interrupt(4)],
  Exit: [Schema.Exit(Schema.Void, Denied, Schema.Defect()), Exit.void, Exit.fail(denied), Exit.die("a")],
  "a time or a word": [Schema.Union([Schema.DateTimeUtc, Schema.Literal("never")]), time, "never"],
  "a struct or nothing": [Schema.Union([A, Schema.Void]), undefined, { a: 1 }],
  "a tagged struct before an untagged one": [Schema.Union([V2, A]), V2.make({ a: 1, b: 2 }), { a: 1 }],
  "a tagged struct before any JSON": [Schema.Union([V2, Schema.Json]), V2.make({ a: 1, b: 2 }), { c: 1 }]
}

/** Each of these unions could change one of the values beside it. */
const refused: Rows = {
  "nothing or a struct": [Schema.Union([Schema.Void, A]), undefined, { a: 1 }],
  "nothing or a class": [Schema.Union([Schema.Void, Point]), undefined, new Point({ a: 1 })],
  "text or a time": [Schema.Union([Schema.String, Schema.DateTimeUtc]), time],
  "a decimal or text": [Schema.Union([Schema.BigDecimal, Schema.String]), "12"],
  "a time without or with a zone": [
    Schema.Union([Schema.DateTimeUtc, Schema.DateTimeZoned]),
    DateTime.setZoneOffset(time, 0)
  ],
  "a struct before a larger one": [Schema.Union([A, AB]), { a: 1, b: 2 }],
  "an untagged struct before a tagged one": [Schema.Union([A, V2]), V2.make({ a: 1, b: 2 })],
  "a class before a larger one": [Schema.Union([Point, Pair]), new Pair({ a: 1, b: 2 })],
  "a class before a tagged struct": [Schema.Union([Point, V2]), V2.make({ a: 1, b: 2 })],
  "a record or a date": [Schema.Union([Schema.Record(Schema.String, Schema.String), Schema.Date]), new Date(5)],
  "an array or a set": [Schema.Union([Schema.Array(Schema.Int), Schema.ReadonlySet(Schema.Int)]), new Set([1])],
  "a transformation in an Option": [
    Schema.Option(Schema.Union([Schema.String, Schema.FiniteFromString])),
    Option.some(12)
  ],
  "a union in an Option": [
    Schema.Option(Schema.Union([Schema.NullOr(Schema.String), Schema.DateTimeUtc])),
    Option.some(time)
  ]
}

const assertSame = (read: unknown, sent: unknown) => {
  assert.strictEqual(read?.constructor, sent?.constructor)
  if (Equal.isEqual(sent) || sent instanceof Paid || sent instanceof Denied) assert.isTrue(Equal.equals(sent, read))
  else if (sent instanceof Error || sent instanceof URL) assert.strictEqual(String(read), String(sent))
  else assert.deepStrictEqual(read, sent)
}

/** Sends each value through a map, a topic and calls. */
const check = (value: Codec, values: ReadonlyArray<unknown>) => {
  class Values extends ReplicatedMap.Service<Values>()("Values", { key: Schema.String, value }) {}
  class News extends Topic.Service<News>()("News", { payload: value }) {}
  const Payload = Schema.Struct({ value })
  const Calls = RpcGroup.make(
    Rpc.make("Put", { payload: Payload }),
    Rpc.make("Get", { payload: { index: Schema.Int }, success: value }),
    Rpc.make("Fail", { payload: { index: Schema.Int }, error: value })
  )
  let put: unknown
  const handlers = Calls.toLayer({
    Put: (payload) => Effect.sync(() => {
      put = payload.value
    }),
    Get: ({ index }) => Effect.succeed(values[index]),
    Fail: ({ index }) => Effect.fail(values[index])
  })
  const layer = Layer.mergeAll(Values.layer, News.layer, Layer.provide(MemberRpc.layerServer(Calls), handlers))
  Simulation.runSync({ nodes: 2, layer, minimumLogLevel: "None" }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      const seen: Array<unknown> = []
      const news = yield* sim.on("n1", News)
      yield* sim.on("n1", news.listen({ onMessage: ({ payload }) => Effect.sync(() => seen.push(payload)) }))
      const client = (yield* sim.on("n0", MemberRpc.client(Calls))).to("n1")
      for (const [index, sent] of values.entries()) {
        yield* sim.on("n0", Values.use((map) => map.set("k", sent)))
        yield* sim.on("n0", News.use((topic) => topic.publish(sent)))
        yield* sim.advance("5 seconds")
        seen.push(Option.getOrThrow(yield* sim.on("n1", Values.use((map) => map.get("k")))))
        seen.push(yield* sim.on("n0", client.Get({ index })))
        seen.push(yield* sim.on("n0", Effect.flip(client.Fail({ index }))))
        assert.lengthOf(seen, 4)
        for (const read of seen.splice(0)) assertSame(read, sent)
        yield* sim.on("n0", client.Put({ value: sent }))
        assertSame(put, sent)
      }
    }))
}

it.each(Object.entries(kept))("keeps %s", (_, [schema, ...values]) => check(schema, values))

it.each(Object.entries(refused))("refuses %s", (_, [schema, ...values]) => {
  assert.throws(() => check(schema, values), /union.*tag/s)
})
