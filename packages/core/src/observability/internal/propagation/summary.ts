/** Summarizes one measurement of the time that a broadcast has needed to reach each member. */
import type { Times } from "./measurement.ts"

/** A member is late if it needs more than `lateFactor` times the median, plus `lateMargin` milliseconds. */
const lateFactor = 3
const lateMargin = 100

/** Maximum number of late members in a summary. The members that have not confirmed the broadcast come first. */
const maxLate = 16

/** Returns the percentiles and the late members of a measurement, rounded to 10 µs. */
export const summarize = (at: number, times: Times) => {
  const unconfirmed: Array<{ readonly name: string }> = []
  const reached: Array<{ readonly name: string; readonly millis: number }> = []
  for (const [name, millis] of times) {
    if (millis === undefined) unconfirmed.push({ name })
    else reached.push({ name, millis: Math.round(millis * 100) / 100 })
  }
  reached.sort((a, b) => a.millis - b.millis)
  const percentile = (percent: number) => reached[Math.ceil(percent * reached.length / 100) - 1]?.millis ?? 0
  const p50 = percentile(50)
  const slow = reached.filter(({ millis }) => millis > lateFactor * p50 + lateMargin).reverse()
  const late = [...unconfirmed, ...slow].slice(0, maxLate)
  return { at, members: times.size, reached: reached.length, p50, p99: percentile(99), late }
}

export type Summary = ReturnType<typeof summarize>
