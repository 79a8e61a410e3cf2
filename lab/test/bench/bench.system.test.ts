import { assert, describe, it } from "@effect/vitest"
import * as path from "node:path"
import { isInstalled, runSync } from "../../../tests/support/processes.ts"

const main = path.join(import.meta.dirname, "../../src/bench/main.ts")

const bench = (...args: ReadonlyArray<string>) =>
  runSync(process.execPath, [main, ...args], { env: { NODE_ENV: undefined } })

/** A command with this `PATH` finds neither Git nor Go. */
const withoutPrograms = { env: { PATH: import.meta.dirname } }

const isClone = isInstalled("git") && runSync("git", ["rev-parse", "HEAD"]).status === 0

describe("pnpm bench", () => {
  it("broadcast prints one JSON object on the last line, and every message reaches all nodes", () => {
    const { status, stderr, stdout } = bench("broadcast", "--nodes", "8", "--publishes", "20", "--json")
    assert.strictEqual(status, 0, stderr)
    const figures = JSON.parse(stdout.trim().split("\n").at(-1)!) as { readonly [name: string]: number }
    const { complete, controlBytesPerNode, nodes, payloadPerNode, publishes, t100Ms, t50Ms, t99Ms } = figures
    assert.deepStrictEqual({ nodes, publishes, complete }, { nodes: 8, publishes: 20, complete: 20 })
    assert(0 < t50Ms! && t50Ms! <= t100Ms!, stdout)
    assert.isNull(t99Ms, "8 nodes have no 99th percentile")
    // each node except the publisher needs one copy, and hardly any node gets a second one
    assert.isAtLeast(payloadPerNode!, 7 / 8)
    assert.isBelow(payloadPerNode!, 1.1)
    // announcements cost bytes, but fewer than a second copy of the payload
    assert.isAbove(controlBytesPerNode!, 0)
    assert.isBelow(controlBytesPerNode!, 100)
  })

  it("prefix prints the time of a read for each kind of key, and its verdict, on the last line", () => {
    const { status, stderr, stdout } = bench("prefix", "--keys", "1000", "--json")
    assert.include(stdout, "holds", stderr)
    const { holds, reads } = JSON.parse(stdout.trim().split("\n").at(-1)!) as {
      readonly holds: boolean
      readonly reads: ReadonlyArray<{ readonly kind: string; readonly readMicros: number }>
    }
    assert.deepStrictEqual(reads.map(({ kind }) => kind), ["tuples", "strings"])
    // a noisy machine can miss the target, so the status only has to agree with the verdict
    assert.strictEqual(holds, reads.every(({ readMicros }) => readMicros <= 50))
    assert.strictEqual(status, holds ? 0 : 1, stderr)
  })

  it("exits with 1 if a target is missed, and still prints the figures", () => {
    // With two nodes in each zone, a gateway can save only half of the bytes. The simulation is deterministic.
    const { output, status, stdout } = bench("zones", "--nodes", "2", "--json")
    assert.strictEqual(status, 1, output)
    const { bytesPerMessage, holds, lostMessages } = JSON.parse(stdout.trim().split("\n").at(-1)!)
    assert.deepStrictEqual([holds, bytesPerMessage.holds, lostMessages.holds], [false, false, true])
  })

  it.runIf(isClone)("costs compares a single row with a commit, and prints it on the last line", () => {
    const args = ["--against", "HEAD", "--only", "cpuPerJoiningNode", "--rounds", "2", "--json"]
    const { status, stderr, stdout } = bench("costs", ...args)
    assert.include(stdout, "holds", stderr)
    const { cpuPerJoiningNode: row, ...rest } = JSON.parse(stdout.trim().split("\n").at(-1)!)
    assert.deepStrictEqual(rest, { holds: row.ratio <= 1.1 })
    // a noisy machine can miss the target, so the status only has to agree with the verdict
    assert.strictEqual(status, row.holds ? 0 : 1, stderr)
    assert.deepStrictEqual([row.against, row.ratios.length], ["HEAD", 2])
    assert.isAbove(Math.min(row.reference, row.now), 0)
  })

  it("costs needs no commit without --against, and prints the row's own figure", () => {
    const args = [main, "costs", "--only", "cpuPerJoiningNode", "--rounds", "1", "--json"]
    const { output, status, stdout } = runSync(process.execPath, args, withoutPrograms)
    assert.strictEqual(status, 0, output)
    const { cpuPerJoiningNode: row, holds } = JSON.parse(stdout.trim().split("\n").at(-1)!)
    assert.deepStrictEqual([Object.keys(row), holds], [["now", "holds"], true])
    assert.isNull(row.holds, "a row without a bound has no verdict")
    assert.isAbove(row.now, 0)
  })

  it("calls prints a row for each side", () => {
    const { status, stderr, stdout } = bench("calls", "--only", "stream", "--rounds", "1", "--json")
    assert.strictEqual(status, 0, stderr)
    const { rows } = JSON.parse(stdout.trim().split("\n").at(-1)!) as {
      readonly rows: ReadonlyArray<{ readonly side: string; readonly cpuMicros: number }>
    }
    assert.includeMembers(rows.filter(({ cpuMicros }) => cpuMicros > 0).map(({ side }) => side), [
      "pool",
      "effect",
      "grpc"
    ])
  })

  it("memberlist says what to install if Go is missing", () => {
    const { output, status } = runSync(process.execPath, [main, "memberlist"], withoutPrograms)
    assert.strictEqual(status, 1)
    assert.match(output, /Install Go \d+\.\d+ or later/)
  })

  it("explains what is wrong with invalid arguments", () => {
    const { status, stderr, stdout } = bench("broadcast", "--strategy", "shouting")
    assert.notStrictEqual(status, 0)
    assert.include(stdout + stderr, "push-then-pull")
  })
})
