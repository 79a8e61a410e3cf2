import { assert, describe, it } from "@effect/vitest"
import { RecentMap } from "../../../src/internal/collections/recentMap.ts"
import { generator } from "../../support/generator.ts"

describe("RecentMap", () => {
  it.each([1, 2, 20])("keeps the %i most recently set keys, and reports the dropped values", (capacity) => {
    const random = generator("recent")
    const dropped: Array<number> = []
    const map = new RecentMap<number, number>(capacity, (value) => dropped.push(value))
    let model: Array<number> = []
    for (let step = 0; step < 2000; step++) {
      const key = random.int(3 * capacity)
      model = model.filter((other) => other !== key)
      if (step % 101 === 0) {
        map.clear()
        model = []
      } else if (random.int(5) === 0) map.delete(key)
      else {
        map.set(key, key)
        model.push(key)
      }
      assert.deepStrictEqual(dropped.splice(0), model.splice(0, model.length - capacity))
      assert.deepStrictEqual([...map.keys()], model)
    }
  })
})

it("keeps its maximum size if keys are inserted only where they are absent", () => {
  const map = new RecentMap<string, number>(2)
  const values = [map.getOrInsert("a", 1), map.getOrInsert("a", 2), map.getOrInsertComputed("b", () => 3)]
  map.getOrInsert("c", 4)
  map.getOrInsertComputed("d", () => 5)
  assert.deepStrictEqual(values, [1, 1, 3])
  assert.deepStrictEqual([...map.keys()], ["c", "d"])
})
