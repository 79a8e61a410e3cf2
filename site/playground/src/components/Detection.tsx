/** How the cluster detects the latest crash. */
import { Card, Figures, Icon, State } from "../../../../packages/dashboard/page/components/basics.tsx"
import { decimal } from "../../../../packages/dashboard/page/format.ts"
import { type Crash, type Opinion, pointMillis } from "../run/crash.ts"
import { nameOf, type Settings } from "../run/scenario.ts"
import { detectors } from "./detectors.ts"
import { Plot } from "./Plot.tsx"

const seconds = (millis: number) => `${(millis / 1000).toFixed(1)} s`

/** The time axis grows by this many points, so that it does not move all the time. */
const stride = 10_000 / pointMillis

const Outcome = ({ crash }: { readonly crash: Crash | undefined }) => {
  if (crash === undefined) return <State tone="off">No crash yet. A crashed node tells nobody.</State>
  const { known, suspected } = crash.milestones
  const name = nameOf(crash.node)
  return known !== undefined
    ? <State tone="good">The cluster has detected the crash of {name} in {seconds(known.after)}.</State>
    : suspected !== undefined
    ? <State tone="warning">{name} is under suspicion.</State>
    : <State tone="info">{name} has crashed, and no node suspects it yet. Select 4× to wait less.</State>
}

export const Detection = ({ crash, settings }: { readonly settings: Settings; readonly crash: Crash | undefined }) => {
  const { dead, steps, suspect } = detectors[settings.detector]
  const observations = [...crash?.observations.values() ?? []]
  const having = (opinion: Opinion) =>
    crash === undefined ? "–" : String(observations.filter((each) => each.opinion === opinion).length)
  const phis = observations.flatMap(({ phi }) => phi ?? [])
  const curve = crash?.curve ?? []
  const points = Array.from({ length: Math.max(1, Math.ceil(curve.length / stride)) * stride + 1 }, (_, index) => index)
  const name = crash === undefined ? "the peer" : nameOf(crash.node)
  const texts = { ...steps, known: () => `All nodes list ${name} as ${dead}.` }

  return (
    <Card title="Detection" span={2} note="What the other nodes believe">
      <div className="body outcome detection">
        <p role="status">
          <Outcome crash={crash} />
        </p>
        <Figures
          figures={[
            ["Say alive", having("Alive")],
            [`Say ${suspect}`, having("Suspect")],
            [`Say ${dead}`, having("Dead")],
            ...settings.detector === "phi"
              ? [["Highest φ", phis.length === 0 ? "–" : Math.max(...phis).toFixed(1)] as const]
              : []
          ]}
        />
        <Plot
          label="The number of nodes that suspect the crashed node or list it as dead, over the time since the crash"
          height={140}
          x={points.map((index) => index * pointMillis / 1000)}
          series={[
            { label: dead, values: points.map((index) => curve[index]?.dead ?? null) },
            { label: `${suspect} or ${dead}`, values: points.map((index) => curve[index]?.noticed ?? null) },
            { label: "all", values: points.map(() => crash === undefined ? settings.nodes - 1 : observations.length) }
          ]}
          formatX={(value) => `${decimal(value)} s`}
          formatY={decimal}
        />
        <ol className="milestones" aria-label="Steps of the detection">
          {(["asked", "suspected", "declared", "known"] as const).map((step) => {
            const reached = crash?.milestones[step]
            return (
              <li key={step} className={reached === undefined ? "muted" : undefined}>
                <Icon
                  tone={reached === undefined ? "off" : "good"}
                  label={reached === undefined ? "not yet" : "done"}
                />
                <span>{texts[step](reached === undefined ? "A node" : nameOf(reached.node), name)}</span>
                <time>{reached && seconds(reached.after)}</time>
              </li>
            )
          })}
        </ol>
      </div>
    </Card>
  )
}
