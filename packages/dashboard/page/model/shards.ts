/** Lists the shards of each group by their host. */
import * as AddOns from "../../src/internal/addOnSections.ts"
import { compareNames } from "../format.ts"
import type { History } from "./history.ts"

/** The first and the last id of consecutive shards. */
export type Run = readonly [first: number, last: number]

export interface Host {
  readonly name: string
  readonly hosted: ReadonlyArray<number>
  /** The shards that have moved to this node within {@link recent}. */
  readonly arrived: ReadonlyArray<number>
}

export interface Group {
  readonly name: string
  readonly total: number
  readonly hosts: ReadonlyArray<Host>
  /** The shards that no answering node hosts. */
  readonly missing: ReadonlyArray<Run>
}

/** The milliseconds for which the page marks a shard that has moved. */
export const recent = 60_000

/** Joins ids into runs, in ascending order. */
export const runsOf = (ids: Iterable<number>): ReadonlyArray<Run> => {
  const runs: Array<[number, number]> = []
  for (const id of [...ids].sort((a, b) => a - b)) {
    const last = runs.at(-1)
    if (last !== undefined && id <= last[1] + 1) last[1] = id
    else runs.push([id, id])
  }
  return runs
}

export const sizeOf = (runs: ReadonlyArray<Run>): number =>
  runs.reduce((sum, [first, last]) => sum + last - first + 1, 0)

/** Works on runs, so that a huge `total` from a hostile node costs nothing. */
const gapsOf = (runs: ReadonlyArray<Run>, total: number): ReadonlyArray<Run> =>
  [...runs, [total + 1, total + 1] as const]
    .map(([first], index): Run => [(runs[index - 1]?.[1] ?? 0) + 1, first - 1])
    .filter(([first, last]) => first <= last)

export const groupsOf = ({ at, overview, placements }: History): ReadonlyArray<Group> => {
  const parts = overview.reports.flatMap(({ document }) =>
    AddOns.shardsOf(document).map((part) => ({ ...part, document }))
  )
  return Array.from(Map.groupBy(parts, ({ group }) => group), ([name, parts]) => {
    const total = Math.max(1, ...parts.map(({ total }) => total))
    const hosts = parts.map(({ document, ...part }): Host => {
      const hosted = part.hosted.filter((id) => id >= 1 && id <= total)
      const arrived = hosted.filter((id) => {
        const placement = placements.get(name)?.get(id)
        return placement?.node === document.name && placement.movedAt !== undefined && at - placement.movedAt < recent
      })
      return { name: document.name, hosted, arrived }
    }).sort((a, b) => compareNames(a.name, b.name))
    return { name, total, hosts, missing: gapsOf(runsOf(hosts.flatMap(({ hosted }) => hosted)), total) }
  }).sort((a, b) => compareNames(a.name, b.name))
}
