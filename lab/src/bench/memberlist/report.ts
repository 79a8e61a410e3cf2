/** The rows of `pnpm bench memberlist`, and their table. */
import { Record } from "effect"
import { count, table } from "../../shared/table.ts"
import { messageSize } from "./cluster.ts"
import { messageSeconds, type Options, type Samples } from "./scenarios.ts"

const message = `A message of ${messageSize} bytes`
const membership = "Time until all processes know"
const idle = "An idle process"

const rows = {
  messageTime: { section: message, title: "time until all have it", unit: "ms" },
  messageBytes: { section: message, title: `bytes of all, in ${messageSeconds} s`, unit: "kB" },
  killed: { section: membership, title: "of a killed process", unit: "s" },
  frozen: { section: membership, title: "of a frozen process", unit: "s" },
  join: { section: membership, title: "of a new process", unit: "s" },
  idleCpu: { section: idle, title: "CPU time", unit: "ms/s" },
  idleMemory: { section: idle, title: "resident memory", unit: "MB" },
  idleBytes: { section: idle, title: "sent bytes", unit: "B/s" }
} satisfies Record<keyof Samples, { readonly section: string; readonly title: string; readonly unit: string }>

const round = (value: number): number => Number(value.toPrecision(3))

const summarize = (samples: ReadonlyArray<number>) => {
  const sorted = samples.toSorted((a, b) => a - b)
  const median = (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2
  return { median: round(median), min: round(sorted[0]!), max: round(sorted.at(-1)!), samples: samples.map(round) }
}

/** Returns the median and the range of each row, for both libraries. */
export const compare = (gossip: Samples, memberlist: Samples) =>
  Record.map(rows, ({ unit }, name) => ({
    unit,
    gossip: summarize(gossip[name]),
    memberlist: summarize(memberlist[name])
  }))

type Figures = ReturnType<typeof compare>
type Row = Figures[keyof Figures]

/** Names the library with the lower figures, unless the two ranges overlap. */
const winnerOf = ({ gossip, memberlist }: Row): string => {
  if (gossip.max < memberlist.min) return "effect-gossip"
  return memberlist.max < gossip.min ? "memberlist" : "unclear"
}

const format = (value: number): string => value.toLocaleString("en", { maximumSignificantDigits: 3 })

export const tableOf = (figures: Figures, { idle, processes, trials }: Options) => {
  const columnOf = (name: string, library: "gossip" | "memberlist") => {
    const medianWidth = Math.max(...Object.values(figures).map((row) => format(row[library].median).length))
    const words = (row: Row) => {
      const { max, median, min } = row[library]
      return `${format(median).padStart(medianWidth)} ${row.unit.padEnd(4)} (${format(min)} to ${format(max)})`
    }
    return { name, words }
  }
  return table({
    title: `effect-gossip and memberlist, with ${processes} processes each, on the loopback interface`,
    rows: Record.keys(rows).map((name) => ({ ...rows[name], ...figures[name] })),
    section: ({ section }) => section,
    columns: [
      { name: "", words: ({ title }) => `  ${title}` },
      columnOf("effect-gossip", "gossip"),
      columnOf("memberlist", "memberlist"),
      { name: "better", words: winnerOf }
    ],
    howToRead: `Lower is better. Each cell has the median and the range of ${count(trials, "trial")}, ` +
      `of ${2 * trials} joins, or of the ${processes} idle processes in ${idle} s. If the ranges overlap, the row ` +
      "is unclear. The frozen process is the fairer row for a lost machine. After a message, our nodes also compare " +
      "their recent messages for a minute, which its row covers only in part. docs/growth.md says why the figures differ."
  })
}
