/** The spread of the latest message, beside the theory. */
import { memo, useMemo } from "react"
import { Card, Figures, State } from "../../../dashboard/page/components/basics.tsx"
import { Chart } from "../../../dashboard/page/components/Chart.tsx"
import { count, decimal, plural } from "../../../dashboard/page/format.ts"
import { expected } from "../run/methods.ts"
import { nameOf, type Settings } from "../run/scenario.ts"
import type { Frame } from "../run/session.ts"

const horizon = 60

/** Takes the curve as text, so that the chart is drawn only when a value changes. */
const Plot = memo(({ curve, nodes, settings }: {
  readonly settings: Settings
  readonly nodes: number
  readonly curve: string
}) => {
  const measured: ReadonlyArray<number> = JSON.parse(curve)
  const ahead = useMemo(() => expected(settings, nodes, horizon), [settings, nodes])
  const settled = ahead.findIndex((value) => value > ahead.at(-1)! - 0.1)
  const theory = expected(settings, nodes, Math.max(settled + 2, measured.length, 5))
  return (
    <Chart
      label="The number of nodes with the message after each round, in this run and in theory"
      height={250}
      hasPoints
      x={[...theory.keys()]}
      series={[
        { label: "this run", values: theory.map((_, round) => measured[round] ?? null) },
        { label: "theory", values: theory }
      ]}
      formatX={(round) => Number.isInteger(round) ? `round ${round}` : ""}
      formatY={decimal}
    />
  )
})

const Outcome = ({ informed, running, spread }: Pick<Frame, "spread"> & { informed: number; running: number }) => {
  if (spread === undefined) return <State tone="off">No message yet. The curve shows what to expect.</State>
  const rounds = plural(spread.curve.length - 1, "round")
  switch (spread.state) {
    case "Spreading":
      return <State tone="info">Message {spread.number} spreads from {nameOf(spread.origin)}.</State>
    case "Complete":
      return <State tone="good">All running nodes have the message after {rounds}.</State>
    case "Stopped":
      return <State tone="warning">The message has stopped, and has missed {plural(running - informed, "node")}.</State>
  }
}

export const Curve = ({ frame, settings }: { readonly settings: Settings; readonly frame: Frame | undefined }) => {
  const spread = frame?.spread
  const informed = frame?.nodes.filter((state) => state === "Informed").length ?? 0
  const running = frame?.nodes.filter((state) => state !== "Killed").length ?? settings.nodes
  return (
    <Card title="Spread" span={2} note="Nodes with the message">
      <div className="body spread">
        <p role="status">
          <Outcome {...{ spread, informed, running }} />
        </p>
        <Figures
          figures={[
            ["Reached", `${informed} of ${running}`],
            ["Copies", count(spread?.copies ?? 0)],
            ["Requests", count(spread?.requests ?? 0)]
          ]}
        />
        <Plot
          settings={settings}
          nodes={Math.max(1, spread?.nodes ?? running)}
          curve={JSON.stringify(spread?.curve ?? [])}
        />
        <p className="note">
          The theory approximates an average run in the model of Demers et al. 1987, with packet loss but without cuts
          and kills. A single run differs by chance: try another seed.
        </p>
        <p className="note">
          As in the paper, all nodes use only this method, in common rounds. A round lasts one second here. By default,
          effect-gossip forwards a message at once, and repairs losses by anti-entropy.
        </p>
      </div>
    </Card>
  )
}
