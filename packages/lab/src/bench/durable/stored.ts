/** Compares two idle runners: one with a thousand stored entities, and one with a million. */
import { Effect, Record } from "effect"
import type { Create } from "./databases.ts"
import { percentile, report, round } from "./figures.ts"
import { startRunner } from "./runner.ts"

/** Upper bounds for the million, relative to the thousand. A poll that scans the table is hundreds of times slower. */
const targets = { heapMb: 1.1, pollMillis: 1.5, pollsPerSecond: 1.5 }

/** Two intervals of the poll for timers. */
const idleSeconds = 10

/** The table is filled by another process, so that the measured one starts with an empty memory. */
const prepare = Effect.fnUntraced(function*(create: Create, rows: number) {
  const database = yield* create(`stored_${rows}`)
  yield* Effect.scoped(Effect.flatMap(startRunner(database), (ask) => ask("fill", rows)))
  return database
})

const together = { concurrency: "unbounded" } as const

export const measure = Effect.fnUntraced(function*(create: Create) {
  const databases = yield* Effect.all([prepare(create, 1000), prepare(create, 1_000_000)], together)
  const runners = yield* Effect.forEach(databases, startRunner, together)
  const idle = yield* Effect.forEach(runners, (ask) => ask("idle", idleSeconds), together)
  const rounds = yield* Effect.replicateEffect(Effect.forEach(runners, (ask) => ask("poll", 20)), 15)

  const figuresOf = (index: number) =>
    Record.map({ ...idle[index]!, pollMillis: percentile(rounds.map((times) => times[index]!), 0.5) }, round)
  const [thousand, million] = [figuresOf(0), figuresOf(1)]
  const holds = Record.toEntries(targets).every(([name, target]) => million[name] / thousand[name] <= target)
  const text = Record.keys(million).map((name) => `${name} ${million[name]} against ${thousand[name]}`).join(", ")
  yield* report(holds, `a million entities against a thousand: ${text}`)
  return { thousand, million, targets, holds }
}, Effect.scoped)
