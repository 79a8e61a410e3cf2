import { assert, describe, it } from "@effect/vitest"
import * as Schema from "effect/Schema"
import { TransmitQueue } from "../../../../src/membership/internal/dissemination/transmitQueue.ts"
import { between } from "../../../support/arbitraries.ts"
import { scaled } from "../../../support/scale.ts"

const Operation = Schema.Union([
  Schema.TaggedStruct("Add", { subject: between(0, 30), size: between(1, 60) }),
  Schema.TaggedStruct("Remove", { subject: between(0, 30) }),
  Schema.TaggedStruct("Take", { budget: between(0, 200), limit: between(0, 6) })
])

describe("TransmitQueue", () => {
  it.prop(
    "orders updates by transmit count and then by age, exactly as a sorted list would",
    { operations: Schema.Array(Operation) },
    ({ operations }) => {
      const queue = new TransmitQueue()
      let model: Array<{ readonly subject: string; readonly bytes: Uint8Array; readonly transmits: number }> = []
      let serial = 0
      for (const operation of operations) {
        switch (operation._tag) {
          case "Add": {
            const subject = String(operation.subject)
            const bytes = new Uint8Array(operation.size).fill(serial++)
            model = [...model.filter((other) => other.subject !== subject), { subject, bytes, transmits: 0 }]
            queue.add(subject, bytes)
            break
          }
          case "Remove":
            model = model.filter((other) => other.subject !== String(operation.subject))
            queue.remove(String(operation.subject))
            break
          case "Take": {
            const { budget, limit } = operation
            let room = budget
            let misfits = 0
            const expected: Array<typeof model[number]> = []
            for (const each of [...model].sort((a, b) => a.transmits - b.transmits)) {
              if (each.bytes.length <= room) {
                room -= each.bytes.length
                expected.push(each)
              } else if (++misfits > 8) break
            }
            const sent = expected
              .map((each) => ({ ...each, transmits: each.transmits + 1 }))
              .filter((each) => each.transmits < limit)
            model = [...model.filter((each) => !expected.includes(each)), ...sent]
            const taken = queue.take(budget, limit)
            assert.deepStrictEqual(taken, expected.map((each) => each.bytes))
            assert.isAtMost(taken.reduce((sum, bytes) => sum + bytes.length, 0), budget)
          }
        }
        assert.strictEqual(queue.size, model.length)
        for (let subject = 0; subject <= 30; subject++) {
          assert.strictEqual(queue.has(String(subject)), model.some((each) => each.subject === String(subject)))
        }
      }
    },
    { arbitrary: { runs: scaled(100, 300), size: 80 } }
  )

  it("returns each update until the transmit limit is reached", () => {
    const queue = new TransmitQueue()
    for (let i = 0; i < 10; i++) queue.add(String(i), new Uint8Array(10).fill(i))
    const counts = new Map<number, number>()
    for (let round = 0; round < 100; round++) {
      for (const bytes of queue.take(35, 4)) counts.set(bytes[0]!, (counts.get(bytes[0]!) ?? 0) + 1)
    }
    assert.deepStrictEqual([...counts.values()], Array.from({ length: 10 }, () => 4))
    assert.strictEqual(queue.size, 0)
  })

  it("a new update about the same member resets the transmit count", () => {
    const queue = new TransmitQueue()
    queue.add("a", Uint8Array.of(1))
    queue.take(10, 4)
    queue.add("a", Uint8Array.of(2))
    let times = 0
    while (queue.has("a")) {
      assert.deepStrictEqual(queue.take(10, 4), [Uint8Array.of(2)])
      times++
    }
    assert.strictEqual(times, 4)
  })
})
