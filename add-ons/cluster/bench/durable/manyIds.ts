/** `pnpm add-ons bench import`: three runners on PostgreSQL call many new ids once. Meanwhile, each calls one other entity. */
import { Console, Effect, Number } from "effect"
import * as Databases from "./databases.ts"
import { percentile, report, round } from "./figures.ts"
import { startRunners } from "./runner.ts"

const processes = 3

/** Upper bounds. `heapGrowth` compares the two halves of the import, so a leak would give almost 2. */
const targets = { p99Millis: 1000, heapGrowth: 1.3 }

export interface Options {
  readonly ids: number
  /** Number of concurrent calls of each process. */
  readonly callers: number
}

export const measure = Effect.fnUntraced(function*({ callers, ids }: Options) {
  const create = yield* Databases.open("postgres")
  const runners = yield* startRunners(yield* create("import"), processes)
  const results = yield* Effect.forEach(
    runners,
    (ask, index) =>
      ask("continueImport", { name: `${index}`, count: Math.floor((ids + index) / processes), callers }).pipe(
        Effect.repeat({ until: (result) => result !== null })
      ),
    { concurrency: "unbounded" }
  )

  const seconds = round(Math.max(...results.map(({ millis }) => millis)) / 1000)
  const failures = results.flatMap(({ failures }) => failures)
  const delays = results.flatMap(({ delays }) => delays)
  const [p50Millis, p99Millis, maxMillis] = [0.5, 0.99, 1].map((share) => round(percentile(delays, share)))
  const heapsMb = results.map(({ heapsMb }) => heapsMb.map(round))
  const peak = (from: number, to?: number) => Number.sumAll(heapsMb.map((heap) => Math.max(...heap.slice(from, to))))
  const heapGrowth = round(peak(2) / peak(0, 2))

  const checks = [failures.length === 0, heapGrowth <= targets.heapGrowth, p99Millis! < targets.p99Millis] as const
  yield* report(checks[0], `${ids} ids in ${seconds} s: ${failures.length} failed calls`)
  for (const failure of [...new Set(failures)].slice(0, 5)) yield* Console.log(`  ${failure}`)
  yield* report(
    checks[1],
    `the heap grows ${heapGrowth}× in the second half (at most ${targets.heapGrowth}). `
      + `MB of each process in each quarter: ${heapsMb.map((heap) => heap.join(" ")).join(", ")}`
  )
  yield* report(
    checks[2],
    `${delays.length} calls to another entity: p99 ${p99Millis} ms (below ${targets.p99Millis}), `
      + `p50 ${p50Millis} ms, at most ${maxMillis} ms`
  )
  const figures = { failed: failures.length, heapsMb, heapGrowth, p50Millis, p99Millis, maxMillis }
  return { ids, callers, seconds, ...figures, targets, holds: checks.every(Boolean) }
}, Effect.scoped)
