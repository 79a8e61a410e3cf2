import { assert, describe, it } from "@effect/vitest"
import { Equal, Record, Schema } from "effect"
import { statesOf } from "../../src/crdt/states.ts"
import { hashOf, statesOfHistory, subjects } from "./longHistories.ts"
import { ORSet } from "./throwing.ts"

/** From the first release, whose join made a pass over all keys. Other hashes mean that versions would disagree. */
const recorded = { set: 2325753340, counters: 341378255, registers: 990330947, sets: 1430765429, nested: 982581907 }

describe.each(Record.keys(subjects))("a long history of %s", (name) => {
  const subject = subjects[name]

  it("has the recorded encodings and values, which later steps do not change", () => {
    assert.strictEqual(hashOf(subject, statesOfHistory(subject, 1, 400)), recorded[name])
  })

  it("has states that know their size, and equal their decoded copies", () => {
    const { decode, encode, sizeOf } = statesOf(subject.crdt.kind)
    for (const state of statesOfHistory(subject, 1, 400).filter((_, step) => step % 4 === 0)) {
      const bytes = encode(state)!
      assert.strictEqual(sizeOf(state), bytes.length)
      assert.isTrue(Equal.equals(state.store, decode(bytes)!.store))
    }
  })
})

it("a state knows its size if it has so many replicas that their indexes need two bytes", () => {
  const Numbers = ORSet(Schema.Int)
  const { encode, sizeOf } = statesOf(Numbers.kind)
  let state = Numbers.empty
  for (let step = 0; step < 400; step++) {
    const before = state
    state = Numbers.merge(state, Numbers.add(state, { node: "a", incarnation: step >> 1 }, step % 350))
    if (step === 300) state = Numbers.merge(state, Numbers.retire(state, 100))
    assert.strictEqual(sizeOf(state), encode(state)!.length)
    if (step > 390) assert.isFalse(Equal.equals(state.store, before.store))
  }
})
