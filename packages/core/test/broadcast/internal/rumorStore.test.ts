import { assert, describe, it } from "@effect/vitest"
import { defaults, type Settings } from "../../../src/broadcast/Broadcast.ts"
import { RumorStore } from "../../../src/broadcast/internal/rumorStore.ts"

const make = (settings: Partial<Settings> = {}) => new RumorStore({ ...defaults, ...settings }, 0, 1)

const held = (id: number, { localPublishTime = 0, size = 10 } = {}) => ({
  rumor: {
    id,
    topic: "t",
    origin: "n1",
    publishedAt: 0,
    localPublishTime,
    hops: 0,
    strategy: 3,
    payload: new Uint8Array(size),
    isLarge: false
  },
  strategy: undefined
})

const idsOf = (all: Iterable<{ readonly rumor: { readonly id: number } }>) => [...all].map(({ rumor }) => rumor.id)

const recentIds = (store: RumorStore) =>
  Array.from({ length: 20 }, (_, id) => id).filter((id) => store.recent(id) !== undefined)

describe("RumorStore", () => {
  it("drops the oldest rumor when the store contains too many", () => {
    const store = make({ maxRumors: 3 })
    for (const id of [1, 2, 3]) assert.deepStrictEqual(store.add(held(id), 0), [])
    assert.deepStrictEqual(idsOf(store.add(held(4), 0)), [1])
    assert.deepStrictEqual(idsOf(store.held()), [2, 3, 4])
    assert.strictEqual(store.size, 3)
  })

  it("drops the oldest rumors when all payloads together are too large", () => {
    const store = make({ maxBytes: 100 })
    for (const id of [1, 2, 3]) store.add(held(id, { size: 30 }), 0)
    assert.deepStrictEqual(idsOf(store.add(held(4, { size: 50 }), 0)), [1, 2])
    assert.strictEqual(store.bytes, 80)
    // a rumor above the limit is kept if it is the only one
    assert.deepStrictEqual(idsOf(store.add(held(5, { size: 200 }), 0)), [3, 4])
    assert.deepStrictEqual(idsOf(store.held()), [5])
  })

  it("still knows the id of a rumor that it has dropped", () => {
    const store = make({ maxRumors: 1 })
    store.add(held(1), 0)
    store.add(held(2), 0)
    assert.isUndefined(store.get(1))
    assert.isTrue(store.has(1))
    assert.deepStrictEqual(recentIds(store), [1, 2])
  })

  it("remembers the ids of recent rumors, up to twice the number of rumors that it can store", () => {
    const store = make({ maxRumors: 2 })
    for (let id = 0; id < 20; id++) store.add(held(id), 0)
    assert.deepStrictEqual(recentIds(store), [16, 17, 18, 19])
    assert.isTrue(store.has(0))
  })

  it("forgets a rumor when the retention time has passed", () => {
    const store = make({ retention: 1000 })
    store.add(held(1, { localPublishTime: 500 }), 500)
    store.add(held(2, { localPublishTime: 100 }), 500)
    // the store waits two more seconds, because the clocks of nodes differ
    assert.deepStrictEqual(idsOf(store.sweep(3099)), [])
    assert.deepStrictEqual(idsOf(store.sweep(3100)), [2])
    assert.deepStrictEqual(recentIds(store), [1])
    assert.deepStrictEqual(idsOf(store.sweep(3500)), [1])
    assert.isTrue(store.isEmpty)
    assert.strictEqual(store.bytes, 0)
    assert.isTrue(store.has(1))
  })

  it("can take over ids and rumors from the previous store", () => {
    const store = make()
    store.add(held(1), 0)
    store.add(held(2), 0)
    const heir = make()
    heir.inherit(store)
    assert.isTrue(heir.has(1))
    assert.strictEqual(heir.size, 0)
    heir.restore(held(1))
    heir.restore(held(1))
    assert.strictEqual(heir.bytes, 10)
    assert.deepStrictEqual(recentIds(heir), [1, 2])
  })
})
