/**
 * Runs the rounds of a benchmark, checks its figures against their targets, and reports the result.
 *
 * ```ts
 * const rates = yield* alternate("messages", 3, { ours: measureOurs, redis: measureRedis })
 * const ratio = median(rates.ours) / median(rates.redis)
 * const checks = [{ title: "rate", value: ratio, unit: "× Redis", atLeast: 0.5 }]
 * yield* report({ tables: [checksTable("Messages", checks)], figures: { ratio }, holds: allHold(checks) }, json)
 * ```
 */
import { Console, Effect, Record, Runtime, Schema } from "effect"
import { format, round } from "./statistics.ts"
import { type Formatted, table } from "./table.ts"

/** Reports a command's progress. The line goes to stderr, so that stdout has only the result. */
export const progress = (text: string): Effect.Effect<void> => Console.error(text)

/**
 * Measures each variant once in each round, and returns the results of each variant in the order of the rounds.
 *
 * Each round begins with the next variant, so that a machine that slows down favours none of them. Each measurement
 * has its own scope, so its processes have ended before the next one begins.
 */
export const alternate = Effect.fnUntraced(function*<Name extends string, A, E, R>(
  title: string,
  rounds: number,
  variants: Readonly<Record<Name, Effect.Effect<A, E, R>>>
) {
  const names = Record.keys(variants)
  const results = Record.map(variants, (): Array<A> => [])
  for (let index = 0; index < rounds; index++) {
    const first = index % names.length
    for (const name of [...names.slice(first), ...names.slice(0, first)]) {
      yield* progress(`${title}: ${name}, round ${index + 1} of ${rounds}`)
      results[name].push(yield* Effect.scoped(variants[name]))
    }
  }
  return results
})

/** The bounds of a figure. Both are inclusive. */
export interface Target {
  readonly atMost?: number | undefined
  readonly atLeast?: number | undefined
}

/** Returns whether a figure meets its target, or `undefined` if the target has no bound. `NaN` misses each bound. */
export const verdict = (value: number, { atLeast, atMost }: Target): boolean | undefined => {
  if (atLeast === undefined && atMost === undefined) return undefined
  return value >= (atLeast ?? -Infinity) && value <= (atMost ?? Infinity)
}

/** Formats a verdict. A figure without a target gets no mark. */
export const mark = (holds: boolean | undefined): string => {
  if (holds === undefined) return ""
  return holds ? "✓" : "✗"
}

export const formatTarget = ({ atLeast, atMost }: Target): string => {
  const bounds: Array<string> = []
  if (atLeast !== undefined) bounds.push(`at least ${format(atLeast)}`)
  if (atMost !== undefined) bounds.push(`at most ${format(atMost)}`)
  return bounds.join(", ")
}

/** A measured figure, with its target if it has one. */
export interface Check extends Target {
  readonly title: string
  readonly value: number
  readonly unit: string
  /** Further words for the reader, such as the range of the rounds. */
  readonly note?: string | undefined
}

/** Returns whether no figure misses its target. */
export const allHold = (checks: ReadonlyArray<Check>): boolean =>
  checks.every((check) => verdict(check.value, check) !== false)

/** Formats one row for each figure. Columns without content are left out. */
export const checksTable = (
  title: string,
  checks: ReadonlyArray<Check>,
  howToRead = "A figure with a target meets it (✓) or misses it (✗)."
): Formatted => {
  const width = Math.max(...checks.map(({ value }) => format(value).length))
  const columns = [
    { name: "", words: (check: Check) => mark(verdict(check.value, check)) },
    { name: "figure", words: (check: Check) => check.title },
    { name: "measured", words: (check: Check) => `${format(check.value).padStart(width)} ${check.unit}` },
    { name: "target", words: formatTarget },
    { name: "note", words: (check: Check) => check.note ?? "" }
  ]
  const filled = columns.filter(({ words }) => checks.some((check) => words(check) !== ""))
  return table({ title, rows: checks, columns: filled, howToRead })
}

/** Ends a command with the exit status 1. It prints no stack trace, because the report has named the figure. */
export class TargetMissed extends Schema.TaggedError<TargetMissed>()("TargetMissed", {}) {
  override readonly [Runtime.errorReported] = false
}

export interface Report {
  readonly tables: ReadonlyArray<Formatted>
  /** The content of the JSON. */
  readonly figures: object
  /** Whether all targets are met. A command without targets leaves it out. */
  readonly holds?: boolean | undefined
}

/** Formats figures as one line of JSON. Fractions are rounded to six significant digits. */
export const toJson = (figures: object): string =>
  JSON.stringify(figures, (_, value) => typeof value === "number" ? round(value, 6) : value)

/**
 * Prints the tables, and fails with `TargetMissed` unless all targets are met.
 *
 * With `asJson`, stdout gets only the figures and `holds`. The tables then go to stderr, so that one run gives both.
 */
export const report = Effect.fnUntraced(function*({ figures, holds, tables }: Report, asJson: boolean) {
  const text = tables.join("\n\n\n")
  if (asJson) {
    yield* Console.error(text)
    yield* Console.log(toJson(holds === undefined ? figures : { ...figures, holds }))
  } else {
    yield* Console.log(text)
  }
  if (holds === false) return yield* new TargetMissed()
})
