import { assert, describe, it } from "@effect/vitest"
import { PauseDetector } from "../../../src/internal/time/pauseDetector.ts"

describe("PauseDetector", () => {
  it("reports the delay of a late timer only once", () => {
    const detector = new PauseDetector(100)
    assert.strictEqual(detector.step(1000), 0)
    detector.expect(2000)
    assert.strictEqual(detector.step(2100), 0)
    detector.expect(3000)
    assert.strictEqual(detector.step(3101), 101)
    assert.strictEqual(detector.step(3101), 0)
    detector.expect(4000)
    assert.strictEqual(detector.step(34_000), 30_000)
  })

  it("reports no pause if a timer is late because the node is busy with messages", () => {
    const detector = new PauseDetector(100)
    detector.expect(1000)
    for (let now = 1000; now < 5000; now += 90) assert.strictEqual(detector.step(now), 0)
  })

  it("reports no pause if no timer was expected", () => {
    const detector = new PauseDetector(100)
    detector.step(0)
    detector.expect(Infinity)
    assert.strictEqual(detector.step(1e9), 0)
  })
})
