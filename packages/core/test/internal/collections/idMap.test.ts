import { assert, describe, it } from "@effect/vitest"
import { IdMap, IdSet } from "../../../src/internal/collections/idMap.ts"

const ids = [Number.MAX_SAFE_INTEGER, 0, ...Array.from({ length: 53 }, (_, bit) => 2 ** bit)]

describe("IdMap and IdSet", () => {
  it("distinguish all bits of an id, and keep the order of insertion", () => {
    const map = new IdMap<number>()
    for (const id of ids) map.set(id, id)
    assert.deepStrictEqual([...map], ids.map((id) => [id, id]))
    assert.deepStrictEqual([...new IdSet([...ids, ...ids])], ids)
  })
})
