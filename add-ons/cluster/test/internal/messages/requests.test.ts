import { assert, it } from "@effect/vitest"
import { Schema } from "effect"
import { Rpc } from "effect/rpc"
import * as Requests from "../../../src/internal/messages/requestSignature.ts"

const requestOf = (Item: Schema.Top, item: object, name = "a") => {
  const lines = Schema.Record(Schema.String, Schema.Array(Schema.NullOr(Schema.suspend(() => Item))))
  return Requests.make(Rpc.make("Order", { payload: { lines } }))({ lines: { [name]: [null, item] } })
}

const first = requestOf(Schema.Struct({ count: Schema.Int }), { count: 1 })
const Next = Schema.Struct({ count: Schema.Int, note: Schema.optional(Schema.String) })

it("a new optional field counts at no depth, also after a rollback", () => {
  const second = requestOf(Next, { count: 1, note: "gift" })
  assert.isTrue(Requests.isSame(first, second, "Order"))
  assert.isTrue(Requests.isSame(second, first, "Order"))
})

it("required fields and the keys of a record count after a change of the schema", () => {
  assert.isFalse(Requests.isSame(first, requestOf(Next, { count: 2 }), "Order"))
  assert.isFalse(Requests.isSame(first, requestOf(Next, { count: 1 }, "b"), "Order"))
})

const note = Schema.optionalKey(Schema.String)
const withoutPayload = Requests.make(Rpc.make("Charge"))(null)
const withNote = Requests.make(Rpc.make("Charge", { payload: { note } }))

it("the first optional field of a call does not count, also after a rollback", () => {
  assert.isTrue(Requests.isSame(withoutPayload, withNote({ note: "rent" }), "Charge"))
  assert.isTrue(Requests.isSame(withNote({ note: "rent" }), withoutPayload, "Charge"))
})

it("a field that an empty struct has kept does not count after a change of the schema", () => {
  const kept = Requests.make(Rpc.make("Charge", { payload: {} }))({ note: "rent" })
  assert.isTrue(Requests.isSame(kept, withNote({}), "Charge"))
})

it("a call without a payload differs from another RPC, and from a call with a required field", () => {
  const refund = Requests.make(Rpc.make("Refund", { payload: { note } }))({})
  const required = Requests.make(Rpc.make("Charge", { payload: { note: Schema.String } }))({ note: "rent" })
  assert.isFalse(Requests.isSame(withoutPayload, refund, "Refund"))
  assert.isFalse(Requests.isSame(withoutPayload, required, "Charge"))
})

it("the signatures of calls without required fields equal those in stored receipts", () => {
  assert.deepStrictEqual(
    [withoutPayload, withNote({ note: "rent" })],
    ["1ap2u9u.1n2g452 1ap2u9u.1n2g452 1g0dfj5.1n6ulkj", "1otdto.13orkws 1yh7x6d.1roklfj 1b9zsjh.co3kwb"]
  )
})
