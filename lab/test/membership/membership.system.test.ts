import { assert, describe, it } from "@effect/vitest"
import { Effect, Result, Schema } from "effect"
import * as path from "node:path"
import { runSync } from "../../../tests/support/processes.ts"
import * as Figures from "../../src/membership/figures.ts"
import * as Protocols from "../../src/membership/protocols.ts"
import * as Trial from "../../src/membership/trial.ts"
import { formatMillis, parseMillis } from "../../src/shared/durations.ts"
import { runCommand } from "../support/runCommand.ts"

const trial = (options: Partial<Trial.Trial>): Trial.Trial => ({
  ...Trial.defaults,
  protocol: "swim",
  nodes: 8,
  settle: 5000,
  idle: 10_000,
  window: 10_000,
  seed: "test",
  ...options
})

describe("trials", () => {
  it("a trial has the same result for the same seed, and a different result for another seed", () => {
    const once = Trial.observe(trial({ loss: 0.1, paused: 2, pauseFor: 3000, pauseGap: 500 }))
    assert.deepStrictEqual(Trial.observe(trial({ loss: 0.1, paused: 2, pauseFor: 3000, pauseGap: 500 })), once)
    assert.notStrictEqual(
      Trial.observe(trial({ loss: 0.1, paused: 2, pauseFor: 3000, pauseGap: 500, seed: "other" })).traceHash,
      once.traceHash
    )
  })

  for (
    const [protocol, settings, within] of [
      ["swim", {}, 20_000],
      ["heartbeat", { gossipInterval: 200 }, 15_000],
      ["cluster-bus", { nodeTimeout: 2000 }, 4400]
    ] as const
  ) {
    it(`a trial detects all crashes with ${protocol}, and declares no running node dead`, () => {
      const observation = Trial.observe(trial({ protocol, settings, crashes: 3 }))
      const { detection, falsePositives, join, load } = Figures.figures([observation])
      assert.strictEqual(observation.detections.length, 3)
      assert.strictEqual(detection.missedByAny, 0)
      for (const { all, first, suspected } of observation.detections) {
        assert(suspected! > 0 && suspected! <= first! && first! <= all! && all! < within, JSON.stringify(observation))
      }
      assert.strictEqual(falsePositives.aboutHealthyPerNodeHour, 0)
      assert(join.millis.mean! > 0 && join.millis.mean! < 5000)
      assert(load.messagesPerNodeSecond > 0 && load.bytesPerNodeSecond > 0)
      assert(load.busiestBytesPerSecond >= load.bytesPerNodeSecond)
    })
  }

  it("a trial counts wrong reports about paused nodes separately from wrong reports about healthy nodes", () => {
    const { falsePositives, falseVerdicts, nodeSeconds } = Trial.observe(
      trial({ paused: 2, pauseFor: 30_000, pauseGap: 5000, crashes: 0, window: 35_000 })
    )
    assert.strictEqual(nodeSeconds, 8 * 35)
    // each of the six healthy nodes declares both paused nodes dead
    assert.isAtLeast(falsePositives.aboutPaused.byHealthy, 12)
    assert.deepStrictEqual(falseVerdicts.aboutPaused, { byHealthy: 2, byPaused: 0 })
    assert.deepStrictEqual(falsePositives.aboutHealthy, { byHealthy: 0, byPaused: 0 })
  })

  it("a stalled node wrongly declares far fewer nodes dead with Lifeguard than without it", () => {
    const about = (variant: Protocols.Variant) =>
      Trial.observe(trial({
        settings: Protocols.variants[variant].settings,
        paused: 1,
        stall: "messages",
        pauseFor: 16_000,
        pauseGap: 1000,
        crashes: 0,
        window: 34_000
      }))
    const plain = about("plain")
    assert.isAbove(plain.falseVerdicts.aboutHealthy.byPaused, 5)
    assert.strictEqual(plain.falseVerdicts.aboutHealthy.byHealthy, 0)
    assert.isBelow(
      about("lifeguard").falseVerdicts.aboutHealthy.byPaused,
      plain.falseVerdicts.aboutHealthy.byPaused / 5
    )
  })

  it("a trial refuses invalid options", () => {
    const decode = (options: object) => Schema.decodeUnknownResult(Trial.Trial)({ ...trial({}), ...options })
    assert(Result.isSuccess(decode({})))
    for (const wrong of [{ nodes: 1 }, { loss: 1 }, { protocol: "paxos" }, { pauseFor: 0 }, { paused: 7 }]) {
      assert(Result.isFailure(decode(wrong)), JSON.stringify(wrong))
    }
  })
})

describe("figures", () => {
  it("the figures are means and interpolated percentiles, and leave out crashes that were not detected", () => {
    const values = Array.from({ length: 200 }, (_, index) => 200 - index)
    assert.deepStrictEqual(Figures.summarize([null, ...values]), { mean: 101, median: 101, p99: 198, max: 200 })
    assert.deepStrictEqual(Figures.summarize([null]), { mean: null, median: null, p99: null, max: null })
  })

  it("has no 99th percentile for fewer than 100 crashes", () => {
    assert.deepStrictEqual(Figures.summarize([10, 20, 60]), { mean: 30, median: 20, p99: null, max: 60 })
  })

  it("counts a crash that only some nodes have detected as missed by any, but not as missed by all", () => {
    const observation = { ...Trial.observe(trial({ nodes: 3 })), detections: [{ suspected: 1, first: 2, all: null }] }
    assert.deepInclude(Figures.figures([observation]).detection, { missedByAny: 1, missedByAll: 0 })
  })

  it("durations are read and printed in the same notation", () => {
    assert.deepStrictEqual(["250ms", "10s", "1.5m", "1h", "10", "s", "-1s"].map(parseMillis), [
      250,
      10_000,
      90_000,
      3_600_000,
      undefined,
      undefined,
      undefined
    ])
    assert.deepStrictEqual([128, 1000, 16_384].map(formatMillis), ["128ms", "1s", "16.384s"])
  })
})

describe("pnpm lab", () => {
  // `TEST_SEED` does not reach worker threads
  it.live(
    "prints one JSON object, which depends only on the seed and not on the number of threads",
    () =>
      Effect.gen(function*() {
        const flags = ["detection", "--nodes", "3", "--runs", "2", "--window", "1s", "--seed", "a", "--json"]
        const one = yield* runCommand(...flags, "--threads", "1")
        assert.isTrue(one.isSuccess, one.stderr)
        assert.match(one.stdout, /^\{.*\}$/)
        assert.strictEqual((yield* runCommand(...flags, "--threads", "2")).stdout, one.stdout)
        const { detection, falsePositives, join, load, nodes, protocol, runs, seed } = JSON.parse(one.stdout)
        assert.deepStrictEqual({ nodes, protocol, runs, seed }, { nodes: 3, protocol: "swim", runs: 2, seed: "a" })
        assert.strictEqual(detection.crashes, 2)
        for (const summary of ["suspectedMillis", "firstMillis", "allMillis", "spreadMillis"]) {
          assert.deepStrictEqual(Object.keys(detection[summary]), ["mean", "median", "p99", "max"])
        }
        assert.strictEqual(falsePositives.aboutHealthyPerNodeHour, 0)
        assert.strictEqual(load.messagesPerNodeSecond, 2)
        assert.isAbove(join.millis.mean, 0)
      }),
    { tags: "pinned-seed" }
  )

  for (
    const [args, problem] of [
      [["--pauseFor", "long"], "a duration such as 10s or 250ms"],
      [["--set", "foo=1"], "swim has no option foo"]
    ] as const
  ) {
    it.live(`refuses ${args.join(" ")}`, () =>
      Effect.gen(function*() {
        const { isSuccess, stderr, stdout } = yield* runCommand("detection", ...args)
        assert.isFalse(isSuccess)
        assert.include(stdout + stderr, problem)
      }))
  }

  it("the command can be started as a process", () => {
    const main = path.join(import.meta.dirname, "../../src/main.ts")
    const { output, status } = runSync(process.execPath, [main, "ring", "--nodes", "x"])
    assert.strictEqual(status, 1)
    assert.include(output, "--nodes")
  })
})
