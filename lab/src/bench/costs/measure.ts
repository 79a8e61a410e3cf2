/**
 * Runs the experiments of `pnpm bench costs`.
 *
 * An experiment has up to two variants. The first one runs on the working tree. The second one is its _reference_: the
 * same measurement on the commit in `--against`, or else the peer of the experiment.
 */
import { Array, Effect, Record } from "effect"
import * as Builds from "../../shared/builds.ts"
import { allHold, alternate, type Check, checksTable, progress, type Target, verdict } from "../../shared/checks.ts"
import { format, geometricMean, max, min } from "../../shared/statistics.ts"
import type { Experiment, Measurement, Round, Row } from "./experiment.ts"

export interface Options extends Omit<Round, "build"> {
  /** The names of the rows to measure. */
  readonly only: ReadonlyArray<string>
  /** The commit to compare with. */
  readonly against: string | undefined
  /** Overrides the default of each experiment. */
  readonly rounds: number | undefined
}

/** Measures one round, and returns the figures by the names of their rows. */
type Variant = Measurement<Partial<Record<string, number>>>

interface Reference {
  readonly title: string
  readonly measure: Variant
  /** Returns the bounds for the ratio of our figure to that of the reference. */
  readonly targetOf: (row: Row) => Target
}

/** The figures of both variants in one round. */
interface Pair {
  readonly now: number
  readonly reference: number
}

/** A row of the table, and its JSON. */
interface Result {
  readonly check: Check
  readonly figures: object
}

const workingTree = "the working tree"
const defaultRounds = 4

/** Returns the bounds of a row against a commit. */
export const boundsAgainstCommit = ({ isHigherBetter }: Pick<Row, "isHigherBetter">): Target =>
  isHigherBetter ? { atLeast: 1 - Builds.tolerance } : { atMost: 1 + Builds.tolerance }

/** Summarizes the rounds of a row. The help of the command explains `holds` and `roundsAgree`. */
export const compare = (rounds: ReadonlyArray<Pair>, target: Target) => {
  const ratios = rounds.map(({ now, reference }) => now / reference)
  const ratio = geometricMean(ratios)
  return {
    reference: geometricMean(rounds.map(({ reference }) => reference)),
    now: geometricMean(rounds.map(({ now }) => now)),
    ratio,
    ratios,
    roundsAgree: new Set(ratios.map((each) => verdict(each, target))).size === 1,
    holds: verdict(ratio, target) ?? null
  }
}

const rangeOf = (values: ReadonlyArray<number>): string =>
  values.length === 1 ? "1 round" : `rounds from ${format(min(values))} to ${format(max(values))}`

const absoluteResult = ({ target = {}, title, unit }: Row, values: ReadonlyArray<number>): Result => {
  const now = geometricMean(values)
  return {
    check: { title, value: now, unit, ...target, note: rangeOf(values) },
    figures: { now, ...target, holds: verdict(now, target) ?? null }
  }
}

const relativeResult = (row: Row, pairs: ReadonlyArray<Pair>, { targetOf, title }: Reference): Result => {
  const target = targetOf(row)
  const comparison = compare(pairs, target)
  const notes = [`${format(comparison.reference)} → ${format(comparison.now)} ${row.unit}`, rangeOf(comparison.ratios)]
  if (!comparison.roundsAgree) notes.push("within noise")
  return {
    check: { title: row.title, value: comparison.ratio, unit: `× ${title}`, ...target, note: notes.join(", ") },
    figures: { against: title, ...target, ...comparison }
  }
}

/** Like `alternate`, but all variants run at the same time. */
const together = Effect.fnUntraced(function*(title: string, rounds: number, variants: Record<string, Variant>) {
  yield* progress(`${title}: waiting for the idle processes`)
  const repeated = Record.map(variants, (variant) => Effect.replicateEffect(Effect.scoped(variant), rounds))
  return yield* Effect.all(repeated, { concurrency: "unbounded" })
})

/** Measures the selected rows, and returns their report. */
export const measure = Effect.fnUntraced(function*(experiments: ReadonlyArray<Experiment>, options: Options) {
  const { against, keys, only, settle } = options
  const round: Round = { build: yield* Builds.ofWorkingTree, keys, settle }
  const commit = against === undefined ? undefined : { title: against, build: yield* Builds.ofCommit(against) }

  const referenceOf = ({ measure, peer }: Experiment): Reference | undefined => {
    if (commit !== undefined) {
      return { title: commit.title, measure: measure({ ...round, build: commit.build }), targetOf: boundsAgainstCommit }
    }
    return peer && { title: peer.title, measure: peer.measure(round), targetOf: (row) => row.target ?? {} }
  }

  const run = Effect.fnUntraced(function*(experiment: Experiment) {
    const rows = Record.filter(experiment.rows, (_, name) => only.includes(name))
    const reference = referenceOf(experiment)
    const variants: Record<string, Variant> = { [workingTree]: experiment.measure(round) }
    if (reference !== undefined) variants[reference.title] = reference.measure

    const title = Object.keys(rows).join(", ")
    const count = options.rounds ?? experiment.rounds ?? defaultRounds
    const rounds = yield* experiment.isIdle ? together(title, count, variants) : alternate(title, count, variants)

    return Record.map(rows, (row, name) => {
      const valuesOf = (variant: string) => rounds[variant]!.flatMap((figures) => figures[name] ?? [])
      const own = valuesOf(workingTree)
      if (reference === undefined || valuesOf(reference.title).length === 0) return absoluteResult(row, own)
      const pairs = Array.zipWith(own, valuesOf(reference.title), (now, reference) => ({ now, reference }))
      return relativeResult(row, pairs, reference)
    })
  })

  const selected = experiments.filter(({ rows }) => only.some((name) => name in rows))
  const idle = yield* Effect.forEach(selected.filter(({ isIdle }) => isIdle), run, { concurrency: "unbounded" })
  const busy = yield* Effect.forEach(selected.filter(({ isIdle }) => !isIdle), run)
  const results: Record<string, Result> = Object.assign({}, ...idle, ...busy)
  const checks = Object.values(results).map(({ check }) => check)
  return {
    tables: [checksTable("The costs of the built packages", checks)],
    figures: Record.map(results, ({ figures }) => figures),
    holds: allHold(checks)
  }
}, Effect.scoped)
