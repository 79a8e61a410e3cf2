/** Tests of the log of a map's `update` whose schema lacks a stored field. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Option, Schema, SchemaGetter } from "effect"
import { LocalNode } from "../../src/node/LocalNode.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"
import { logTo } from "../support/logs.ts"

/** Stores each value at n0, updates it at n1 with the given schema, and returns the fields that n1 logs. */
const loggedFields = <V>(
  schema: Schema.Codec<V, unknown>,
  values: ReadonlyArray<unknown>,
  f: (value: V) => V | undefined
): ReadonlyArray<string> => {
  class Any extends ReplicatedMap.Service<Any>()("test/Things", { key: Schema.Int, value: Schema.Unknown }) {}
  class Things extends ReplicatedMap.Service<Things>()("test/Things", { key: Schema.Int, value: schema }) {}
  const lines: Array<string> = []
  const options = { nodes: 2, minimumLogLevel: "Warn", parts: logTo(lines) } as const
  Simulation.runSync(options, (sim) =>
    Effect.gen(function*() {
      const scope = yield* Effect.scope
      const any = Context.get(yield* sim.on("n0", Layer.buildWithScope(Any.layer, scope)), Any)
      const things = Context.get(yield* sim.on("n1", Layer.buildWithScope(Things.layer, scope)), Things)
      yield* any.setAll(values.entries())
      for (const key of values.keys()) {
        // The node combines equal warnings for a minute anyway.
        yield* sim.advance(key === 1 ? "61 seconds" : "1 second")
        yield* Effect.ignore(things.update(key, Option.flatMapNullishOr(f)))
      }
      assert.deepStrictEqual((yield* sim.on("n1", LocalNode.use((node) => node.status.get))).problems, [])
    }))
  return lines.map((line) => /^an update of test\/Things has dropped the stored field "(.*?)",/.exec(line)?.[1] ?? line)
}

const Price = Schema.Struct({ cents: Schema.Int })
type Price = typeof Price.Type
const raise = ({ cents }: Price): Price => ({ cents: cents + 1 })
const milk = { cents: 120, currency: "CHF" }

describe("an update that drops a stored field", () => {
  it("logs each field once", () => {
    assert.deepStrictEqual(loggedFields(Price, [milk, milk, { ...milk, constructor: 1 }], raise), [
      "currency",
      "constructor"
    ])
  })

  it("logs at most 16 fields of a map", () => {
    const wide = Object.fromEntries(Array.from({ length: 20 }, (_, index) => [`f${index}`, index]))
    assert.lengthOf(loggedFields(Price, [{ cents: 1, ...wide }, milk], raise), 16)
  })

  it("logs one path for all elements of a list, and for all values of a record", () => {
    class Order extends Schema.Class<Order>("Order")({
      count: Schema.Int,
      items: Schema.Array(Price),
      byName: Schema.Record(Schema.String, Price),
      byId: Schema.ReadonlyMap(Schema.Int, Price),
      gift: Schema.Option(Schema.suspend(() => Price))
    }) {}
    const stored = {
      count: 1,
      items: [milk, milk],
      byName: { a: milk, b: milk },
      byId: [[1, milk]],
      gift: { _tag: "Some", value: milk }
    }
    assert.sameMembers(
      [...loggedFields(Order, [stored], (order) => new Order({ ...order, count: 2, items: order.items.map(raise) }))],
      ["items[].currency", "byName[].currency", "byId[][1].currency", "gift.value.currency"]
    )
  })

  it("logs the fields of a struct that has none in its schema", () => {
    const Shelf = Schema.Struct({ count: Schema.Int, settings: Schema.Struct({}), notes: Schema.Unknown })
    const stored = { count: 1, settings: { color: "red" }, notes: { text: "new" } }
    assert.deepStrictEqual(loggedFields(Shelf, [stored], (shelf) => ({ ...shelf, count: 2, notes: {} })), [
      "settings.color"
    ])
  })

  it("logs the field of an element that has only moved", () => {
    const fields = loggedFields(Schema.Array(Price), [[{ cents: 1 }, milk]], (prices) => prices.slice(1))
    assert.deepStrictEqual(fields, ["[].currency"])
  })
})

describe("an update logs no field", () => {
  it("if it changes nothing, deletes the key, or fails", () => {
    assert.isEmpty(loggedFields(Price, [milk], (price) => price))
    assert.isEmpty(loggedFields(Price, [milk], () => undefined))
    const Noted = Schema.Struct({ note: Schema.optionalKey(Schema.String) })
    assert.isEmpty(loggedFields(Noted, [milk], () => ({ note: "x".repeat(2_000_000) })))
  })

  it("that the schema converts or omits", () => {
    const Converted = Schema.Struct({ euros: Schema.optionalKey(Schema.Int), cents: Schema.optionalKey(Schema.Int) })
      .pipe(
        Schema.decodeTo(Price, {
          decode: SchemaGetter.transform(({ cents, euros = 0 }) => ({ cents: cents ?? euros * 100 })),
          encode: SchemaGetter.transform(({ cents }) => ({ cents }))
        })
      )
    assert.isEmpty(loggedFields(Converted, [{ euros: 2 }], raise))
    const Tagged = Schema.Struct({ _tag: Schema.tagDefaultOmit("Price"), cents: Schema.Int })
    assert.isEmpty(loggedFields(Tagged, [{ _tag: "Price", cents: 1 }], (price) => ({ ...price, cents: 2 })))
  })

  it("that the function removes, alone or with its parent", () => {
    const Cart = Schema.Struct({
      note: Schema.optionalKey(Schema.String),
      gift: Schema.optionalKey(Price),
      items: Schema.Array(Price),
      byName: Schema.Record(Schema.String, Price)
    })
    const stored = { note: "n", gift: milk, items: [milk, { cents: 5 }], byName: { milk } }
    assert.isEmpty(loggedFields(Cart, [stored], ({ items }) => ({ items: items.slice(1), byName: {} })))
  })

  it("of an element that the function removes, while it adds or changes another", () => {
    const Prices = Schema.Array(Price)
    const tea = { cents: 5 }
    assert.isEmpty(loggedFields(Prices, [[milk, tea]], (prices) => [...prices.slice(1), { cents: 9 }]))
    assert.isEmpty(loggedFields(Prices, [[tea, milk]], (prices) => [{ cents: 9 }, ...prices.slice(0, 1)]))
    assert.isEmpty(loggedFields(Prices, [[tea, milk]], (prices) => prices.slice(0, 1).map(raise)))
  })

  it("of a member of a union that the function replaces by another", () => {
    const Job = Schema.TaggedUnion({ Open: { tries: Schema.Int }, Done: {} })
    const stored = [{ _tag: "Open", tries: 1, owner: "ada" }]
    assert.isEmpty(loggedFields(Job, stored, () => ({ _tag: "Done" as const })))
    assert.deepStrictEqual(loggedFields(Job, stored, () => ({ _tag: "Open" as const, tries: 2 })), ["owner"])
  })
})
