/** `pnpm bench costs`: compares the costs of the built packages with a reference that is measured in the same run. */
import { Cache, Console, Effect, Scope } from "effect"
import * as Builds from "../builds.ts"
import type { Experiment, Pair, Round, Row } from "./experiment.ts"

const geometricMean = (values: ReadonlyArray<number>): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length)

/** Summarizes the rounds of a row. The help of the command explains `holds` and `roundsAgree`. */
export const compare = (rounds: ReadonlyArray<Pair>, bounds: Pick<Row, "atLeast" | "atMost">) => {
  const isMet = (ratio: number) => ratio >= (bounds.atLeast ?? 0) && ratio <= (bounds.atMost ?? Infinity)
  const ratios = rounds.map(({ now, reference }) => now / reference)
  const ratio = geometricMean(ratios)
  return {
    reference: geometricMean(rounds.map(({ reference }) => reference)),
    now: geometricMean(rounds.map(({ now }) => now)),
    ratio,
    ratios,
    roundsAgree: new Set(ratios.map(isMet)).size === 1,
    holds: isMet(ratio)
  }
}

type Result = ReturnType<typeof compare> & Pick<Row, "atLeast" | "atMost"> & { readonly against: string }

const line = ({ title, unit }: Pick<Row, "title" | "unit">, result: Result): string => {
  const { against, atLeast, atMost, holds, now, ratio, ratios, reference, roundsAgree } = result
  const figures = `${[reference, now].map((figure) => Number(figure.toPrecision(3))).join(" → ")} ${unit}`
  const notes = [
    `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`,
    ...atMost === undefined ? [] : [`at most ${atMost}`],
    ...atLeast === undefined ? [] : [`at least ${atLeast}`],
    ...roundsAgree ? [] : ["within noise"]
  ]
  const mark = (atMost ?? atLeast) === undefined ? " " : holds ? "✓" : "✗"
  return `${mark} ${title.padEnd(44)}${figures.padEnd(22)} ${ratio.toFixed(3)} × ${against} (${notes.join(", ")})`
}

export interface Options {
  /** The names of the rows to measure. */
  readonly only: ReadonlyArray<string>
  readonly keys: number
  /** These override the defaults of each experiment. */
  readonly against: string | undefined
  readonly rounds: number | undefined
}

/** Measures the rows, and prints one line for each. */
export const measure = Effect.fnUntraced(function*(experiments: ReadonlyArray<Experiment>, options: Options) {
  const scope = yield* Effect.scope
  const now = yield* Builds.ofWorkingTree
  const commits = yield* Cache.make({
    capacity: experiments.length,
    lookup: (commit: string) => Scope.provide(Builds.ofCommit(commit), scope)
  })

  const makeRound = (index: number, against: string): Round => {
    const inTurn: Round["inTurn"] = (pair) => {
      const [reference, now] = [Effect.scoped(pair.reference), Effect.scoped(pair.now)]
      return Effect.all(index % 2 === 0 ? { reference, now } : { now, reference })
    }
    const inBoth: Round["inBoth"] = (measure) =>
      inTurn({ reference: Effect.flatMap(Cache.get(commits, against), measure), now: measure(now) })
    return { now, keys: options.keys, inTurn, inBoth }
  }

  const results: Record<string, Result> = {}
  for (const experiment of experiments) {
    const rows = Object.entries(experiment.rows).filter(([name]) => options.only.includes(name))
    if (rows.length === 0) continue
    const against = options.against ?? experiment.against ?? Builds.before
    const rounds: Array<Record<string, Pair>> = []
    while (rounds.length < (options.rounds ?? experiment.rounds ?? 4)) {
      rounds.push(yield* Effect.scoped(experiment.measure(makeRound(rounds.length, against))))
    }
    for (const [name, { reference = against, title, unit, ...bounds }] of rows) {
      results[name] = { against: reference, ...bounds, ...compare(rounds.map((round) => round[name]!), bounds) }
      yield* Console.log(line({ title, unit }, results[name]))
    }
  }
  return { ...results, holds: Object.values(results).every(({ holds }) => holds) }
}, Effect.scoped)
