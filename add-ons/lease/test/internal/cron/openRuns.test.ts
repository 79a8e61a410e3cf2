/** The stored list of a job's open runs. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { isOvertaken } from "../../../src/internal/cron/lastRun.ts"
import { emptyTable, type LeaseTable } from "../../../src/internal/store/leaseTable.ts"
import { SessionLeases } from "../../../src/internal/store/sessionLeases.ts"
import { withoutExcessRecords } from "../../../src/internal/store/tableRoom.ts"
import * as Lease from "../../../src/Lease.ts"
import { LeaseStore, maxValueSize } from "../../../src/LeaseStore.ts"
import * as LeaseTest from "../../../src/LeaseTest.ts"

const midnight = 1_767_225_600_000

const openRun = (second: number, ofRun = 1) => ({ time: midnight + second * 1000, ofRun })

const toRow = ({ ofRun, time }: ReturnType<typeof openRun>) => [time, ofRun] as const

it.each([
  ["in any order", openRun(20), [openRun(30), openRun(10)], [10, 20, 30]],
  ["once, although an older release has left its own attempt in the list", openRun(30), [openRun(30, 2)], [30]],
  ["unless it has no attempts left", openRun(30, 3), [openRun(10), openRun(20, 3)], [10]],
  ["unless an older release has used up its attempts", openRun(30, 3), [openRun(30)], []]
])("repeats each stored run %s", (_, latest, others, expected) => {
  const attempts = { step: 1, ...latest, inRow: 0, pausedUntil: 0, otherRuns: others.map(toRow) }
  const runs = [["report", { version: 1, time: midnight, attempts }]]
  const storeRuns = Effect.gen(function*() {
    const store = yield* LeaseStore
    const { value, version } = Option.getOrThrow(yield* store.read("leases"))
    yield* store.compareAndSet("leases", version, JSON.stringify({ ...JSON.parse(value), runs }))
  })
  const seconds: Array<number> = []
  const job = ({ scheduledAt }: Lease.CronRun) =>
    Effect.sync(() => seconds.push(DateTime.getPartUtc(scheduledAt, "second")))
  Simulation.runSync({ nodes: 1, layer: LeaseTest.layer() }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("40 seconds")
      yield* sim.on("n0", storeRuns)
      yield* sim.on("n0", Effect.timeoutOption(Lease.cron("report", "10,20,30 0 * * * *", job), "5 seconds"))
    }))
  assert.deepStrictEqual(seconds, expected)
})

it("a late record does not rewind the count of a run from before a change of the schedule", () => {
  const { time } = openRun(25)
  const late = { version: 2, time, attempts: { step: 1, ...openRun(20), inRow: 0, pausedUntil: 0 } }
  const stored = { version: 1, time, attempts: { step: 2, ...openRun(20, 2), inRow: 2 } }
  assert.isTrue(isOvertaken(late, stored))
})

const plan = (table: LeaseTable): LeaseTable => {
  const now = { monotonic: 0, unix: midnight }
  const leases = new SessionLeases({ node: "n0", duration: 3000, lastToken: 0, now: () => now, onChange: () => {} })
  leases.renewed("session-a", now)
  return leases.plan(table)!.table
}

it.each([
  ["a write", plan],
  ["the recovery of a lost table", withoutExcessRecords]
])("%s keeps each job, and only as many further open runs as fit into the table", (_, change) => {
  const otherRuns = Array.from({ length: 60 }, (_, second) => toRow(openRun(second)))
  const record = { version: 1, time: midnight, attempts: { step: 1, ...openRun(60), inRow: 1, otherRuns } }
  const runs = Array.from({ length: 1000 }, (_, index) => [`job-${index}`, record] as const)
  const table = change({ ...emptyTable("a"), runs })
  assert.isAtMost(JSON.stringify(table).length, maxValueSize)
  assert.lengthOf(table.runs.filter(([, { attempts }]) => attempts?.time === record.attempts.time), 1000)
  assert.deepStrictEqual(table.runs.at(-1), runs.at(-1))
})
