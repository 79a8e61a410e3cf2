import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import { KeyValueState, OwnKeyValues } from "../../../../src/internal/membership/phi/keyValueState.ts"
import { type KeyValueDelta, maxKeyValues } from "../../../../src/internal/membership/phi/messages.ts"
import { between } from "../../../support/arbitraries.ts"

/** Returns a delta with the changes after the version `since`: at most `count` key-values. */
const deltaOf = (state: KeyValueState, since: number, count = Infinity): KeyValueDelta => {
  const all = state.after(since)
  const keyValues = all.slice(0, count)
  const version = keyValues.length === all.length ? state.version : keyValues.at(-1)!.version
  return { fingerprint: 1, generation: state.generation, since, version, keyValues }
}

const valuesOf = (state: KeyValueState) => Object.fromEntries(state.values)

const makeOwn = () => {
  const own = new OwnKeyValues(() => {})
  own.begin(1)
  return own
}

/** Returns all deltas that a node could have sent during these writes. */
const history = (writes: ReadonlyArray<number>) => {
  const own = makeOwn()
  const deltas: Array<KeyValueDelta> = []
  writes.forEach((write, index) => {
    if (write === 9) own.begin(own.state.generation + 1)
    else if (write === 8) own.remove("k0")
    else own.set(`k${write % 3}`, `v${index}`)
    for (let since = 0; since <= own.state.version; since++) {
      deltas.push(deltaOf(own.state, since), deltaOf(own.state, since, 1))
    }
  })
  return { own: own.state, deltas }
}

const writes = Arbitrary.array(Arbitrary.schema(between(0, 9)), { minLength: 1, maxLength: 8 })
const order = Arbitrary.array(Arbitrary.schema(between(0, 1000)), { maxLength: 60 })

describe("KeyValueState", () => {
  it.prop(
    "reaches the same values whatever the order of the deltas, even if some are repeated or split",
    { writes, order },
    ({ order, writes }) => {
      const { deltas, own } = history(writes)
      const state = new KeyValueState()
      for (const index of order) state.merge(deltas[index % deltas.length]!)
      while (state.generation < own.generation || state.version < own.version) {
        state.merge(deltaOf(own, state.generation === own.generation ? state.version : 0, 1))
      }
      assert.deepStrictEqual(valuesOf(state), valuesOf(own))
    }
  )

  it.prop("ignores a repeated delta", { writes, order }, ({ order, writes }) => {
    const { deltas } = history(writes)
    const state = new KeyValueState()
    for (const index of order) {
      const delta = deltas[index % deltas.length]!
      state.merge(delta)
      const before = valuesOf(state)
      assert.deepStrictEqual(state.merge(delta), [])
      assert.deepStrictEqual(valuesOf(state), before)
    }
  })

  it.prop("never returns to an older version or generation", { writes, order }, ({ order, writes }) => {
    const { deltas } = history(writes)
    const state = new KeyValueState()
    for (const index of order) {
      const { generation, version } = state
      state.merge(deltas[index % deltas.length]!)
      assert.isTrue(state.generation > generation || state.generation === generation && state.version >= version)
      for (const entry of state.entries.values()) assert.isAtMost(entry.version, state.version)
    }
  })

  it("ignores a delta that leaves a gap", () => {
    const { own } = history([0, 1, 2])
    const state = new KeyValueState()
    assert.deepStrictEqual(state.merge(deltaOf(own, 2)), [])
    assert.strictEqual(state.version, 0)
  })

  it("ignores malformed deltas", () => {
    const { own } = history([0, 1, 2])
    const good = deltaOf(own, 0)
    const [first, second] = good.keyValues
    const wrong: ReadonlyArray<Partial<KeyValueDelta>> = [
      { keyValues: [second!, first!] },
      { keyValues: [first!, first!] },
      { keyValues: [{ ...first!, version: 0 }] },
      { version: 1 }
    ]
    for (const fields of wrong) {
      const state = new KeyValueState()
      assert.deepStrictEqual(state.merge({ ...good, ...fields }), [])
      assert.strictEqual(state.entries.size, 0)
    }
  })

  it("stores a limited number of keys, even if a member sends more", () => {
    const state = new KeyValueState()
    for (let i = 0; i < 10; i++) {
      const since = i * maxKeyValues
      const keyValues = Array.from({ length: maxKeyValues }, (_, j) => ({
        key: `${i}-${j}`,
        value: "",
        version: since + j + 1
      }))
      state.merge({ fingerprint: 1, generation: 1, since, version: since + maxKeyValues, keyValues })
      assert.isAtMost(state.entries.size, maxKeyValues)
    }
  })

  it("when a member restarts, reports that the values of its previous process were removed", () => {
    const { own } = history([0, 1])
    const state = new KeyValueState()
    state.merge(deltaOf(own, 0))
    const next = makeOwn()
    next.begin(2)
    next.set("k0", "v0")
    assert.deepStrictEqual(state.merge(deltaOf(next.state, 0)), [{ key: "k1", value: undefined }])
    assert.deepStrictEqual(valuesOf(state), { k0: "v0" })
  })
})

describe("OwnKeyValues", () => {
  it("reports removed keys, and forgets a removed key when a new key needs its place", () => {
    const changes: Array<string> = []
    const own = new OwnKeyValues(({ key, value }) => changes.push(`${key} ${value}`))
    own.begin(1)
    for (let i = 0; i < maxKeyValues; i++) own.set(`k${i}`, "v")
    assert.isFalse(own.set("more", "v"))
    changes.length = 0
    for (const key of ["k3", "k5", "k5", "nothing"]) own.remove(key)
    assert.deepStrictEqual(changes, ["k3 undefined", "k5 undefined"])
    assert.deepStrictEqual(own.state.after(maxKeyValues), [
      { key: "k3", value: "", version: maxKeyValues + 1, removed: true },
      { key: "k5", value: "", version: maxKeyValues + 2, removed: true }
    ])
    assert.isTrue(own.set("k5", ""))
    assert.isFalse(own.needsGeneration)
    assert.isTrue(own.set("more", "v"))
    assert.isTrue(own.needsGeneration)
    assert.isFalse(own.set("yet another", "v"))
    own.begin(2)
    assert.isFalse(own.needsGeneration)
    assert.strictEqual(own.state.entries.size, maxKeyValues)
  })

  it("in a new generation, keeps its values and gives them new versions", () => {
    const own = makeOwn()
    for (let i = 0; i < 5; i++) own.set("k", `${i}`)
    own.set("other", "x")
    assert.strictEqual(own.state.version, 6)
    own.begin(7)
    assert.deepStrictEqual(valuesOf(own.state), { k: "4", other: "x" })
    assert.strictEqual(own.state.version, 2)
    own.set("k", "4")
    assert.strictEqual(own.state.version, 2)
  })
})
