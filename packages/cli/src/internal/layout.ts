/**
 * Formats text for a terminal: colours, wrapping, tables and units. The text must already be escaped by `escape.ts`.
 */
import { Durations } from "@effect-gossip/core/internal"
import { shorten } from "@effect-gossip/dashboard/internal"
import { displayWidth } from "effect/cli/CliOutput"
import { styleText } from "node:util"

export type Style = Parameters<typeof styleText>[0]

export interface Screen {
  /** The number of columns. It is `Infinity` for a file or a pipe. */
  readonly width: number
  readonly paint: (style: Style, text: string) => string
}

export const screen = (width: number, hasColor: boolean): Screen => ({
  width,
  paint: (style, text) => hasColor ? styleText(style, text, { validateStream: false }) : text
})

export const padEnd = (text: string, width: number): string =>
  text + " ".repeat(Math.max(0, width - displayWidth(text)))

export const widest = (texts: ReadonlyArray<string>): number =>
  texts.reduce((width, text) => Math.max(width, displayWidth(text)), 0)

export const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? "" : "s"}`

/** Lists the first `limit` names and counts the others, as in `a, b, c and 2 more`. */
export const listNames = (names: ReadonlyArray<string>, limit = 3): string => {
  // Show a single further name too, because "and 1 more" would not be shorter.
  const shown = names.slice(0, names.length > limit + 1 ? limit : undefined).map((name) => shorten(name))
  return shown.join(", ") + (shown.length < names.length ? ` and ${names.length - shown.length} more` : "")
}

/** Orders `node-2` before `node-10`. */
export const compareNames = new Intl.Collator("en", { numeric: true }).compare

/**
 * Breaks a text into lines at spaces. The first line starts with `lead`, and the others with `nextLead`. The default of
 * `nextLead` is as many spaces as `lead` is wide.
 */
export const wrap = ({ width }: Screen, lead: string, text: string, nextLead?: string): Array<string> => {
  if (width === Infinity) return [lead + text]
  const indent = nextLead ?? " ".repeat(displayWidth(lead))
  const lines: Array<string> = []
  const [firstWord = "", ...words] = text.split(" ")
  let line = lead + firstWord
  let used = displayWidth(line)
  for (const word of words) {
    if (used + 1 + displayWidth(word) <= width) {
      line += ` ${word}`
      used += displayWidth(` ${word}`)
    } else {
      lines.push(line)
      line = indent + word
      used = displayWidth(line)
    }
  }
  return [...lines, line]
}

export const table = (
  { paint }: Screen,
  titles: ReadonlyArray<string>,
  rows: ReadonlyArray<ReadonlyArray<string>>
): Array<string> => {
  const all = [titles.map((title) => paint("dim", title)), ...rows]
  const widths = titles.map((_, column) => widest(all.map((row) => row[column]!)))
  return all.map((row) => row.map((cell, column) => padEnd(cell, widths[column]!)).join("  ").trimEnd())
}

const units = ["d", "h", "min", "s"].map((unit) => ({ unit, size: Durations.millisOfUnit(unit)! }))

/** Uses the largest unit that fits twice. For example, 90,000 gives `90 s`, and 120,000 gives `2 min`. */
export const duration = (millis: number): string => {
  const { size, unit } = units.find(({ size }) => millis >= 2 * size) ?? { unit: "ms", size: 1 }
  const decimals = millis < 10 ? 1 : 0
  return `${Number((millis / size).toFixed(decimals))} ${unit}`
}

export const bytes = (size: number): string => {
  if (size < 1000) return count(size, "byte")
  // From 999,950 bytes on, the rounding would give `1000.0 kB`.
  return size < 999_950 ? `${(size / 1e3).toFixed(1)} kB` : `${(size / 1e6).toFixed(1)} MB`
}

/** The local time of day, such as `14:05:00`. */
export const clockTime = (at: number): string => new Date(at).toLocaleTimeString("en-GB").slice(0, 8)
