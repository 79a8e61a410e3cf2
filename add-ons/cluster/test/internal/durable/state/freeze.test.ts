import { assert, describe, it } from "@effect/vitest"
import { Chunk, Effect, HashMap, Layer, Logger, Option, Result, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import * as EntityTest from "../../../../src/EntityTest.ts"
import { frozenCopy } from "../../../../src/internal/durable/state/freeze.ts"

const Tags = Schema.mutable(Schema.Array(Schema.String))
const Item = Schema.Struct({ tags: Tags })

class Order extends Schema.Class<Order>("Order")({ count: Schema.Int, tags: Tags }) {
  #label: string | undefined
  get label(): string {
    this.#label ??= `${this.count} ${this.tags.join()}`
    return this.#label
  }
}

const Data = Schema.Struct({
  item: Item,
  order: Order,
  prices: Schema.ReadonlyMap(Schema.String, Tags),
  seen: Schema.ReadonlySet(Schema.String),
  gift: Schema.Option(Item),
  stock: Schema.HashMap(Schema.String, Tags),
  queue: Schema.Chunk(Tags),
  check: Schema.Result(Tags, Tags)
})
type Data = typeof Data.Type

const makeData = (tag: string): Data => ({
  item: { tags: [tag] },
  order: new Order({ count: 1, tags: [tag] }),
  prices: new Map([["lamp", [tag]]]),
  seen: new Set([tag]),
  gift: Option.some({ tags: [tag] }),
  stock: HashMap.make(["lamp", [tag]]),
  queue: Chunk.of([tag]),
  check: Result.succeed([tag])
})

const changes: Record<string, (data: Data) => unknown> = {
  "an array": ({ item }) => item.tags.push("x"),
  "an object": ({ item }) => Object.assign(item, { tags: [] }),
  "a field of a class": ({ order }) => Object.assign(order, { count: 2 }),
  "an array in a class": ({ order }) => order.tags.push("x"),
  "a map": ({ prices }) => (prices as Map<string, Array<string>>).set("desk", []),
  "an array in a map": ({ prices }) => prices.get("lamp")!.push("x"),
  "a set": ({ seen }) => (seen as Set<string>).clear(),
  "an array in an option": ({ gift }) => Option.getOrThrow(gift).tags.push("x"),
  "an array in a HashMap": ({ stock }) => HashMap.getUnsafe(stock, "lamp").push("x"),
  "an array in a Chunk": ({ queue }) => Chunk.getUnsafe(queue, 0).push("x"),
  "an array in a Result": ({ check }) => Result.getOrThrow(check).push("x")
}

const Cart = Entity.make("Cart", [
  Rpc.make("Set", { payload: { data: Data } }),
  Rpc.make("Change", { payload: { part: Schema.String } }),
  Rpc.make("Get", { success: Data })
])

const withCart = <E>(
  test: (log: ReadonlyArray<string>) => Effect.Effect<void, E, Layer.Success<ReturnType<typeof EntityTest.layer>>>
) => {
  const log: Array<string> = []
  const carts = DurableEntity.make(Cart, { state: Data, initial: makeData("initial") }).toLayer((state) => ({
    Set: ({ payload }) => Effect.asVoid(state.update(() => payload.data)),
    Change: ({ payload }) => Effect.asVoid(Effect.map(state.get, changes[payload.part]!)),
    Get: () => state.get
  }))
  const logger = Logger.layer([Logger.make(({ message }) => log.push(String(message)))])
  return Effect.provide(test(log), Layer.provideMerge(EntityTest.layer(carts), logger))
}

const encode = Schema.encodeSync(Schema.toCodecJson(Data))

describe("the committed state", () => {
  it.effect.each(Object.keys(changes))(
    "refuses a change in place of %s, also after a restart",
    (part) =>
      withCart(Effect.fnUntraced(function*(log) {
        const cart = (yield* Cart.client)("ann")
        yield* cart.Set({ data: makeData("set") })
        for (const before of [Effect.void, EntityTest.restart]) {
          yield* before
          assert.strictEqual((yield* Effect.exit(cart.Change({ part })))._tag, "Failure")
          assert.deepStrictEqual(encode(yield* cart.Get()), encode(makeData("set")))
        }
        assert.lengthOf(log.filter((line) => line.includes("The state is frozen. Change a copy")), 2)
      }))
  )

  it("is frozen in an object without a prototype, such as the result of Object.groupBy", () => {
    const groups: Record<string, Array<string>> = Object.assign(Object.create(null), { lamp: ["ann"] })
    const copy = frozenCopy(groups)
    assert.throws(() => copy["lamp"]!.push("bob"), TypeError)
    assert.isNull(Object.getPrototypeOf(copy))
    assert.isNotFrozen(groups["lamp"])
  })

  it.effect("shares nothing with the payload of a local caller, which stays mutable", () =>
    withCart(Effect.fnUntraced(function*() {
      const cart = (yield* Cart.client)("ann")
      const data = makeData("set")
      yield* cart.Set({ data })
      for (const change of Object.values(changes)) change(data)
      const stored = yield* cart.Get()
      assert.deepStrictEqual(encode(stored), encode(makeData("set")))
      assert.strictEqual(stored.order.label, "1 set")
    })))
})

describe("the copy of an instance", () => {
  it("gets no default for a field that the original lacks", () => {
    const discount = Schema.optionalKey(Schema.Int).pipe(Schema.withConstructorDefault(Effect.succeed(5)))
    class Offer extends Schema.Class<Offer>("Offer")({ discount }) {}
    assert.deepStrictEqual(Schema.encodeSync(Offer)(frozenCopy(Schema.decodeSync(Offer)({}))), {})
  })

  it("keeps its value if the class has a constructor with other parameters", () => {
    class Money extends Schema.Class<Money>("Money")({ cents: Schema.Int }) {}
    class Euros extends Money {
      // @effect-diagnostics-next-line overriddenSchemaConstructor:off
      constructor(euros: number) {
        super({ cents: euros * 100 })
      }
    }
    assert.deepStrictEqual(Schema.encodeSync(Money)(frozenCopy(new Euros(2))), { cents: 200 })
  })
})
