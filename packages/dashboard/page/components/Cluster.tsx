import { memo } from "react"
import * as AddOns from "../../src/internal/addOnSections.ts"
import { eventsOf, measurementsOf } from "../model/events.ts"
import type { History } from "../model/history.ts"
import { nodesOf } from "../model/nodes.ts"
import { groupsOf } from "../model/shards.ts"
import { Collections, Topics } from "./Data.tsx"
import { Entities } from "./Entities.tsx"
import { Events } from "./Events.tsx"
import { Leases } from "./Leases.tsx"
import { Members } from "./Members.tsx"
import { useNodeDetails } from "./NodeDetails.tsx"
import { Problems } from "./Problems.tsx"
import { type Measuring, Propagation } from "./Propagation.tsx"
import { Shards } from "./Shards.tsx"
import { Views } from "./Views.tsx"

/** All sections of the dashboard. */
export const Cluster = memo(({ history, measuring, staleAge }: {
  readonly history: History
  /** The age of the overview in milliseconds, if it is no longer current. */
  readonly staleAge: number | undefined
  readonly measuring?: Measuring | undefined
}) => {
  const { at, overview } = history
  const nodes = nodesOf(history)
  const { details, select } = useNodeDetails(nodes, at, staleAge)
  const hasShards = overview.reports.some(({ document }) => AddOns.usesShards(document))
  const hasLeases = overview.reports.some(({ document }) => AddOns.usesLeases(document))
  return (
    <div className="grid">
      <Problems problems={overview.problems} nodes={nodes} staleAge={staleAge} onSelect={select} />
      <Members nodes={nodes} at={at} onSelect={select} />
      <Views nodes={nodes} />
      <Events events={eventsOf(history)} at={at} />
      <Propagation measurements={measurementsOf(history)} now={at + (staleAge ?? 0)} measuring={measuring} />
      {hasShards && <Shards groups={groupsOf(history)} span={hasLeases ? 4 : 6} />}
      {hasLeases && <Leases overview={overview} hasShards={hasShards} />}
      <Entities history={history} />
      <Topics history={history} />
      <Collections history={history} />
      {details}
    </div>
  )
})
