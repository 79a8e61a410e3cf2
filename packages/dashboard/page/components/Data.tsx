/** Topics and collections, each with its rates. */
import * as Format from "../format.ts"
import { type History, lineOf, meanRate, meanSeconds, type Point, type Rates, type Stretch } from "../model/history.ts"
import { Card, Empty, FullName, State, Table } from "./basics.tsx"
import { Chart } from "./Chart.tsx"

type Rate = Exclude<keyof Rates, "at" | "millis">

const isBuiltIn = (name: string) => Number(name.startsWith("@effect-gossip/"))

/** The names of the application come first. */
const byName = <A extends { readonly name: string }>(all: ReadonlyArray<A>) =>
  Array.from(Map.groupBy(all, ({ name }) => name), ([name, parts]) => ({ name, parts }))
    .sort((a, b) => isBuiltIn(a.name) - isBuiltIn(b.name) || Format.compareNames(a.name, b.name))

const highest = (values: ReadonlyArray<number>): number => values.reduce((a, b) => Math.max(a, b), 0)

const latest = ({ rates }: History, rate: Rate, name: string): string | undefined => {
  const value = meanRate(rates, (interval) => interval[rate].get(name))
  return value === undefined ? undefined : Format.decimal(value)
}

/** Returns the mean rate of all names together, at the end of each interval. */
const curveOf = (rates: Stretch, rate: Rate): ReadonlyArray<Point> => {
  const totals = new Map(rates.map((interval) => [interval, [...interval[rate].values()].reduce((a, b) => a + b, 0)]))
  return rates.map(({ at }, index) => ({
    at,
    value: meanRate(rates.slice(0, index + 1), (interval) => totals.get(interval)) ?? null
  }))
}

const RateChart = ({ history, label, shown }: {
  readonly label: string
  readonly history: History
  readonly shown: ReadonlyArray<Rate>
}) => {
  const intervals = [...history.earlierRates, history.rates].flat()
  if (intervals.length < 2) return <p className="empty waiting">The chart starts after a few updates.</p>
  const lines = shown.map((rate) => ({ rate, points: lineOf(history, (rates) => curveOf(rates, rate)) }))
  return (
    <div className="body">
      <Chart
        label={label}
        x={lines[0]!.points.map(({ at }) => at)}
        series={lines.map(({ points, rate }) => ({ label: rate, values: points.map(({ value }) => value) }))}
        formatX={Format.timeOfDay}
        formatY={(value) => `${Format.decimal(value)}/s`}
        height={100}
        isTime
      />
    </div>
  )
}

export const Topics = ({ history }: { readonly history: History }) => {
  const topics = byName(history.overview.reports.flatMap(({ document }) => document.topics))
  return (
    <Card
      title="Topics"
      span={3}
      note={topics.length > 0 && `Rates of all nodes together, in the last ${meanSeconds} s`}
    >
      {topics.length === 0 ? <Empty>No node reports a topic.</Empty> : (
        <>
          <RateChart
            label="Messages per second in all topics"
            history={history}
            shown={["delivered", "published"]}
          />
          <Table
            label="List of the topics"
            rows={topics}
            columns={[
              { title: "Topic", cell: ({ name }) => <FullName>{name}</FullName> },
              { title: "Nodes", className: "number minor", cell: ({ parts }) => parts.length },
              { title: "Published/s", className: "number", cell: ({ name }) => latest(history, "published", name) },
              {
                title: "Delivered/s",
                className: "number minor",
                cell: ({ name }) => latest(history, "delivered", name)
              },
              {
                title: "Max. backlog",
                className: "number",
                cell: ({ parts }) => Format.count(highest(parts.map(({ backlog }) => backlog)))
              }
            ]}
          />
        </>
      )}
    </Card>
  )
}

type Replica = History["overview"]["reports"][number]["document"]["collections"][number]

/** Replicas differ for a moment after each write, so a difference is a plain fact here, not a warning. */
const Replicas = ({ replicas }: { readonly replicas: ReadonlyArray<Replica> }) => {
  const syncing = replicas.filter(({ isSynced }) => !isSynced).length
  if (syncing > 0) return <State tone="warning">{syncing} of {replicas.length} syncing</State>
  const digests = replicas.flatMap(({ digest }) => digest ?? [])
  if (digests.length < replicas.length) return <State tone="good">{replicas.length} synced</State>
  const equal = highest(Array.from(Map.groupBy(digests, (digest) => digest).values(), ({ length }) => length))
  return equal === replicas.length
    ? <State tone="good">{equal} equal</State>
    : <State tone="info">{equal} of {replicas.length} equal</State>
}

export const Collections = ({ history }: { readonly history: History }) => {
  const collections = byName(history.overview.reports.flatMap(({ document }) => document.collections))
  return (
    <Card title="Collections" span={3} note={collections.length > 0 && "Maps, CRDTs and presence"}>
      {collections.length === 0 ? <Empty>No node reports a replicated collection.</Empty> : (
        <>
          <RateChart label="Changes per second in all collections" history={history} shown={["changes"]} />
          <Table
            label="List of the collections"
            rows={collections}
            columns={[
              { title: "Collection", cell: ({ name }) => <FullName>{name}</FullName> },
              { title: "Replicas", cell: ({ parts }) => <Replicas replicas={parts} /> },
              {
                title: "Keys",
                className: "number",
                cell: ({ parts }) => Format.count(highest(parts.map(({ keys }) => keys)))
              },
              { title: "Changes/s", className: "number minor", cell: ({ name }) => latest(history, "changes", name) },
              {
                title: "Max. lag",
                className: "number",
                cell: ({ parts }) => {
                  const lags = parts.flatMap(({ lag }) => lag ?? [])
                  return lags.length === 0 ? undefined : Format.millis(highest(lags))
                }
              }
            ]}
          />
        </>
      )}
    </Card>
  )
}
