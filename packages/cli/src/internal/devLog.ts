/** Formats the output of the command `dev`: the log lines of its processes, and its own messages. */
import * as Escape from "./escape.ts"
import { count, padEnd, type Screen, type Style, widest, wrap } from "./layout.ts"
import type { View } from "./output.ts"
import type { Ending } from "./processes.ts"

export interface Child {
  readonly name: string
  readonly pid: number
}

interface ReadyChild extends Child {
  /** The URL of the server of this process, if it has one. */
  readonly url: string | undefined
}

export type Entry =
  | { readonly _tag: "Starting"; readonly program: string; readonly nodes: number; readonly dashboard: string }
  | { readonly _tag: "Line"; readonly name: string; readonly line: string }
  | { readonly _tag: "Waiting"; readonly dashboard: string }
  | {
    readonly _tag: "Ready"
    /** The URL of the port that forwards to all processes. Absent if the program has no server. */
    readonly url?: string | undefined
    readonly dashboard: string
    readonly nodes: ReadonlyArray<ReadyChild>
  }
  /** `status` is an exit code, or the name of a signal. */
  | { readonly _tag: "Ended"; readonly name: string; readonly status: number | string }
  | { readonly _tag: "Stopping" }
  /** `isOrderly` is false if the command has to kill some processes. */
  | { readonly _tag: "Stopped"; readonly isOrderly: boolean }

/** Returns the `status` of an entry `Ended`, as the JSON output shows it. */
export const statusOf = (ending: Ending): number | string => {
  switch (ending._tag) {
    case "Exited":
      return ending.code
    case "Killed":
      return ending.signal
    case "Unknown":
      return "an unknown cause"
  }
}

/** `NodeRuntime.runMain` ends with the code 130 after a signal, also if its program has stopped in an orderly way. */
export const isNormalEnd = (status: number | string): boolean => status === 0 || status === 130

/** Escapes an entry for the terminal. A log line comes from the user's own program, so it keeps its length and its text. */
export const escape = (entry: Entry): Entry =>
  entry._tag === "Line" ? { ...entry, line: Escape.controls(entry.line) } : Escape.deep(entry)

/** The colours for the names of the processes. Red and yellow are left out, because they mark errors and warnings. */
const colors: ReadonlyArray<Style> = [
  "cyan",
  "magenta",
  "green",
  "blueBright",
  "cyanBright",
  "magentaBright",
  "greenBright"
]

/**
 * Matches the annotations at the end of a node's log line, such as `{ node: 'node-1' }`. They are removed, because the
 * prefix and the message of the line already contain the same information.
 */
const nodeAnnotations = / \{ node: '[^']*'(, (event|member|seed): '[^']*')* \}$/

const styleOfLevel = (level: string): Style => {
  if (level === "WARN") return "yellow"
  return /ERROR|FATAL/.test(level) ? "red" : "dim"
}

/**
 * Shortens the prefix of Effect's default logger, and colours the level. For example, `[14:05:00.123] WARN (#7):`
 * becomes `14:05:00 WARN`. The level `INFO` is left out.
 */
const showLine = (line: string, { paint }: Screen): string =>
  line.replace(nodeAnnotations, "").replace(
    /^\[([\d:]{8})\.\d+\] ([A-Z]+) \(#\d+\):?/,
    (_, time: string, level: string) => {
      const mark = level === "INFO" ? "" : ` ${paint(styleOfLevel(level), level)}`
      return paint("dim", time) + mark
    }
  )

/** @param names the names of all processes, which decide the colour of each one and the width of the first column */
export const show = (names: ReadonlyArray<string>): View<Entry> => (entry, screen) => {
  const { paint } = screen
  const colored = (name: string, text: string) => paint(colors[names.indexOf(name) % colors.length]!, text)
  const prefix = (name: string) => colored(name, `${padEnd(name, widest(names))} │`)
  const link = (url: string) => paint("underline", url)
  const showProcess = ({ name, pid, url }: ReadyChild) => {
    const address = url === undefined ? "" : `${link(url)}  `
    return `    ${colored(name, padEnd(name, "Dashboard".length))}  ${address}${paint("dim", `pid ${pid}`)}`
  }
  switch (entry._tag) {
    case "Starting":
      return [`Starting ${paint("bold", entry.program)} on ${count(entry.nodes, "node")}.`]
    case "Waiting":
      return [`The cluster is not ready yet. Dashboard: ${link(entry.dashboard)}`]
    case "Line":
      return wrap(screen, `${prefix(entry.name)} `, showLine(entry.line, screen), `${prefix(entry.name)}          `)
    case "Ready":
      return [
        "",
        `  ${paint(["green", "bold"], "✓ The cluster is ready.")} ${paint("dim", "Ctrl-C ends all processes.")}`,
        "",
        ...entry.url === undefined
          ? []
          : [`    ${paint("bold", "Open")}       ${link(entry.url)}  ${paint("dim", "all processes")}`],
        `    ${paint("bold", "Dashboard")}  ${link(entry.dashboard)}`,
        ...entry.nodes.map(showProcess),
        ""
      ]
    case "Ended": {
      const how = typeof entry.status === "string"
        ? `was killed by ${entry.status}`
        : `has ended with code ${entry.status}`
      return [
        `${prefix(entry.name)} ${paint(isNormalEnd(entry.status) ? "dim" : ["red", "bold"], `The process ${how}.`)}`
      ]
    }
    case "Stopping":
      return ["", paint("dim", "Stopping all processes. Another Ctrl-C kills them.")]
    case "Stopped":
      return [
        entry.isOrderly ? paint("dim", "All processes have ended.") : paint("red", "Killing the remaining processes.")
      ]
  }
}
