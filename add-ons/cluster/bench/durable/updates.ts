/**
 * Compares a durable entity with an ordinary one that runs one `UPDATE` per call, and calls with keys with calls
 * without them.
 *
 * Both run in one process, with their callers. They take short turns, so that other load on the machine affects both.
 * Each figure is the median of the rounds.
 */
import { Array, Effect } from "effect"
import type { Create } from "./databases.ts"
import { percentile, report, round } from "./figures.ts"
import { type Runner, startRunner } from "./runner.ts"

/** `target` is the lower bound for the rate, relative to `base`. */
const cases = [
  { entities: 1, callers: 1, kind: "durable", base: "byHand", target: 0.6 },
  { entities: 1, callers: 64, kind: "durable", base: "byHand", target: 2.5 },
  { entities: 64, callers: 64, kind: "durable", base: "byHand", target: 1.5 },
  { entities: 1, callers: 64, kind: "keyed", base: "durable", target: 0.5 }
] as const

/** The warm-up of a case ends after this many durable calls, or after twice the measured rounds. */
const warmUpCalls = 4000

export interface Options {
  readonly rounds: number
  /** Duration of a turn, in milliseconds. */
  readonly millis: number
}

const measureCase = Effect.fnUntraced(function*(ask: Runner, which: typeof cases[number], options: Options) {
  const { millis } = options
  const takeRound = (index: number) => {
    const durable = ask("update", { ...which, millis })
    const base = ask("update", { ...which, kind: which.base, millis })
    return Effect.all(index % 2 === 0 ? { durable, base } : { base, durable })
  }
  // these rounds start the entities, and warm up the compiler
  for (let index = 0, calls = 0; calls < warmUpCalls && index < 2 * options.rounds; index++) {
    calls += (yield* takeRound(index)).durable.perSecond * millis / 1000
  }
  const rounds = yield* Effect.forEach(Array.range(1, options.rounds), takeRound)

  const median = (figure: (round: typeof rounds[number]) => number) => percentile(rounds.map(figure), 0.5)
  const figuresOf = (kind: "durable" | "base") => ({
    perSecond: round(median((turns) => turns[kind].perSecond)),
    cpuMicrosPerCall: round(median((turns) => turns[kind].cpuMicrosPerCall))
  })
  const [durable, base] = [figuresOf("durable"), figuresOf("base")]
  const ratio = median(({ base, durable }) => durable.perSecond / base.perSecond)
  const holds = ratio >= which.target
  yield* report(
    holds,
    `entities ${which.entities}, callers ${which.callers}${
      which.kind === "keyed" ? ", with keys against without" : ""
    }: `
      + `${ratio.toFixed(2)}× (at least ${which.target}), `
      + `${durable.perSecond} against ${base.perSecond} calls per second, `
      + `${durable.cpuMicrosPerCall} against ${base.cpuMicrosPerCall} µs of CPU per call`
  )
  return { ...which, measured: durable, against: base, ratio: round(ratio), holds }
})

export const measure = Effect.fnUntraced(function*(create: Create, options: Options) {
  const ask = yield* startRunner(yield* create("updates"))
  yield* ask("createTable")
  const results = yield* Effect.forEach(cases, (which) => measureCase(ask, which, options))
  const fsync = yield* ask("hasFsync")
  if (!fsync) yield* report(false, "the database does not flush its commits")
  return { cases: results, fsync, holds: fsync && results.every(({ holds }) => holds) }
}, Effect.scoped)
