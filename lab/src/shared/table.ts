/** Prints figures as tables. The types require all that a reader needs: a title, units, and how to read the table. */
import type { Brand } from "effect"

export interface Table<Row> {
  /** The subject and the sizes of the experiment, in plain words. */
  readonly title: string
  readonly rows: ReadonlyArray<Row>
  readonly columns: ReadonlyArray<Column<Row>>
  /** One sentence that tells a newcomer what to look for. */
  readonly howToRead: string
  /** Groups the rows under headings. */
  readonly section?: (row: Row) => string
}

/** A column has either figures with a unit, or words. */
export type Column<Row> =
  | { readonly name: string; readonly unit: string; readonly figure: (row: Row) => string | number }
  | { readonly name: string; readonly words: (row: Row) => string }

/** The text of a table. Only {@link table} returns one. */
export type Formatted = string & Brand.Brand<"Formatted">

/** Formats a table. Words are aligned to the left, and figures to the right. */
export const table = <Row>({ columns, howToRead, rows, section, title }: Table<Row>): Formatted => {
  const laidOut = columns.map((column) => layOut(column, rows))
  const line = (cells: ReadonlyArray<string>) => cells.join("  ").trimEnd()
  const across = (at: number) => line(laidOut.map((cells) => cells[at]!))
  const head = Array.from({ length: headLines }, (_, at) => across(at)).filter((text) => text !== "")
  const body = rows.flatMap((row, at) => {
    const isFirst = section !== undefined && (at === 0 || section(row) !== section(rows[at - 1]!))
    return [...isFirst ? [...at > 0 ? [""] : [], section(row)] : [], across(headLines + at)]
  })
  const notes = body.some((text) => text.includes("±")) ? ["± is the standard error of the mean over the runs."] : []
  return [...wrap(title, proseWidth), "", ...head, ...body, "", ...wrap(howToRead, proseWidth), ...notes]
    .join("\n") as Formatted
}

const proseWidth = 100

/** A name takes at most this many lines. The unit and a rule follow. */
const nameLines = 3
const headLines = nameLines + 2

/** Returns all lines of a column, with equal widths. */
const layOut = <Row>(column: Column<Row>, rows: ReadonlyArray<Row>): ReadonlyArray<string> => {
  const isWords = "words" in column
  const cells = isWords ? rows.map(column.words) : alignErrors(rows.map((row) => String(column.figure(row))))
  const unit = isWords ? [] : [`(${column.unit})`]
  let width = widest([...cells, ...unit, ...column.name.split(" ")])
  while (wrap(column.name, width).length > nameLines) width++
  const head = [...wrap(column.name, width), ...unit, "─".repeat(width)]
  return [...Array<string>(headLines - head.length).fill(""), ...head, ...cells]
    .map((text) => isWords ? text.padEnd(width) : text.padStart(width))
}

/** Pads the standard errors, so that the means end in one line. */
const alignErrors = (cells: ReadonlyArray<string>): ReadonlyArray<string> => {
  const errorOf = (cell: string) => / ±.*/.exec(cell)?.[0] ?? ""
  const width = widest(cells.map(errorOf))
  return cells.map((cell) => cell + " ".repeat(width - errorOf(cell).length))
}

const widest = (texts: ReadonlyArray<string>): number => Math.max(0, ...texts.map(({ length }) => length))

const wrap = (text: string, width: number): ReadonlyArray<string> =>
  text.match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S+`, "g")) ?? []

/** Formats a number with its noun: "1 run", "1,000 nodes". */
export const count = (number: number, one: string, many = `${one}s`): string =>
  `${number.toLocaleString("en")} ${number === 1 ? one : many}`

/** Formats a share from 0 to 1 as a percentage, without the sign. */
export const percent = (share: number): number => Number((share * 100).toPrecision(6))

/** Formats milliseconds as seconds. */
export const seconds = (millis: number | null): string => millis === null ? "never" : (millis / 1000).toFixed(1)

/** Formats a rate. */
export const rate = (value: number): string =>
  value === 0 ? "0" : value >= 100 ? value.toFixed(0) : value >= 1 ? value.toFixed(1) : value.toPrecision(2)
