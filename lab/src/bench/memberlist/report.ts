/** The table and the JSON of `pnpm bench memberlist`. */
import { format, formatSummary, quantile, summarize } from "../../shared/statistics.ts"
import { table } from "../../shared/table.ts"
import type { Row } from "./parts.ts"

/** With fewer samples, the 90th percentile says little more than the maximum, so it is left out. */
const samplesForP90 = 50

const statisticsOf = (samples: ReadonlyArray<number>) => ({
  ...summarize(samples),
  p90: samples.length < samplesForP90 ? undefined : quantile(samples, 0.9),
  samples
})

export const figuresOf = (rows: ReadonlyArray<Row>) =>
  Object.fromEntries(rows.map(({ gossip, memberlist, name, unit }) => [
    name,
    { unit, gossip: statisticsOf(gossip), memberlist: statisticsOf(memberlist) }
  ]))

const cellOf = (samples: ReadonlyArray<number>): string => {
  const { p90, ...summary } = statisticsOf(samples)
  return p90 === undefined ? formatSummary(summary) : `${formatSummary(summary)}, p90 ${format(p90)}`
}

export const tableOf = (title: string, rows: ReadonlyArray<Row>) =>
  table({
    title,
    rows,
    section: ({ section }) => section,
    columns: [
      { name: "", words: (row) => `  ${row.title} (${row.unit})` },
      { name: "effect-gossip", words: (row) => cellOf(row.gossip) },
      { name: "memberlist", words: (row) => cellOf(row.memberlist) }
    ],
    howToRead: "Lower is better. A cell has the median and the range of the messages, of the trials, or of the idle " +
      "processes. Only effect-gossip repairs the loss of a direct message. The frozen process is the fairer row for a " +
      "lost machine. docs/performance.md says why the figures differ."
  })
