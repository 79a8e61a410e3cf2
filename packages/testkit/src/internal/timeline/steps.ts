/**
 * Formats the text report of a run. Each line is one "step" of the test. The steps are the actions of the application,
 * faults, operations, notes, the warnings of the nodes, and the failure.
 */
import { many, seconds } from "./text.ts"

export interface Step {
  readonly at: number
  /** Name of the node that acts. It is empty for a step of the test itself. */
  readonly node: string
  readonly text: string
  /** Whether the step is a warning or an error from the log of the node. */
  readonly isLogLine?: true
}

const maxLines = 30
const maxLogLines = 10
const maxWidth = 160

/** Returns the last steps that are not log lines. */
export const last = (all: ReadonlyArray<Step>): ReadonlyArray<Step> =>
  all.filter(({ isLogLine }) => !isLogLine).slice(-maxLines)

/**
 * Returns the last log lines. They have a limit of their own, because a node warns of a problem only once per minute,
 * and the later actions would displace that warning. Of a line that several nodes have logged, or that one node has
 * repeated, only the latest copy remains.
 */
const lastLogLines = (all: ReadonlyArray<Step>): ReadonlyArray<Step> => {
  const latest = new Map<string, Step>()
  for (const step of all.filter(({ isLogLine }) => isLogLine)) {
    latest.delete(step.text)
    latest.set(step.text, step)
  }
  return [...latest.values()].slice(-maxLogLines)
}

/** Formats the last steps as a table. */
export const format = (all: ReadonlyArray<Step>): string => {
  const selected = new Set([...last(all), ...lastLogLines(all)])
  const shown = all.filter((step) => selected.has(step))
  const total = all.filter(({ isLogLine }) => !isLogLine).length
  const width = Math.max(0, ...shown.map(({ at }) => seconds(at).length))
  return [
    total > maxLines ? `the last ${maxLines} of ${many(total, "step")}:` : "steps:",
    ...shown.map(({ at, isLogLine, node, text }) => {
      const line = `  ${seconds(at).padStart(width)}  ${node === "" ? "" : `${node} `}${text.replace(/\s+/g, " ")}`
      // Do not cut a log line, because its remedy comes last.
      return line.length > maxWidth && !isLogLine ? `${line.slice(0, maxWidth - 1)}…` : line
    })
  ].join("\n")
}
