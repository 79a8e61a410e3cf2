import { cipher } from "@effect-gossip/core/PortableCipher"
import { assert, describe, it } from "@effect/vitest"
import type { Clock } from "effect/Clock"
import { makeKey } from "../../../../src/transport/internal/sealing/clusterKeys.ts"
import { Envelopes, type Purpose } from "../../../../src/transport/internal/sealing/envelopes.ts"
import { ReplayWindow } from "../../../../src/transport/internal/sealing/replayWindow.ts"
import { addressOf } from "./sealing.ts"

const key = makeKey(new Uint8Array(32))

/** A sender, and a receiver that starts at `time.now` = 0. Times are in seconds. `skew` moves the sender's wall clock. */
const makePair = (skew = 0, primitives = cipher) => {
  const time = { now: 0, skew }
  const start = (seed: number, skew: () => number) => {
    const clock = {
      monotonicTimeNanosUnsafe: () => BigInt((500 + time.now) * 1e9),
      currentTimeMillisUnsafe: () => (1_000_000 + time.now + skew()) * 1000
    }
    return new Envelopes(primitives, clock as Clock, Uint8Array.of(seed))
  }
  const sender = start(1, () => time.skew)
  const receiver = start(2, () => 0)
  const sendAt = (now: number, purpose: Purpose = "data") => {
    time.now = now
    return receiver.open([key], sender.seal(key, purpose, new Uint8Array(0)))!
  }
  const challengeAt = (now: number) => receiver.challenge(sendAt(now).series, addressOf(0))!
  const proveAt = (now: number, cookie = challengeAt(now)) => receiver.prove(sendAt(now, "control"), cookie)
  return { time, sender, receiver, sendAt, challengeAt, proveAt }
}

describe("a series", () => {
  it("never uses a nonce twice, even if the clock stands still", () => {
    const { sendAt } = makePair()
    const purposes = ["data", "control", "control", "data", "data"] as const
    const opened = purposes.map((purpose) => sendAt(0, purpose))
    assert.deepStrictEqual(opened.map(({ purpose }) => purpose), [...purposes])
    assert.strictEqual(new Set(opened.map(({ timestamp }) => timestamp)).size, 5)
  })

  it.each([[14, true], [-14, true], [16, false], [-16, false]])(
    "continues after a jump of %i s: %s",
    (jump, isSame) => {
      const { sendAt, time } = makePair()
      const { series } = sendAt(0)
      time.skew = jump
      assert.strictEqual(sendAt(100).series === series, isSame)
    }
  )

  it("gets different series ids in two copies of a snapshot whose clocks have jumped", () => {
    const laterKey = makeKey(new Uint8Array(32).fill(1))
    const idsAfterJump = (seconds: number) => {
      const { sendAt, sender, time } = makePair()
      sendAt(0)
      time.skew = seconds
      return [key, laterKey].map((one) => sender.seal(one, "data", new Uint8Array(0)).subarray(2, 10).join())
    }
    assert.strictEqual(new Set([...idsAfterJump(3600), ...idsAfterJump(7200)]).size, 4)
  })

  it("ends before its timestamp wraps", () => {
    const { sendAt, time } = makePair(Math.floor(2 ** 48 / 1e6) - 1_000_000)
    const { series } = sendAt(0)
    time.skew -= 2
    assert.notStrictEqual(sendAt(1).series, series)
  })

  it.each([
    [29, 0, "Unproven"],
    [30, 0, "Fresh"],
    [29, 20, "Unproven"],
    [40, -20, "Unproven"],
    [100, 30, "Fresh"],
    [100, 31, "StaleClock"],
    [100, -31, "StaleClock"]
  ])("that is new %i s after the start, with a skew of %i s, is %s", (now, skew, freshness) => {
    const { receiver, sendAt } = makePair(skew)
    assert.strictEqual(receiver.admit(sendAt(now)), freshness)
  })

  it("is forgotten beyond 20,000 series, which makes no copy fresh", () => {
    const { receiver, sendAt, time } = makePair(0, {
      ...cipher,
      withKey: () => ({ seal: (_, bytes) => [bytes, bytes], open: (_, bytes) => bytes })
    })
    const first = sendAt(100)
    assert.strictEqual(receiver.admit(first), "Fresh")
    for (let id = 0; id < 20_000; id++) receiver.open([key], new Uint8Array(new Uint16Array(16).fill(id).buffer))
    assert.strictEqual(receiver.admit({ ...first, series: sendAt(time.now).series }), "Unproven")
  })

  it("without a proof has no fresh envelope from the first 30 s", () => {
    const { receiver, sendAt } = makePair()
    const early = sendAt(29)
    assert.deepStrictEqual([sendAt(31), early].map((opened) => receiver.admit(opened)), ["Fresh", "Replay"])
  })
})

describe("a proof", () => {
  it.each([0, 3600, -3600])("admits only envelopes from after the start, with a skew of %i s", (skew) => {
    const { proveAt, receiver, sendAt } = makePair(skew)
    const envelopes = [sendAt(-1), sendAt(1)]
    assert.isTrue(proveAt(5))
    assert.deepStrictEqual(envelopes.map((opened) => receiver.admit(opened)), ["Replay", "Fresh"])
  })

  it("needs the cookie of the challenge", () => {
    const { challengeAt, proveAt, receiver, sendAt } = makePair()
    assert.isFalse(proveAt(1, challengeAt(1).map((byte) => byte ^ 1)))
    assert.strictEqual(receiver.admit(sendAt(2)), "Unproven")
  })

  it("counts once, also if the challenge was repeated", () => {
    const { challengeAt, proveAt } = makePair()
    const cookie = challengeAt(1)
    challengeAt(11)
    assert.deepStrictEqual([proveAt(11, cookie), proveAt(11, cookie)], [true, false])
  })

  it("needs a new cookie after 10 s", () => {
    const { challengeAt, proveAt } = makePair()
    const cookie = challengeAt(1)
    assert.isFalse(proveAt(12, cookie))
    const next = challengeAt(12)
    assert.deepStrictEqual([proveAt(12, cookie), proveAt(12, next)], [false, true])
  })
})

describe("a replay window", () => {
  it("accepts each timestamp once, in any order", () => {
    const window = new ReplayWindow()
    const timestamps = [1, 3, 5, 9, 7, 2, 8, 0]
    assert.isTrue(timestamps.every((timestamp) => window.accept(timestamp)))
    assert.isFalse(timestamps.some((timestamp) => window.accept(timestamp)))
  })

  it("refuses a timestamp that 4096 later ones have displaced, and all older ones", () => {
    const window = new ReplayWindow()
    for (let count = 1; count <= 4097; count++) assert.isTrue(window.accept(10 * count))
    assert.deepStrictEqual([10, 5, 20, 15].map((timestamp) => window.accept(timestamp)), [false, false, false, true])
  })

  it("refuses a timestamp that it has forgotten after 30 s, and all older ones", () => {
    const window = new ReplayWindow()
    for (const timestamp of [20, 10, 30_000_020]) assert.isTrue(window.accept(timestamp))
    assert.deepStrictEqual([10, 5, 20, 15].map((timestamp) => window.accept(timestamp)), [false, false, false, true])
  })
})

it("a replay window says which timestamps it refuses, without recording them", () => {
  const window = new ReplayWindow()
  window.accept(100)
  // This timestamp is over 30 s later, so the window now refuses everything up to 100.
  window.accept(31_000_000)
  const refused = [99, 100, 101, 31_000_000, 31_000_001].filter((timestamp) => window.refuses(timestamp))
  assert.deepStrictEqual(refused, [99, 100, 31_000_000])
  assert.isTrue(window.accept(101))
})

describe("the series of a process that has ended", () => {
  it("frees its window when any later envelope arrives", () => {
    const { receiver, sendAt, sender } = makePair()
    const opened = Array.from({ length: 200 }, (_, index) => sendAt(100 + index / 8))
    const [overtaken] = opened.splice(100, 1)
    for (const one of opened) receiver.admit(one)
    const { window } = overtaken!.series
    const admitOtherSeriesAt = (now: number) => {
      const otherKey = makeKey(new Uint8Array(32).fill(1))
      sendAt(now)
      receiver.admit(receiver.open([otherKey], sender.seal(otherKey, "data", new Uint8Array(0)))!)
    }
    // Only a window that has its timestamps can tell that it has never seen the overtaken envelope.
    admitOtherSeriesAt(131)
    assert.isFalse(window.refuses(overtaken!.timestamp))
    admitOtherSeriesAt(162)
    assert.isTrue(window.refuses(overtaken!.timestamp))
  })

  it("still refuses a recording, although the clock of the process was ahead", () => {
    const { proveAt, receiver, sendAt, sender, time } = makePair(300)
    assert.isTrue(proveAt(100))
    const recording = sender.seal(key, "data", new Uint8Array(0))
    const replay = () => receiver.admit(receiver.open([key], recording)!)
    assert.strictEqual(replay(), "Fresh")
    // At this time, the timestamp of the recording matches the clock of the receiver.
    time.now = 400
    for (let attempt = 0; attempt < 2; attempt++) assert.notStrictEqual(replay(), "Fresh")
    // The process was only frozen, and proves its time again.
    assert.isTrue(proveAt(401))
    assert.notStrictEqual(replay(), "Fresh")
    assert.strictEqual(receiver.admit(sendAt(402)), "Fresh")
  })
})
