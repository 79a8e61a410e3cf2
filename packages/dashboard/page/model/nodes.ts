/** Joins the member lists of all documents into one list of nodes. */
import type { Report } from "@effect-gossip/core/Overview"
import type * as Status from "@effect-gossip/core/Status"
import { compareNames } from "../format.ts"
import type { History } from "./history.ts"

/** The status of a member in the list of one node. It is `Unknown` if the list does not contain the member. */
export type Seen = Status.Document["members"][number]["status"] | "Unknown"

export interface Node {
  readonly name: string
  readonly address: string | undefined
  readonly zone: string | undefined
  /** The last report. It is old unless the node has a `view`. */
  readonly report: Report | undefined
  /** The status of each member in the current document of this node. */
  readonly view: ReadonlyMap<string, Seen> | undefined
  /** The reason why the node has not answered. */
  readonly whyUnresponsive: string | undefined
  /** For each status, the number of other nodes that report it for this node. */
  readonly seenAs: Readonly<Record<Seen, number>>
  /** The node does not answer, and no other node lists it as live. */
  readonly isGone: boolean
  readonly problems: ReadonlyArray<Status.Problem>
}

/** Returns the nodes in the order of their names. Nodes that are gone come last. */
export const nodesOf = ({ overview, reports }: History): ReadonlyArray<Node> => {
  const addresses = new Map<string, string | undefined>(overview.unresponsive.map(({ name }) => [name, undefined]))
  const zones = new Map<string, string | undefined>()
  const views = new Map<string, ReadonlyMap<string, Seen>>()
  for (const { document } of overview.reports) {
    for (const { address, name, zone } of document.members) {
      addresses.set(name, address)
      zones.set(name, zone)
    }
    views.set(document.name, new Map(document.members.map(({ name, status }) => [name, status])))
  }
  for (const [name, { document }] of reports) {
    addresses.set(name, document.address)
    zones.set(name, document.members.find((member) => member.name === name)?.zone)
  }
  const reasons = new Map(overview.unresponsive.map(({ name, reason }) => [name, reason]))

  return Array.from(addresses, ([name, address]): Node => {
    const seenAs = { Alive: 0, Suspect: 0, Dead: 0, Left: 0, Unknown: 0 }
    for (const [observer, view] of views) if (observer !== name) seenAs[view.get(name) ?? "Unknown"]++
    return {
      name,
      address,
      zone: zones.get(name),
      report: reports.get(name),
      view: views.get(name),
      whyUnresponsive: reasons.get(name),
      seenAs,
      isGone: !views.has(name) && seenAs.Alive + seenAs.Suspect === 0 && seenAs.Dead + seenAs.Left > 0,
      problems: overview.problems.filter(({ nodes }) => nodes.includes(name))
    }
  }).sort((a, b) => Number(a.isGone) - Number(b.isGone) || compareNames(a.name, b.name))
}

/**
 * Groups the answering nodes that see the same nodes as live. The largest group comes first. A split has one group for
 * each side.
 */
export const sidesOf = (nodes: ReadonlyArray<Node>): ReadonlyArray<ReadonlyArray<Node>> => {
  const answering = nodes.filter(({ view }) => view !== undefined)
  const isLive = (seen: Seen | undefined) => seen === "Alive" || seen === "Suspect"
  const sides = Map.groupBy(answering, ({ view }) => answering.map(({ name }) => +isLive(view!.get(name))).join(""))
  return [...sides.values()].sort((a, b) => b.length - a.length)
}
