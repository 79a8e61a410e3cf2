import { assert, it } from "@effect/vitest"
import * as Row from "../../../../src/internal/durable/state/row.ts"
import type { StoredWork } from "../../../../src/internal/durable/state/storedWork.ts"

const work = (id: string, name?: string): StoredWork => ({
  id,
  name,
  at: 0,
  failures: 0,
  payload: { version: 1, data: "é" }
})

it("a row has the text and the size of its JSON, from whichever row it derives", () => {
  const [a, b, c] = [work("a"), work("b", "größe"), work("c")]
  const lists = [[], [a], [a, b, c], [b, c], [a, c], [c, b, a], [a, work("b", "😀"), c], [b, c, work("a", "task")]]
  const history = { epoch: "e", last: 1, trimmed: 0, deleted: 0 }
  for (const stored of [null, { version: 1, data: "ü" }]) {
    const parts = { state: { value: null, stored }, history, unknownFields: { later: "ß" } }
    for (const former of lists) {
      for (const timers of lists) {
        const row = Row.make({ ...parts, timers }, Row.make({ ...parts, timers: former }))
        assert.strictEqual(row.text, JSON.stringify({ state: stored, timers, history, later: "ß" }))
        assert.strictEqual(Row.sizeOf(row), Buffer.byteLength(row.text))
      }
    }
  }
})
