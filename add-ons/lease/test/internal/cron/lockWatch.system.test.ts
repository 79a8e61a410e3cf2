/** A lock with the name of a job that other processes schedule. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { logFormattedTo } from "../../../../../packages/core/test/support/logs.ts"
import * as Lease from "../../../src/Lease.ts"
import * as LeaseTest from "../../../src/LeaseTest.ts"

/** Schedules a job at n0 and n1. The nodes n2 and n3 are free to take its lease as a lock. */
const run = (
  schedule: string,
  runMillis: number,
  program: (
    sim: Simulation.Simulation<Lease.Lease>,
    lock: Effect.Effect<void, Error, Lease.Lease>
  ) => Effect.fn.Return<void, Error>
) => {
  const warnings: Array<string> = []
  const counts = { runs: 0, locks: 0, active: 0 }
  const work = Effect.fnUntraced(function*(kind: "runs" | "locks", millis: number) {
    assert.strictEqual(++counts.active, 1)
    yield* Effect.ensuring(Effect.sleep(millis), Effect.sync(() => counts.active--))
    counts[kind]++
  })
  const layer = Layer.provideMerge(LeaseTest.layer(), logFormattedTo(warnings))
  return Simulation.runSync({ nodes: 4, layer, minimumLogLevel: "Warn" }, (sim) =>
    Effect.gen(function*() {
      for (const node of ["n0", "n1"]) {
        yield* sim.on(node, Effect.forkScoped(Lease.cron("import", schedule, work("runs", runMillis))))
        yield* sim.advance("1 second")
      }
      yield* Effect.gen(() => program(sim, Lease.withLease("import", work("locks", 500))))
      return { ...counts, warnings: [...warnings] }
    }))
}

it("runs soon and without a warning, and the job goes on at one node", () => {
  const { locks, runs, warnings } = run("*/20 * * * * *", 100, function*(sim, lock) {
    yield* sim.on("n2", Effect.timeout(lock, "1500 millis"))
    yield* sim.advance("1 second")
    const held = Lease.Lease.use((lease) => lease.holders("import"))
    const before = yield* sim.on("n2", held)
    for (let second = 0; second < 40; second++) {
      yield* sim.advance("1 second")
      assert.deepStrictEqual(yield* sim.on("n2", held), before)
    }
  })
  assert.deepStrictEqual({ locks, runs, warnings }, { locks: 1, runs: 2, warnings: [] })
})

it("gets its turn although the next run is always due", () => {
  const { locks } = run("* * * * * *", 2000, function*(sim, lock) {
    yield* sim.on("n2", Effect.timeout(lock, "4 seconds"))
  })
  assert.strictEqual(locks, 1)
})

it.each([
  ["waits until a failure is final, so that the run is not repeated", "10 0 * * * *", 70, [10]],
  ["runs when the next run is due, which makes the failure final", "10,30 0 * * * *", 30, [10, 30]]
])("%s", (_, schedule, lockedAt, expected) => {
  const seconds: Array<number> = []
  const job = ({ scheduledAt }: Lease.CronRun) =>
    seconds.push(DateTime.getPartUtc(scheduledAt, "second")) === 1 ? Effect.fail("card declined") : Effect.void
  Simulation.runSync({ nodes: 2, layer: LeaseTest.layer(), minimumLogLevel: "None" }, (sim) =>
    Effect.gen(function*() {
      yield* sim.on("n0", Effect.forkScoped(Lease.cron("import", schedule, job)))
      yield* sim.advance("11 seconds")
      yield* sim.on("n1", Lease.withLease("import", Effect.void))
      assert.strictEqual(Math.floor(sim.now() / 1000), lockedAt)
      yield* sim.advance("5 seconds")
    }))
  assert.deepStrictEqual(seconds, expected)
})

it.each([
  ["one process", ["n2"], []],
  ["two processes", ["n2", "n3"], []],
  ["two processes, after the job's holder has stopped,", ["n2", "n3"], ["n0"]]
])("that %s take without a pause does not starve the job", (_, lockers, stopped) => {
  const { locks, runs } = run("*/5 * * * * *", 100, function*(sim, lock) {
    for (const node of lockers) yield* sim.on(node, Effect.forkScoped(Effect.forever(lock)))
    yield* sim.advance("1 second")
    for (const node of stopped) yield* sim.stop(node)
    yield* sim.advance(33_000 - sim.now())
  })
  assert.strictEqual(runs, 6)
  assert.isAbove(locks, 30)
})
