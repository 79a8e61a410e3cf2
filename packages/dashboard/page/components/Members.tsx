import { useState } from "react"
import { sectionsOf, showMetadata } from "../../src/internal/metadataText.ts"
import * as Format from "../format.ts"
import type { Node, Seen } from "../model/nodes.ts"
import { Card, type Column, Empty, Icon, Name, State, Table, type Tone } from "./basics.tsx"

export const toneOf: Record<Seen, Tone> = {
  Alive: "good",
  Suspect: "warning",
  Dead: "bad",
  Left: "off",
  Unknown: "off"
}

/** With more nodes, the table gets a filter, and shows the nodes with problems first. */
const maxPlain = 8

/** The worst status that another node reports for this node. */
const worstOf = ({ isGone, seenAs, view }: Node): Seen =>
  (["Dead", "Suspect", "Left"] as const).find((status) => seenAs[status] > 0)
    ?? (!isGone && (seenAs.Unknown > 0 || (view === undefined && seenAs.Alive === 0)) ? "Unknown" : "Alive")

export const SeenAs = ({ node }: { readonly node: Node }) => {
  const status = worstOf(node)
  const observers = Object.values(node.seenAs).reduce((sum, count) => sum + count)
  return (
    <State tone={toneOf[status]}>
      {status}
      {!node.isGone && node.seenAs[status] < observers && (
        <span className="muted">{` for ${node.seenAs[status]} of ${observers}`}</span>
      )}
    </State>
  )
}

/** Shows whether the node is ready. If its data is old, shows the age instead. */
export const Answer = ({ at, node }: { readonly node: Node; readonly at: number }) => {
  const { isGone, report, view } = node
  // Nobody expects an answer from a node that has left.
  if (isGone && worstOf(node) === "Left") return <span className="muted">–</span>
  if (view === undefined) {
    const text = report === undefined ? "No answer" : `Unresponsive for ${Format.age(at - report.receivedAt)}`
    return <State tone={isGone ? "off" : "warning"}>{text}</State>
  }
  return report!.document.notReady.length === 0
    ? <State tone="good">Ready</State>
    : <State tone="warning">Not ready</State>
}

/** What each finding adds to the urgency of a node. A large table lists the most urgent nodes first. */
const weights = { noAnswer: 4, eachProblem: 2, notAlive: 1, notReady: 1 }

const urgencyOf = (node: Node): number => {
  // A node that has left on purpose comes last, even after the healthy nodes.
  const hasLeft = node.isGone && node.seenAs.Dead === 0
  if (hasLeft) return -1
  let urgency = weights.eachProblem * node.problems.length
  if (node.view === undefined) urgency += weights.noAnswer
  if (worstOf(node) !== "Alive") urgency += weights.notAlive
  if (node.report?.document.notReady.length !== 0) urgency += weights.notReady
  return urgency
}

/** The node's document, unless it is old. */
const current = ({ report, view }: Node) => view && report?.document

/** Ignores an old document, because it would still list a dead worker in its pools. */
const metadataOf = (node: Node) => current(node)?.metadata

/** Returns the text in which the filter searches. It also has the metadata that the table leaves out. */
const searchTextOf = (node: Node): string => {
  const sections = sectionsOf(metadataOf(node)).map(([section, value]) => `${section}=${value}`)
  return [node.name, node.address, node.zone, ...sections].join(" ").toLowerCase()
}

/** A node that does not answer has no known uptime. */
export const uptimeOf = (node: Node): string | undefined => {
  const document = current(node)
  return document && Format.age(document.writtenAt - document.startedAt)
}

const listMetadata = (node: Node) => {
  const sections = showMetadata(metadataOf(node))
  return sections.length > 0 && (
    <ul className="metadata" aria-label={`Metadata of ${node.name}`}>
      {sections.map((section, index) => <li key={index}>{section}</li>)}
    </ul>
  )
}

const zoneColumn: Column<Node> = { title: "Zone", className: "minor", cell: ({ zone }) => zone && <Name>{zone}</Name> }

export const Members = ({ at, nodes, onSelect }: {
  readonly nodes: ReadonlyArray<Node>
  readonly at: number
  readonly onSelect: (name: string) => void
}) => {
  const [filter, setFilter] = useState("")
  const isLarge = nodes.length > maxPlain
  const hasZones = nodes.some(({ zone }) => zone !== undefined)
  const matches = (node: Node) => searchTextOf(node).includes(filter.toLowerCase())
  const rows = isLarge ? nodes.filter(matches).sort((a, b) => urgencyOf(b) - urgencyOf(a)) : nodes
  const columns: ReadonlyArray<Column<Node>> = [
    {
      title: "Node",
      cell: ({ name, problems }) => (
        <span className="state">
          <button type="button" className="link" onClick={() => onSelect(name)}>
            <Name>{name}</Name>
          </button>
          {problems.length > 0 && <Icon tone="warning" label={Format.plural(problems.length, "problem")} />}
        </span>
      )
    },
    { title: "Others see it as", cell: (node) => <SeenAs node={node} /> },
    { title: "It reports", cell: (node) => <Answer node={node} at={at} /> },
    {
      title: "Address",
      className: "minor",
      cell: ({ address }) =>
        address && (
          <span className="muted">
            <Name>{address}</Name>
          </span>
        )
    },
    ...hasZones ? [zoneColumn] : [],
    { title: "Uptime", className: "number minor", cell: uptimeOf },
    { title: "Connections", className: "number minor", cell: (node) => current(node)?.connections.length },
    {
      title: "Recent stall",
      className: "number minor",
      cell: (node) => {
        const document = current(node)
        const stalls = document?.stalls.filter(({ at }) => at > document.writtenAt - 60_000) ?? []
        return stalls.length === 0
          ? undefined
          : Format.millis(stalls.reduce((max, { millis }) => Math.max(max, millis), 0))
      }
    }
  ]
  const gone = nodes.filter(({ isGone }) => isGone).length
  return (
    <Card
      title="Members"
      span={4}
      note={Format.plural(nodes.length - gone, "node") + (gone > 0 ? ` · ${Format.count(gone)} gone` : "")}
      actions={isLarge && (
        <input
          type="search"
          aria-label="Filter the members"
          placeholder={hasZones ? "Name, address, zone, metadata" : "Name, address or metadata"}
          value={filter}
          onChange={({ target }) => setFilter(target.value)}
        />
      )}
    >
      {rows.length === 0 ?
        <Empty>{nodes.length === 0 ? "No node is known." : "No member matches the filter."}</Empty> :
        (
          <Table
            label="List of the members"
            columns={columns}
            rows={rows}
            below={listMetadata}
            keyOf={({ name }) => name}
            rowClass={({ view }) => view === undefined ? "old" : undefined}
          />
        )}
    </Card>
  )
}
