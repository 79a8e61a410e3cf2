import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Plots from "../../src/growth/plots.ts"
import { curves } from "../../src/growth/size.ts"
import { runCommand } from "../support/runCommand.ts"
import { checkSvg } from "../support/svg.ts"

describe("lab growth", { timeout: 120_000 }, () => {
  it.effect("a leave takes less than a second, and a suspect among 150 nodes gets few messages", () =>
    Effect.gen(function*() {
      const { stdout } = yield* runCommand("growth", "--quick", "--only", "leave,suspect", "--json")
      const { holds, rows } = JSON.parse(stdout)
      assert.isTrue(holds)
      // one message from each node, and 500 that do not depend on the size of the cluster
      assert.isAtMost(rows.suspect.messages, 150 + 500)
    }))

  it.effect.each([
    { row: "datagrams", behaviour: "a node sends at most 5.5 datagrams per second at one message per second" },
    { row: "counter", behaviour: "a counter stays exact and small after 1,000 writers" },
    { row: "commit", behaviour: "a durable write stores less than 1 kB, also in an old or large collection" },
    { row: "tally", behaviour: "an ORMap of counters with as many keys as the guide allows survives its deploys" },
    { row: "latency", behaviour: "99% of the messages arrive within 600 ms at 5% loss" },
    { row: "paused", behaviour: "a member that pauses for 6 s gets at most 15 connections" }
  ])("$behaviour", ({ row }) =>
    Effect.gen(function*() {
      const { stdout } = yield* runCommand("growth", "--quick", "--only", row, "--json")
      assert.isTrue(JSON.parse(stdout).holds, stdout)
    }))

  it.effect("refuses to plot without a curve", () =>
    Effect.gen(function*() {
      const { stderr } = yield* runCommand("growth", "--only", "leave", "--plot", "growth.svg")
      assert.include(stderr, "--plot needs a curve")
    }))

  it.effect("labels each line with its workload and its last value", () =>
    Effect.gen(function*() {
      const points = [{ series: "idle", x: 8, bytesPerSecond: 100 }, { series: "idle", x: 32, bytesPerSecond: 1200 }]
      checkSvg(yield* Plots.growth([{ ...curves[0]!, points }]), "idle", "1.2 kB/s")
    }))
})
