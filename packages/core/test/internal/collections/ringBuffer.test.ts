import { assert, describe, it } from "@effect/vitest"
import { RingBuffer } from "../../../src/internal/collections/ringBuffer.ts"

describe("RingBuffer", () => {
  it("returns items in insertion order while it grows and wraps around", () => {
    const buffer = new RingBuffer<{ readonly n: number }>()
    let pushed = 0
    let shifted = 0
    for (const burst of [3, 40, 1, 100, 0, 7]) {
      for (let i = 0; i < burst; i++) buffer.push({ n: pushed++ })
      // leave some items in the buffer, so that the next ones wrap around the end of the array
      while (buffer.size > burst % 3) assert.strictEqual(buffer.shift()?.n, shifted++)
    }
    while (buffer.size > 0) assert.strictEqual(buffer.shift()?.n, shifted++)
    assert.strictEqual(shifted, pushed)
    assert.isUndefined(buffer.shift())
    assert.isAtLeast(buffer.peak, 100)
  })
})
