import { assert, it } from "@effect/vitest"
import { Schema } from "effect"
import { Rpc } from "effect/rpc"
import * as Requests from "../../../src/internal/messages/requests.ts"

const requestOf = (Item: Schema.Top, item: object, name = "a") => {
  const lines = Schema.Record(Schema.String, Schema.Array(Schema.NullOr(Schema.suspend(() => Item))))
  return Requests.make(Rpc.make("Order", { payload: { lines } }))({ lines: { [name]: [null, item] } })
}

const first = requestOf(Schema.Struct({ count: Schema.Int }), { count: 1 })
const Next = Schema.Struct({ count: Schema.Int, note: Schema.optional(Schema.String) })

it("a new optional field counts at no depth, also after a rollback", () => {
  const second = requestOf(Next, { count: 1, note: "gift" })
  assert.isTrue(Requests.isSame(first, second))
  assert.isTrue(Requests.isSame(second, first))
})

it("required fields and the keys of a record count after a change of the schema", () => {
  assert.isFalse(Requests.isSame(first, requestOf(Next, { count: 2 })))
  assert.isFalse(Requests.isSame(first, requestOf(Next, { count: 1 }, "b")))
})
