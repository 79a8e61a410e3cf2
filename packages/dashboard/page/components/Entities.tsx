/** The durable entities by type, and the time of their commits. */
import * as Format from "../format.ts"
import { commitTimesOf, summaryOf, typesOf } from "../model/entities.ts"
import { type History, lineOf } from "../model/history.ts"
import { Card, Empty, Figures, FullName, State, Table } from "./basics.tsx"
import { Chart } from "./Chart.tsx"

const maxTypes = 256

const overdue = (count: number) => count > 0 ? <State tone="warning">{Format.count(count)}</State> : "0"

const optional = (value: number | undefined, format: (value: number) => string) =>
  value === undefined ? undefined : format(value)

interface Props {
  readonly history: History
  readonly types: ReadonlyArray<string>
}

const Types = ({ history, types }: Props) => {
  const all = summaryOf(history, types)
  return (
    <Card title="Durable entities" span={4} note="Sums over all nodes">
      <div className="body totals">
        <Figures
          figures={[
            ["In memory", Format.count(all.active)],
            ["Commit time", optional(all.commitTime, Format.millis) ?? "–"],
            ["Overdue entities", overdue(all.overdueTimers)],
            ["Refused writes", Format.count(all.refusedWrites)]
          ]}
        />
      </div>
      <Table
        label="List of the entity types"
        rows={types.map((type) => ({ type, ...summaryOf(history, [type]) }))}
        columns={[
          { title: "Type", cell: ({ type }) => <FullName>{type}</FullName> },
          { title: "In memory", className: "number", cell: ({ active }) => Format.count(active) },
          { title: "Commits/s", className: "number minor", cell: (row) => optional(row.commitRate, Format.decimal) },
          { title: "Commit time", className: "number minor", cell: (row) => optional(row.commitTime, Format.millis) },
          { title: "Overdue entities", className: "number", cell: (row) => overdue(row.overdueTimers) },
          { title: "Refused writes", className: "number", cell: (row) => Format.count(row.refusedWrites) }
        ]}
      />
      <p className="footnote">
        An entity is overdue if one of its timers or tasks is. The store refuses a write if the entity has moved to
        another node.
      </p>
    </Card>
  )
}

const CommitTime = ({ history, types }: Props) => {
  const line = lineOf(history, (rates) => commitTimesOf({ rates }, types))
  const measured = line.filter(({ value }) => value !== null)
  return (
    <Card title="Commit time" span={2} note="Until the store has answered">
      {measured.length < 2 ? <Empty>The chart starts after a few commits.</Empty> : (
        <div className="body">
          <Chart
            label="The mean time of a commit"
            x={line.map(({ at }) => at)}
            series={[{ label: "mean", values: line.map(({ value }) => value) }]}
            formatX={Format.timeOfDay}
            formatY={Format.millis}
            height={types.length > 1 ? 130 : 100}
            isTime
          />
        </div>
      )}
    </Card>
  )
}

/** Shows nothing in a cluster without durable entities. */
export const Entities = ({ history }: { readonly history: History }) => {
  const types = typesOf(history).slice(0, maxTypes)
  return types.length > 0 && (
    <>
      <Types history={history} types={types} />
      <CommitTime history={history} types={types} />
    </>
  )
}
