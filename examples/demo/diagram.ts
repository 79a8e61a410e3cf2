/** Draws the demo as a sequence diagram: each process is a lane, and time runs down. */
import { styleText } from "node:util"
import type { Condition } from "./cluster.ts"

export type Color = "green" | "yellow" | "red" | "blue" | "cyan" | "dim"

/**
 * The line of a running process. It is `thin` (│) if the process lacks the rumor or the write, and `thick` (┃) if the
 * process has it. It is `double` (║) if the process has the rumor, but does not spread it.
 */
export type Stroke = "thin" | "thick" | "double"

export interface Lane {
  readonly name: string
  /** `undefined` before the process has started. */
  readonly condition: Condition | undefined
  readonly stroke: Stroke
}

/** One line of the diagram, which shows one event. */
export interface Row {
  /** At most 38 characters. */
  readonly text: string
  readonly color: Color
  /** The processes that get the `mark`. */
  readonly at: ReadonlyArray<string>
  /** The symbol that is drawn in the lanes of `at`. Default: a dot. */
  readonly mark?: string
  /** The process at which an arrow to the mark begins. */
  readonly from?: string
  /** Replaces the time in the margin. */
  readonly label?: string
}

export const paint = (style: Color | "bold", text: string): string => styleText(style, text, { validateStream: false })

/** Formats milliseconds as seconds with one decimal. */
export const seconds = (millis: number): string => `${(millis / 1000).toFixed(1)} s`

const margin = 8

/** Returns the title of a step in the margin, and its explanation beside it. */
export const heading = (title: string, about: string): string =>
  `${paint("bold", title.padStart(margin))}  ${about.replaceAll("\n", `\n${" ".repeat(margin + 2)}`)}`

/** Returns the width of one lane, in columns. The margin and the text need 50 of the terminal's columns. */
export const widthOf = (lanes: number, columns: number): number =>
  Math.min(5, Math.floor((Math.max(80, columns) - 50) / (lanes - 0.5)))

/** Returns the names above their lanes, if they fit. */
export const header = (names: ReadonlyArray<string>, width: number): ReadonlyArray<string> =>
  width <= names.at(-1)!.length
    ? []
    : [" ".repeat(margin + 2) + paint("dim", names.map((name) => name.padEnd(width)).join("").trim())]

const strokes = { thin: paint("dim", "│"), thick: paint("cyan", "┃"), double: paint("blue", "║") }

const lifeline = ({ condition, stroke }: Lane): string => {
  if (condition === "paused") return paint("dim", "┊")
  if (condition !== "running" && condition !== "leaving") return " "
  return strokes[stroke]
}

export const line = (lanes: ReadonlyArray<Lane>, width: number, time: number, row: Row): string => {
  const { at, color, from, label = seconds(time), mark = "●", text } = row
  const cells = lanes.flatMap((lane) =>
    Array.from({ length: width }, (_, column) => {
      if (column > 0) return " "
      return at.includes(lane.name) ? paint(color, mark) : lifeline(lane)
    })
  )
  if (from !== undefined) {
    const columnOf = (name: string) => width * lanes.findIndex((lane) => lane.name === name)
    const [start, end] = [columnOf(from), columnOf(at[0]!)]
    const step = Math.sign(end - start)
    cells[start] = paint(color, step > 0 ? "┠" : "┨")
    const arrowhead = step > 0 ? "►" : "◄"
    for (let column = start + step; column !== end; column += step) {
      cells[column] = paint(color, column + step === end ? arrowhead : "─")
    }
  }
  const drawing = cells.slice(0, (lanes.length - 1) * width + 1).join("")
  return `${paint("dim", label.padStart(margin))}  ${drawing}  ${color === "dim" ? paint(color, text) : text}`
}
