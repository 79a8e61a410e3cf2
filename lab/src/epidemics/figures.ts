/** Computes means and standard errors over runs that differ only in their seed. */
import { mean, round, standardError } from "../shared/statistics.ts"
import type { Run } from "./spread.ts"

/** Averages over all runs. Counts are per node, times are in rounds. */
export interface Means {
  /** Share of nodes that the rumor did not reach. */
  readonly residue: number
  /** Number of messages that carry the payload. All other messages are counted in `control`. */
  readonly traffic: number
  /** Payloads that arrived at nodes that already had the rumor. */
  readonly redundant: number
  /** Messages without the payload. */
  readonly control: number
  /** Size of the messages with the payload, in bytes. `controlBytes` is the size of all others. */
  readonly payloadBytes: number
  readonly controlBytes: number
  /** Number of messages that the busiest node has sent. */
  readonly busiest: number
  /** Mean time until a node got the rumor. `delayLast` is the time until the last node got it. */
  readonly delayAverage: number
  readonly delayLast: number
}

export interface Figures extends Means {
  /** Number of runs in which the rumor did not reach all nodes. */
  readonly incompleteRuns: number
  /** The longest `delayLast` of all runs. */
  readonly delayMax: number
  /** Maximum number of hops in all runs. */
  readonly hopsMax: number
  readonly standardErrors: Means
  /** Mean share of nodes with the rumor at the end of each round. */
  readonly curve: ReadonlyArray<number>
}

/** A mean with its standard error. */
export interface Estimate {
  readonly mean: number
  readonly error: number
}

/** Returns the mean of one or more values, with its standard error. */
export const estimate = (values: ReadonlyArray<number>): Estimate => ({
  mean: mean(values),
  error: standardError(values)
})

/** Significant digits of the figures. */
const digits = 6

/** Combines runs with the same number of nodes. */
export const figures = (runs: ReadonlyArray<Run>, nodes: number): Figures => {
  const of: { readonly [Name in keyof Means]: Estimate } = {
    residue: estimate(runs.map(({ heard }) => (nodes - heard) / nodes)),
    traffic: estimate(runs.map(({ payload }) => payload / nodes)),
    redundant: estimate(runs.map(({ redundant }) => redundant / nodes)),
    control: estimate(runs.map(({ control }) => control / nodes)),
    payloadBytes: estimate(runs.map(({ payloadBytes }) => payloadBytes / nodes)),
    controlBytes: estimate(runs.map(({ controlBytes }) => controlBytes / nodes)),
    busiest: estimate(runs.map(({ busiest }) => busiest)),
    delayAverage: estimate(runs.map(({ delayAverage }) => delayAverage)),
    delayLast: estimate(runs.map(({ delayLast }) => delayLast))
  }
  const pick = (what: keyof Estimate) =>
    Object.fromEntries(
      Object.entries(of).map(([name, value]) => [name, round(value[what], digits)])
    ) as unknown as Means
  const rounds = Math.max(...runs.map(({ curve }) => curve.length))
  return {
    ...pick("mean"),
    incompleteRuns: runs.filter(({ heard }) => heard < nodes).length,
    delayMax: round(Math.max(...runs.map(({ delayLast }) => delayLast)), digits),
    hopsMax: Math.max(...runs.map(({ hops }) => hops)),
    standardErrors: pick("error"),
    curve: Array.from(
      { length: rounds },
      (_, at) => round(mean(runs.map(({ curve }) => (curve[at] ?? curve.at(-1)!) / nodes)), digits)
    )
  }
}

/** Returns the number of comparisons that cross the link in a round. */
export const linkComparisons = (runs: ReadonlyArray<Run>): Estimate => {
  const { error, mean } = estimate(runs.map(({ linkComparisons = 0 }) => linkComparisons))
  return { mean: round(mean, digits), error: round(error, digits) }
}

const significant = (value: number, digits: number): string =>
  value.toLocaleString("en", { minimumSignificantDigits: digits, maximumSignificantDigits: digits, useGrouping: false })

/** Formats a mean, with its standard error if the runs differ. */
export const showEstimate = ({ error, mean }: Estimate): string =>
  mean === 0 ? "0" : significant(mean, 3) + (error < 1e-9 * mean ? "" : ` ±${significant(error, 1)}`)
