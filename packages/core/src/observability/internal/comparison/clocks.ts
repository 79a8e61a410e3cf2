/**
 * Finds the nodes whose clock differs from the median of all clocks.
 *
 * The observer is the process that has fetched the status documents. Each clock is measured as an offset from the
 * observer's clock, which may be wrong itself. If there are two medians, the one closer to the observer's clock counts.
 */
import type * as Status from "../../../node/Status.ts"
import type { Report } from "../../Overview.ts"
import { list } from "./nodes.ts"

/** A clock is wrong if it certainly differs from the median by more than this many milliseconds. */
const tolerance = 5000

const describe = (offset: number): string => {
  const seconds = Math.round(Math.abs(offset) / 1000)
  const amount = seconds < 7200 ? `${seconds} s` : `${Math.round(seconds / 3600)} h`
  return `${amount} ${offset > 0 ? "ahead of" : "behind"}`
}

export const compareClocks = (reports: ReadonlyArray<Report>): Array<Status.Problem> => {
  // A node has written its document at some time between the request and the response. Assume the middle, so that the
  // error is at most half of the round trip.
  const clocks = reports.map(({ askedAt, document: { name, writtenAt }, receivedAt }) => ({
    name,
    offset: writtenAt - (askedAt + receivedAt) / 2,
    error: Math.abs(receivedAt - askedAt) / 2
  }))
  const exact = clocks.filter(({ error }) => error < tolerance).sort((a, b) => a.offset - b.offset)
  const middle = exact.slice(Math.floor((exact.length - 1) / 2), Math.floor(exact.length / 2) + 1)
  const [median] = middle.sort((a, b) => Math.abs(a.offset) - Math.abs(b.offset))
  if (median === undefined) return []
  const wrong = clocks.filter(({ error, offset }) =>
    Math.abs(offset - median.offset) - error - median.error > tolerance
  )
  const [first, ...others] = wrong
  if (first === undefined) return []
  const more = others.length === 0 ? "" : ` The time is also wrong at ${list(others.map(({ name }) => name))}.`
  return [{
    kind: "WrongClock",
    severity: "Warning",
    nodes: wrong.map(({ name }) => name),
    message: `The clock of ${first.name} is ${describe(first.offset - median.offset)} the other clocks.${more}`,
    remedy: "Correct the clock, for example with NTP. The clocks decide which of two writes to a map is the later one."
  }]
}
