/** One strip for each host. A shard has the same place in each strip, so a move is a change of the row. */
import type { ReactNode } from "react"
import * as Format from "../format.ts"
import { type Group, type Run, runsOf, sizeOf } from "../model/shards.ts"
import { Card, Empty, Name, Scroll, State } from "./basics.tsx"

const maxGroups = 20

const pathOf = (runs: ReadonlyArray<Run>): string =>
  runs.map(([first, last]) => `M${first - 1} 0H${last}v1H${first - 1}z`).join("")

const Strip = ({ children, total }: { readonly total: number; readonly children: ReactNode }) => (
  <svg className="strip" viewBox={`0 0 ${total} 1`} preserveAspectRatio="none" aria-hidden>{children}</svg>
)

const Hosts = ({ group: { hosts, missing, name, total }, hasCaption }: {
  readonly group: Group
  readonly hasCaption: boolean
}) => (
  <table className="hosts" aria-label={`Shards of the group ${name}`}>
    {hasCaption && (
      <caption>
        Group <Name>{name}</Name>
      </caption>
    )}
    <tbody>
      {missing.length > 0 && (
        <tr>
          <th scope="row">
            <State tone="warning">No known host</State>
          </th>
          <td>
            <Strip total={total}>
              <path className="missing" d={pathOf(missing)} />
            </Strip>
          </td>
          <td className="number">{Format.count(sizeOf(missing))}</td>
          <td />
        </tr>
      )}
      {hosts.toSorted((a, b) => hosts.length > 8 ? b.arrived.length - a.arrived.length : 0).map((host, index) => (
        <tr key={index}>
          <th scope="row">
            <Name>{host.name}</Name>
          </th>
          <td>
            <Strip total={total}>
              <path d={pathOf(runsOf(host.hosted))} />
              <path className="arrived" d={pathOf(runsOf(host.arrived))} />
            </Strip>
          </td>
          <td className="number">{Format.count(host.hosted.length)}</td>
          <td className="arrived">{host.arrived.length > 0 && `${Format.count(host.arrived.length)} new`}</td>
        </tr>
      ))}
    </tbody>
  </table>
)

export const Shards = ({ groups, span }: { readonly groups: ReadonlyArray<Group>; readonly span: 4 | 6 }) => {
  const total = groups.reduce((sum, { total }) => sum + total, 0)
  const missing = groups.reduce((sum, { missing }) => sum + sizeOf(missing), 0)
  return (
    <Card
      title="Shards"
      span={span}
      note={groups.length > 0 && `${Format.count(total - missing)} of ${Format.count(total)} hosted`}
      actions={groups.some(({ hosts }) => hosts.some(({ arrived }) => arrived.length > 0)) && (
        <span className="legend">
          <span className="state">
            <i className="swatch info" />Moved in the last minute
          </span>
        </span>
      )}
    >
      {groups.length === 0 ?
        <Empty>No node reports shards.</Empty> :
        (
          <Scroll label="Shards by host">
            {groups.slice(0, maxGroups).map((group) => (
              <Hosts key={group.name} group={group} hasCaption={groups.length > 1} />
            ))}
          </Scroll>
        )}
    </Card>
  )
}
