/** Measures how late one runner starts the timers of sleeping entities. */
import { Effect } from "effect"
import type { Create } from "./databases.ts"
import { percentile, report, round } from "./figures.ts"
import { startRunner } from "./runner.ts"

const timers = { count: 20_000, millis: 60_000 }

/** The 99th percentile of the lateness must be below this bound, in milliseconds. */
const target = 1000

export const measure = Effect.fnUntraced(function*(create: Create) {
  const ask = yield* startRunner(yield* create("timers"))
  const first = yield* ask("storeTimers", timers)
  const { cpuMicros, lateness, uncommitted } = yield* ask("awaitTimers", first + timers.millis)
  const figures = {
    fired: lateness.length,
    uncommitted,
    p50Millis: percentile(lateness, 0.5),
    p99Millis: percentile(lateness, 0.99),
    maxMillis: percentile(lateness, 1),
    cpuMicrosPerTimer: round(cpuMicros / timers.count)
  }
  const holds = figures.fired === timers.count && uncommitted === 0 && figures.p99Millis < target
  yield* report(
    holds,
    `${figures.fired} of ${timers.count} timers in a minute, ${uncommitted} not committed: p99 ${figures.p99Millis} ms `
      + `late (below ${target}), p50 ${figures.p50Millis} ms, ${figures.cpuMicrosPerTimer} µs of CPU per timer`
  )
  return { timers: timers.count, ...figures, target, holds }
}, Effect.scoped)
