import { assert, describe, it } from "@effect/vitest"
import { Cluster } from "../cluster.ts"

describe("the index of a map", () => {
  it("finds the entry of a recently replaced item, and counts a miss for an old one", () => {
    const node = new Cluster(1).open().nodes[0]!
    const { entries } = node.collection
    const write = (value: string) => {
      node.write("key", value)
      const [entry] = entries.all()
      return entries.index.itemAt(entry!.slot)
    }
    const items = Array.from({ length: 10_000 }, (_, index) => write(`${index}`))
    const request = (at: number) => entries.index.request(items.at(at)!.high, items.at(at)!.low)
    const [entry] = entries.all()
    assert.strictEqual(request(-8000), entry)
    items.push(write("last"))
    for (const at of [-8000, -2, -1]) assert.strictEqual(request(at), entry)
    assert.strictEqual(entries.index.missed, 0)
    assert.isUndefined(request(0))
    assert.strictEqual(entries.index.missed, 1)
  })
})
