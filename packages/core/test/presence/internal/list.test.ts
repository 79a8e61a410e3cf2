import { assert, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Schema from "effect/Schema"
import { List, OwnList } from "../../../src/presence/internal/list.ts"

const upTo = (maximum: number) => Schema.Int.check(Schema.isBetween({ minimum: 0, maximum }))

/** The value 0 deletes the key. Rumors arrive in the order of `arrival`, and those with 0 are lost. */
const Change = Schema.Struct({ key: upTo(4), value: upTo(2), arrival: upTo(4) })

it.prop(
  "a copy knows its holes, and one pull repairs any loss and reordering",
  { changes: Arbitrary.array(Arbitrary.schema(Change), { minLength: 10, maxLength: 40 }) },
  ({ changes }) => {
    const [own, copy] = [new OwnList("a", 1, () => {}), new List("a", 1, () => {})]
    const rumors = changes.flatMap(({ arrival, key, value }) => {
      const { count } = own
      if (value === 0) own.delete("s", `${key}`)
      else own.set({ service: "s", key: `${key}`, value: `${value}` })
      return arrival === 0 ? [] : own.after(count).map((slot) => ({ arrival, slot }))
    })
    for (const { slot } of rumors.toSorted((a, b) => a.arrival - b.arrival)) copy.merge(slot, Infinity)
    for (const slot of own.after(copy.completeUpTo)) copy.merge(slot, Infinity)
    assert.sameMembers(copy.entries("s"), own.entries("s"))
    assert.strictEqual(copy.completeUpTo, own.count)
  }
)

it("a list does not grow with ever new keys", () => {
  const own = new OwnList("a", 1, () => {})
  for (let key = 0; key < 1000; key++) {
    own.set({ service: "s", key: `${key}`, value: "" })
    own.delete("s", `${key - 1}`)
  }
  assert.lengthOf(own.after(0), 2)
})

it("a full copy refuses a new entry, but accepts a delete", () => {
  const [own, copy] = [new OwnList("a", 1, () => {}), new List("a", 1, () => {})]
  for (const key of ["a", "b"]) own.set({ service: "s", key, value: "" })
  copy.merge(own.find("s", "a")!, Infinity)
  own.delete("s", "a")
  assert.deepStrictEqual(own.after(0).map((slot) => copy.merge(slot, 0)), [false, true])
  assert.isEmpty(copy.entries("s"))
})
