import { assert, describe, it } from "@effect/vitest"
import { Lab, Recorder, rumor, startTime } from "./harness.ts"

const rounds = (strategy: Recorder) => strategy.calls.filter(([what]) => what === "onRound").map(([, round]) => round)

describe("the rounds of a strategy", () => {
  it("rounds start when the strategy requests them, and repeat as long as `onRound` returns true", () => {
    const strategy = new Recorder(3)
    const lab = new Lab({ strategy, pacing: { phase: 0 } })
    lab.advance(1000)
    assert.deepStrictEqual(rounds(strategy), [])
    let left = 3
    strategy.onRound = () => --left > 0
    strategy.onRumor = (_, host) => {
      host.requestRounds()
      host.requestRounds()
    }
    lab.receive(rumor(1))
    lab.advance(2000)
    assert.deepStrictEqual(rounds(strategy), [6, 7, 8])
    lab.receive(rumor(2))
    lab.advance(200)
    assert.deepStrictEqual(rounds(strategy), [6, 7, 8, 16])
  })

  it("rounds start at a random time on each node, or at the given phase", () => {
    const begins = (index: number, phase: number | undefined) => {
      const strategy = new Recorder(3)
      const lab = new Lab({ index, strategy, pacing: { phase }, antiEntropy: { mode: "off" } })
      strategy.host.requestRounds()
      return lab.timers.next
    }
    const drawn = [1, 2, 3, 4].map((index) => begins(index, undefined))
    assert.strictEqual(new Set(drawn).size, 4)
    for (const at of drawn) assert.isTrue(at > startTime && at <= startTime + 200)
    assert.deepStrictEqual([1, 2].map((index) => begins(index, 0)), [5200, 5200])
    assert.deepStrictEqual([1, 2].map((index) => begins(index, 0.5)), [5100, 5100])
  })

  it("the number of a round depends only on the time", () => {
    const strategy = new Recorder(3)
    const lab = new Lab({ strategy, pacing: { phase: 0 } })
    const at = (millis: number) => {
      lab.now = startTime + millis
      lab.receive(rumor(millis + 1))
      return strategy.host.round
    }
    assert.deepStrictEqual([0, 199, 200, 399, 400, 1000].map(at), [0, 0, 1, 1, 2, 5])
  })

  it("a rounding error does not repeat a round", () => {
    // adding an offset and subtracting it again can give a slightly smaller number, and so the number of the previous
    // round
    const isInexact = (phase: number) => {
      const offset = phase * 200
      return Array.from({ length: 50 }, (_, index) => index + 26).some((round) =>
        Math.floor((offset + round * 200 - offset) / 200) < round
      )
    }
    const phases = Array.from({ length: 3000 }, (_, index) => index / 3001).filter(isInexact)
    assert.isAbove(phases.length, 10)
    for (const phase of phases) {
      const strategy = new Recorder(3)
      const lab = new Lab({ strategy, pacing: { phase }, antiEntropy: { mode: "off" } })
      strategy.onRound = () => true
      strategy.onRumor = (_, host) => host.requestRounds()
      lab.receive(rumor(1))
      lab.advance(10_000)
      const all = rounds(strategy) as Array<number>
      assert.isAtLeast(all.length, 49)
      for (let k = 1; k < all.length; k++) assert.strictEqual(all[k], all[k - 1]! + 1)
    }
  })

  it("rounds that are due while the node is paused are skipped", () => {
    const strategy = new Recorder(3)
    const lab = new Lab({ strategy, pacing: { phase: 0 } })
    strategy.onRound = () => true
    strategy.host.requestRounds()
    lab.receive(rumor(1))
    lab.now += 2050
    lab.advance(150)
    assert.deepStrictEqual(rounds(strategy), [10, 11])
  })
})
