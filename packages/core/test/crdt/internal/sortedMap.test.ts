import { assert, it } from "@effect/vitest"
import * as SortedMap from "../../../src/crdt/internal/sortedMap.ts"

type Numbers = SortedMap.SortedMap<number, number>

/** Returns the most nodes that a change copies. */
const costOf = (map: Numbers): number =>
  map?.nodes === undefined ? 0 : map.nodes.length + Math.max(...map.nodes.map(costOf))

const add = (map: Numbers, key: number): Numbers => SortedMap.update(map, key, () => key)

const remove = (map: Numbers, key: number): Numbers => SortedMap.update(map, key, () => undefined)

it.each([1, 1999, 387])("stays sorted and balanced if the keys come and go in steps of %i", (stride) => {
  const keys = Array.from({ length: 2000 }, (_, index) => index * stride % 2000)
  const full = keys.reduce(add, undefined)
  const built = SortedMap.fromSorted(SortedMap.toArray(full, (value, key) => [key, value] as const))
  const rest = keys.slice(0, 1970).reduce(remove, built)
  for (const [map, expected] of [[full, keys], [built, keys], [rest, keys.slice(1970)]] as const) {
    assert.deepStrictEqual(SortedMap.toArray(map, (value) => value), expected.toSorted((a, b) => a - b))
    assert.deepStrictEqual(keys.filter((key) => SortedMap.get(map, key) === key), expected)
    assert.isBelow(costOf(map), 100)
  }
  assert.isUndefined(keys.reduce(remove, full))
})

const multiplesOf = (factor: number, count: number): Numbers =>
  Array.from({ length: count }, (_, index) => index * factor).reduce(add, undefined)

it.each([0, 1, 2, 500])("returns the same map of %i keys if no value changes", (count) => {
  const map = multiplesOf(2, count)
  assert.strictEqual(SortedMap.update(map, 0, (value) => value), map)
  assert.strictEqual(remove(map, 1), map)
  assert.strictEqual(SortedMap.merge(map, multiplesOf(3, 50), (_, value) => value), map)
})

it.each([[0, 40], [40, 0], [1, 1], [500, 100], [100, 500]])("merges %i keys with %i others", (inA, inB) => {
  const a = multiplesOf(2, inA)
  const b = multiplesOf(3, inB)
  const change = (key: number, x = 1, y = 7) => key % 5 === 4 ? undefined : x + y
  const expected = Array.from(
    { length: 1500 },
    (_, key) => [key, SortedMap.get(a, key), SortedMap.get(b, key)] as const
  )
    .filter(([key, x, y]) => (x ?? y) !== undefined && change(key) !== undefined)
    .map(([key, x, y]) => [key, change(key, x, y)])
  assert.deepStrictEqual(SortedMap.toArray(SortedMap.merge(a, b, change), (value, key) => [key, value]), expected)
})

it("a merge shares the unchanged entries with its first map", () => {
  const leavesOf = (map: Numbers): ReadonlyArray<Numbers> => map?.nodes?.flatMap(leavesOf) ?? [map]
  const a = multiplesOf(2, 100)
  const merged = SortedMap.merge(a, add(undefined, 1), (_, inA, inB) => inA ?? inB)
  assert.strictEqual(new Set([...leavesOf(a), ...leavesOf(merged)]).size, 101)
})
