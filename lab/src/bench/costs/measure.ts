/** `pnpm bench costs`: measures the costs of the built packages, and compares them with a peer or with a commit. */
import { Console, Effect, Record } from "effect"
import * as Builds from "../../shared/builds.ts"
import type { Bounds, Experiment, Measurement, Pair, Round, Row } from "./experiment.ts"

const geometricMean = (values: ReadonlyArray<number>): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length)

/** Returns the bounds of a row against a commit. */
export const boundsAgainstCommit = ({ isHigherBetter }: Pick<Row, "isHigherBetter">): Bounds =>
  isHigherBetter ? { atLeast: 1 - Builds.tolerance } : { atMost: 1 + Builds.tolerance }

/** Summarizes the rounds of a row. The help of the command explains `holds` and `roundsAgree`. */
export const compare = (rounds: ReadonlyArray<Pair>, bounds: Bounds) => {
  const isMet = (ratio: number) => ratio >= (bounds.atLeast ?? 0) && ratio <= (bounds.atMost ?? Infinity)
  const ratios = rounds.map(({ now, reference }) => now / reference!)
  const ratio = geometricMean(ratios)
  return {
    reference: geometricMean(rounds.map(({ reference }) => reference!)),
    now: geometricMean(rounds.map(({ now }) => now)),
    ratio,
    ratios,
    roundsAgree: new Set(ratios.map(isMet)).size === 1,
    holds: isMet(ratio)
  }
}

type Comparison = ReturnType<typeof compare> & Bounds & { readonly against: string }

const format = (figure: number): number => Number(figure.toPrecision(3))

const line = ({ title, unit }: Row, result: Comparison): string => {
  const { against, atLeast, atMost, holds, now, ratio, ratios, reference, roundsAgree } = result
  const figures = `${format(reference)} → ${format(now)} ${unit}`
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
  /** The commit to compare with. */
  readonly against: string | undefined
  /** Overrides the default of each experiment. */
  readonly rounds: number | undefined
}

/** Runs two measurements after each other. Their order alternates, so a machine that slows down favours neither. */
const inTurn = <A>(round: number, own: Measurement<A>, other: Measurement<A>) => {
  const [now, reference] = [Effect.scoped(own), Effect.scoped(other)]
  return Effect.all(round % 2 === 0 ? { reference, now } : { now, reference })
}

const withoutPeer: Round["withPeer"] = (own) => Effect.map(own, (now) => ({ now }))

/** Measures the rows, and prints one line for each. */
export const measure = Effect.fnUntraced(function*(experiments: ReadonlyArray<Experiment>, options: Options) {
  const { against, keys } = options
  const tree = yield* Builds.ofWorkingTree
  const commit = against === undefined ? undefined : yield* Builds.ofCommit(against)

  const measureRound = (experiment: Experiment, round: number): Measurement<Record<string, Pair>> => {
    if (commit === undefined) {
      const withPeer: Round["withPeer"] = (own, peer) => peer ? inTurn(round, own, peer) : withoutPeer(own, peer)
      return experiment.measure({ build: tree, keys, withPeer })
    }
    const measureBuild = (build: Builds.Build) => experiment.measure({ build, keys, withPeer: withoutPeer })
    return Effect.map(
      inTurn(round, measureBuild(tree), measureBuild(commit)),
      (both) => Record.map(both.now, ({ now }, name) => ({ now, reference: both.reference[name]!.now }))
    )
  }

  const results: Record<string, Comparison | { readonly now: number; readonly holds: true }> = {}
  for (const experiment of experiments) {
    const rows = Object.entries(experiment.rows).filter(([name]) => options.only.includes(name))
    if (rows.length === 0) continue
    const rounds: Array<Record<string, Pair>> = []
    while (rounds.length < (options.rounds ?? experiment.rounds ?? 4)) {
      rounds.push(yield* Effect.scoped(measureRound(experiment, rounds.length)))
    }
    for (const [name, row] of rows) {
      const pairs = rounds.map((round) => round[name]!)
      const reference = against === undefined ? row.peer : { title: against, ...boundsAgainstCommit(row) }
      if (reference === undefined) {
        const now = geometricMean(pairs.map(({ now }) => now))
        results[name] = { now, holds: true }
        yield* Console.log(`  ${row.title.padEnd(44)}${format(now)} ${row.unit}`)
      } else {
        const { title, ...bounds } = reference
        const comparison = { against: title, ...bounds, ...compare(pairs, bounds) }
        results[name] = comparison
        yield* Console.log(line(row, comparison))
      }
    }
  }
  return { ...results, holds: Object.values(results).every(({ holds }) => holds) }
}, Effect.scoped)
