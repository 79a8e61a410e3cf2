import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import { keep } from "../../../../src/internal/durable/state/unknownFields.ts"
import { makeStore, start } from "../alone.ts"

const known = { id: Schema.optionalKey(Schema.Int), name: Schema.String }
const Old = Schema.Array(Schema.Struct(known))
const New = Schema.Array(Schema.Struct({ ...known, phone: Schema.optionalKey(Schema.String) }))

const Book = Entity.make("Book", [Rpc.make("Set", { payload: { list: New } }), Rpc.make("Get", { success: New })])

/** Lets a newer release store `before`, and an older one `after`. Returns what the newer release then reads. */
const rollBack = Effect.fnUntraced(function*(before: typeof New.Type, after: typeof Old.Type) {
  const store = yield* makeStore
  const log: Array<string> = []
  const logger = Logger.layer([Logger.make(({ message }) => log.push(String(message)))])
  const open = (schema: Schema.Codec<typeof New.Type, unknown>) => {
    const books = DurableEntity.make(Book, { state: schema, initial: [] }).toLayer((state) => ({
      Set: ({ payload }) => Effect.asVoid(state.update(() => payload.list)),
      Get: () => state.get
    }))
    return Effect.flatMap(start(Book, Layer.provide(books, logger), store), (clientOf) => clientOf("a"))
  }
  yield* (yield* open(New)).Set({ list: before })
  yield* (yield* open(Old)).Set({ list: after })
  const phones = (yield* (yield* open(New)).Get()).map(({ phone }) => phone ?? "none")
  return { phones: phones.join(), warnings: log.filter((line) => line.includes("has dropped stored fields")).length }
})

const people = (...names: ReadonlyArray<string>) => names.map((name) => ({ name }))
const withPhones = (list: typeof Old.Type) => list.map((person, index) => ({ ...person, phone: String(index) }))

describe("an old release that changes a list", () => {
  it.effect.each([
    {
      does: "drops the first element, and changes the others",
      after: people("B", "C"),
      phones: "none,none",
      warnings: 1
    },
    { does: "shifts and changes all elements", after: people("B", "C", "D"), phones: "none,none,none", warnings: 1 },
    { does: "replaces one element", after: people("ann", "dee", "cy"), phones: "0,none,2", warnings: 1 },
    { does: "drops the first element", after: people("bob", "cy"), phones: "1,2", warnings: 0 },
    { does: "adds and moves elements", after: people("dee", "cy", "bob", "ann"), phones: "none,2,1,0", warnings: 0 }
  ])("gives no field to another element if it $does", ({ after, phones, warnings }) =>
    Effect.gen(function*() {
      assert.deepStrictEqual(yield* rollBack(withPhones(people("ann", "bob", "cy")), after), { phones, warnings })
    }))

  it.effect("keeps the fields of changed elements that have an id", () =>
    Effect.gen(function*() {
      const before = withPhones([{ id: 1, name: "ann" }, { id: 2, name: "bob" }])
      const after = [{ id: 2, name: "Bob" }, { id: 3, name: "cy" }]
      assert.deepStrictEqual(yield* rollBack(before, after), { phones: "1,none", warnings: 0 })
    }))

  it.effect("keeps the fields of equal elements, unless it cannot tell which of them remain", () =>
    Effect.gen(function*() {
      const twins = withPhones(people("ann", "ann"))
      assert.deepStrictEqual(yield* rollBack(twins, people("ann", "ann", "bob")), { phones: "0,1,none", warnings: 0 })
      assert.deepStrictEqual(yield* rollBack(twins, people("ann")), { phones: "none", warnings: 1 })
    }))
})

describe("an old release that changes a list of lists", () => {
  const [ann, bob, cy] = [{ name: "ann" }, { name: "bob" }, { name: "cy" }]
  const [storedAnn, storedBob] = withPhones([ann, bob])

  it("keeps the fields in an inner list that grows", () => {
    assert.deepStrictEqual(keep([[storedAnn, storedBob]], [[ann, bob]], [[ann, bob, cy]]), {
      json: [[storedAnn, storedBob, cy]],
      hasDroppedFields: false
    })
  })

  it("gives no field to a new element of a pair", () => {
    assert.deepStrictEqual(keep([[storedAnn, storedBob]], [[ann, bob]], [[ann, cy]]), {
      json: [[storedAnn, cy]],
      hasDroppedFields: true
    })
  })

  it("keeps the fields of a changed value of a map", () => {
    assert.deepStrictEqual(keep([["key", storedAnn]], [["key", ann]], [["key", { name: "Ann" }]]), {
      json: [["key", { name: "Ann", phone: "0" }]],
      hasDroppedFields: false
    })
  })
})
