/**
 * Formats the text report of a run. Each line is one "step" of the test. The steps are the actions of the application,
 * faults, operations, notes and the failure.
 */
import { many, seconds } from "./text.ts"

export interface Step {
  readonly at: number
  /** Name of the node that acts. It is empty for a step of the test itself. */
  readonly node: string
  readonly text: string
}

const maxLines = 30
const maxWidth = 160

/** Returns the steps that {@link format} prints. */
export const last = (all: ReadonlyArray<Step>): ReadonlyArray<Step> => all.slice(-maxLines)

/** Formats the last steps as a table. */
export const format = (all: ReadonlyArray<Step>): string => {
  const shown = last(all)
  const width = Math.max(0, ...shown.map(({ at }) => seconds(at).length))
  return [
    shown.length < all.length ? `the last ${maxLines} of ${many(all.length, "step")}:` : "steps:",
    ...shown.map(({ at, node, text }) => {
      const line = `  ${seconds(at).padStart(width)}  ${node === "" ? "" : `${node} `}${text.replace(/\s+/g, " ")}`
      return line.length > maxWidth ? `${line.slice(0, maxWidth - 1)}…` : line
    })
  ].join("\n")
}
