/** These tests count memory reads, because CPU time depends on the load of the computer. */
import { assert, describe, it } from "@effect/vitest"
import { HashTree } from "../../src/reconciliation/internal/hashTree.ts"
import { ItemTable } from "../../src/reconciliation/internal/itemTable.ts"
import { packRanges, unpackRanges } from "../../src/reconciliation/messages.ts"
import { respond } from "../../src/reconciliation/responder.ts"
import { generator } from "../support/generator.ts"
import { reconcile, TestReplica } from "./replicas.ts"

const size = 2000
const random = generator("chosen items")

/** Adds and removes items as a busy topic does. Returns the average number of reads for one item. */
const readsPerItem = (highOf: (slot: number) => number, lowOf: (slot: number) => number): number => {
  let reads = 0
  const counted = <A extends object>(column: A): A =>
    new Proxy(column, {
      get: (target, index) => {
        reads++
        return Reflect.get(target, index)
      },
      set: (target, index, value) => Reflect.set(target, index, value)
    })
  const highs = counted(new Uint32Array(size).map((_, slot) => highOf(slot)))
  const lows = counted(new Uint32Array(size).map((_, slot) => lowOf(slot)))
  const links = () => counted(new Int32Array(size))
  const slots = { highs, lows, positions: lows, nexts: links(), previous: links() }
  for (const index of [new ItemTable(() => slots, 1), new HashTree(() => slots)]) {
    for (let slot = 0; slot < size; slot++) index.add(slot)
    for (let slot = 0; slot < size; slot++) index.remove(slot)
  }
  return reads / size
}

const bits = (count: number) => () => random.int(2 ** count)

const crowded = (instance: number, keys: number) => {
  const replica = new TestReplica(instance, { positionOf: () => 0 })
  for (let key = 0; key < keys; key++) replica.set(`key ${key}`, instance, "")
  return replica
}

describe("items that are not evenly distributed", () => {
  it.each([
    ["the 53-bit ids of a busy topic", bits(21), bits(32)],
    ["consecutive ids", () => 0, (slot: number) => slot],
    ["ids with the same low bits", (slot: number) => slot, () => 0]
  ])("%s cost about as much as random items", (_, highOf, lowOf) => {
    assert.isBelow(readsPerItem(highOf, lowOf), 1.5 * readsPerItem(bits(32), bits(32)))
  })

  it("a node postpones ranges that would visit one crowded leaf again and again", () => {
    const path = { depth: 8, position: 1, high: 0, low: 0 }
    const ranges = packRanges(Array.from({ length: 1000 }, () => ({ _tag: "Items", path, items: new Uint32Array(0) })))
    const response = respond(crowded(1, size), { _tag: "CompareRanges", ranges }, 2 ** 19)
    assert(response?._tag === "RangesCompared" && response.ranges !== undefined)
    assert.isAbove(unpackRanges(response.ranges)!.filter(({ _tag }) => _tag === "Postponed").length, 800)
  })

  it.each([0, size])("a replica with %i entries gets all entries of a crowded leaf", (keys) => {
    const [a, b] = [crowded(1, keys), crowded(2, size)]
    reconcile(a, b, { comparison: "ranges" })
    assert.deepStrictEqual(a.content, b.content)
  })
})
