import { assert, describe, it } from "@effect/vitest"
import type * as Effect from "effect/Effect"
import * as path from "node:path"
import { isInstalled, runSync } from "../../tests/support/processes.ts"
import type * as calls from "../cluster/bench/calls/measure.ts"

type CallFigures = Effect.Success<ReturnType<typeof calls.measure>>["figures"] & { readonly holds: boolean }

const bench = (...args: ReadonlyArray<string>) =>
  runSync(process.execPath, [path.join(import.meta.dirname, "../bench.ts"), ...args], { env: { NODE_ENV: undefined } })

const hasRedis = isInstalled("redis-server") || process.env["CI"] !== undefined

// A busy machine can miss a target, so the tests check only that the exit status agrees with the figures.
describe("pnpm add-ons bench", () => {
  it("calls prints the geometric means of its cases on the last line", () => {
    const args = ["--payload", "stream", "--callers", "1", "--turns", "1", "--millis", "50", "--json"]
    const { status, stderr, stdout } = bench("calls", ...args)
    assert.isNotEmpty(stdout, stderr)
    const { cases, holds, plain, sealed, tls } = JSON.parse(stdout.trim().split("\n").at(-1)!) as CallFigures
    assert.deepStrictEqual(cases.map(({ kind }) => kind), ["rpc", "entity"])
    const [rpc, entity] = cases.map((figures) => figures.plain.callsPerSecond / figures.sockets.callsPerSecond)
    assert.closeTo(plain, Math.sqrt(rpc! * entity!), 0.01)
    assert.strictEqual(holds, plain >= 0.8 && sealed >= 0.5 && tls >= 0.6)
    assert.strictEqual(status, holds ? 0 : 1, stderr)
  }, 120_000)

  it.runIf(hasRedis)("operations prints a row for each size, with each interface", () => {
    const { status, stderr, stdout } = bench("operations", "--only", "get", "--rounds", "1", "--millis", "1", "--json")
    assert.isNotEmpty(stdout, stderr)
    const { holds, rows } = JSON.parse(stdout.trim().split("\n").at(-1)!)
    assert.deepStrictEqual(rows.map(({ scale }: { scale: number }) => scale), [1, 10])
    for (const { effect, promises, redis } of rows) assert.isAbove(Math.min(effect, promises, redis), 0)
    assert.strictEqual(status, holds ? 0 : 1, stderr)
  }, 300_000)

  it.runIf(hasRedis)("operations compares the CPU time of a write, and equal calls for a batch and a lock", () => {
    const only = "setAll,concurrent sets,lock with fsync at Redis"
    const { status, stderr, stdout } = bench("operations", "--only", only, "--rounds", "1", "--millis", "1", "--json")
    assert.isNotEmpty(stdout, stderr)
    const { checks, holds, rows } = JSON.parse(stdout.trim().split("\n").at(-1)!)
    const [, batch, , concurrent, lock] = rows
    assert.hasAllKeys(batch.cpu, ["effect", "redis"])
    assert.hasAllKeys(concurrent.cpu, ["promises", "redis"])
    assert.hasAllKeys(lock.cpu, ["effect", "promises", "redis"])
    assert.lengthOf(checks, 1)
    assert.closeTo(checks[0].value, batch.cpu.effect / batch.cpu.redis, 0.01)
    assert.strictEqual(holds, checks[0].value <= 7)
    assert.strictEqual(status, holds ? 0 : 1, stderr)
  }, 300_000)

  // The benchmark holds the targets. This test is too short for them, so it checks only that nothing is missing.
  it.runIf(hasRedis)("promises prints its three rows on the last line, and loses no broadcast or answer", () => {
    const args = ["--rounds", "1", "--millis", "100", "--kills", "1", "--idle-seconds", "0", "--json"]
    const { status, stderr, stdout } = bench("promises", ...args)
    assert.isNotEmpty(stdout, stderr)
    const { broadcasts, holds, kill, memory } = JSON.parse(stdout.trim().split("\n").at(-1)!)
    for (const { lost, misordered, perSecond } of [broadcasts.gossip, broadcasts.redis]) {
      assert.deepStrictEqual({ lost, misordered }, { lost: 0, misordered: 0 })
      assert.isAbove(perSecond, 0)
    }
    assert.deepStrictEqual([kill.millis.length, kill.incomplete], [1, 0])
    assert.isAbove(Math.min(memory.effectMb, memory.promisesMb), 0)
    assert.strictEqual(holds, broadcasts.holds && kill.holds && memory.holds)
    assert.strictEqual(status, holds ? 0 : 1, stderr)
  }, 300_000)
})
