import { assert, it } from "@effect/vitest"
import * as SortedMap from "../../../src/crdt/internal/sortedMap.ts"

type Numbers = SortedMap.SortedMap<number, number>

/** Returns the most nodes that a change copies. */
const costOf = (map: Numbers): number =>
  map !== undefined && "nodes" in map ? map.nodes.length + Math.max(...map.nodes.map(costOf)) : 0

it.each([1, 1999, 387])("stays sorted and balanced if the keys come and go in steps of %i", (stride) => {
  const keys = Array.from({ length: 2000 }, (_, index) => index * stride % 2000)
  const full = keys.reduce<Numbers>((map, key) => SortedMap.set(map, key, key), undefined)
  const built = SortedMap.fromSorted(SortedMap.toArray(full, (value, key) => [key, value] as const))
  const rest = keys.slice(0, 1970).reduce(SortedMap.remove<number, number>, built)
  for (const [map, expected] of [[full, keys], [built, keys], [rest, keys.slice(1970)]] as const) {
    assert.deepStrictEqual(SortedMap.toArray(map, (value) => value), expected.toSorted((a, b) => a - b))
    assert.deepStrictEqual(keys.filter((key) => SortedMap.get(map, key) === key), expected)
    assert.strictEqual(SortedMap.size(map), expected.length)
    assert.isBelow(costOf(map), 100)
  }
  assert.isUndefined(keys.reduce(SortedMap.remove<number, number>, full))
})
