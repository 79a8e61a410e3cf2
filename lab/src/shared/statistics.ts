/**
 * The statistics of all experiments and benchmarks, and the rounding of their figures.
 *
 * The values need not be sorted. Without values, each statistic is `NaN`, which misses every target.
 */
import * as Statistics from "simple-statistics"

type Values = ReadonlyArray<number>

const orNaN = (statistic: (values: Array<number>) => number) => (values: Values): number =>
  values.length === 0 ? NaN : statistic([...values])

export const mean = orNaN(Statistics.mean)
export const min = orNaN(Statistics.min)
export const max = orNaN(Statistics.max)

/** The mean for ratios: that of 0.5 and 2 is 1. No value may be negative. */
export const geometricMean = orNaN(Statistics.geometricMean)

/** Returns the value below which this share of the values lies. The share 0.99 gives the 99th percentile. */
export const quantile = (values: Values, share: number): number =>
  values.length === 0 ? NaN : Statistics.quantileSorted(values.toSorted((a, b) => a - b), share)

export const median = (values: Values): number => quantile(values, 0.5)

/** Returns the standard error of the mean, or 0 for a single value. */
export const standardError = orNaN((values) =>
  values.length === 1 ? 0 : Statistics.sampleStandardDeviation(values) / Math.sqrt(values.length)
)

/** The median and the range of a figure that was measured several times. */
export interface Summary {
  readonly median: number
  readonly min: number
  readonly max: number
}

export const summarize = (values: Values): Summary => ({ median: median(values), min: min(values), max: max(values) })

/** Rounds to significant digits, but keeps all digits before the point: 0.01234 gives 0.0123, and 1234.5 gives 1235. */
export const round = (value: number, digits = 3): number =>
  Math.abs(value) >= 10 ** digits ? Math.round(value) : Number(value.toPrecision(digits))

/** Formats a figure for a reader: "0.0123", "1,235", or "-" for `NaN`. */
export const format = (value: number, digits = 3): string =>
  Number.isNaN(value) ? "-" : round(value, digits).toLocaleString("en", { maximumFractionDigits: 20 })

/** Formats a median with its range: "12.3 (11 to 14.1)". If all values were equal, the range is left out. */
export const formatSummary = ({ max, median, min }: Summary): string =>
  min < max ? `${format(median)} (${format(min)} to ${format(max)})` : format(median)
