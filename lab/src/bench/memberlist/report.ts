/** The table and the JSON of `pnpm bench memberlist`. */
import type { Check } from "../../shared/checks.ts"
import { format, formatSummary, quantile, summarize } from "../../shared/statistics.ts"
import { table } from "../../shared/table.ts"
import type { Library, Row } from "./parts.ts"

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

/** Returns the checks of the rows that have a target. */
export const checksOf = (rows: ReadonlyArray<Row>): ReadonlyArray<Check> => {
  const quantileOf = (fraction: number) => (name: string, library: Library): number | undefined => {
    const row = rows.find((row) => row.name === name)
    return row && quantile(row[library], fraction)
  }
  const [medianOf, slowestOf] = [quantileOf(0.5), quantileOf(1)]
  const ratio = (title: string, unit: string, atMost: number, ours?: number, other?: number): ReadonlyArray<Check> =>
    ours === undefined || other === undefined ? [] : [{ title, value: ours / other, unit, atMost }]
  const rumor = "rumorMongeringTime"
  return [
    ...ratio("time of a rumor", "× memberlist", 0.2, medianOf(rumor, "gossip"), medianOf(rumor, "memberlist")),
    ...ratio(
      "time of the slowest rumor",
      "× memberlist",
      0.5,
      slowestOf(rumor, "gossip"),
      slowestOf(rumor, "memberlist")
    ),
    ...ratio(
      "CPU time of a start with the compile cache",
      "× without it",
      0.75,
      medianOf("startCpuWithCache", "gossip"),
      medianOf("startCpu", "gossip")
    )
  ]
}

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
