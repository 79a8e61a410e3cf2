/** The picture of the cluster, with the actions of the visitor. */
import { type CSSProperties, type KeyboardEvent, memo, type ReactNode, useMemo, useState } from "react"
import { Card, State } from "../../../../packages/dashboard/page/components/basics.tsx"
import type { Opinion } from "../run/crash.ts"
import type { Flight } from "../run/flights.ts"
import { type Action, maxSteps, maxTicks, type Settings } from "../run/scenario.ts"
import type { Frame, NodeState } from "../run/session.ts"
import { detectors, phiThreshold } from "./detectors.ts"
import { Flights, looks } from "./Flights.tsx"
import { middleOf, neighbour, place, type Point } from "./layout.ts"

/** How a node is drawn. In the view of a crash, the opinion of a node about the crashed node decides. */
type Look = NodeState | Exclude<Opinion, "Alive">

/** The looks of a view, with their titles. */
type Titles = { readonly [Name in Look]?: string }

const titlesOf = ({ detector, view }: Settings): Titles =>
  view === "spread" ?
    { Waiting: "running", Informed: "has the message", Missed: "missed", Restarted: "restarted", Killed: "killed" } :
    {
      Waiting: "running",
      Suspect: `says ${detectors[detector].suspect}`,
      Dead: `says ${detectors[detector].dead}`,
      Killed: "killed"
    }

const arrowsOf = ({ detector, method, view }: Settings): ReadonlyArray<Flight["kind"]> =>
  view === "crash"
    ? ["Unanswered", ...detector === "swim" ? ["Request" as const] : [], "Suspicion", "Verdict"]
    : ["New", "Lost", "Known", ...method === "default" ? ["Announcement" as const] : [], "Request"]

const lookOf = ({ crash, nodes }: Frame, node: number): Look => {
  if (nodes[node] !== "Waiting") return nodes[node]!
  const opinion = crash?.observations.get(node)?.opinion ?? "Alive"
  return opinion === "Alive" ? "Waiting" : opinion
}

const Dot = memo(({ gauge, isCurrent, isOrigin, node, onAction, onFocus, point, state, title }: {
  readonly node: number
  readonly state: Look
  readonly title: string | undefined
  /** φ, in percent of its threshold. */
  readonly gauge: number | undefined
  readonly point: Point
  readonly isOrigin: boolean
  readonly isCurrent: boolean
  readonly onAction: (action: Action) => void
  readonly onFocus: (node: number) => void
}) => {
  const label = `${state === "Killed" ? "Restart" : "Kill"} node ${node} (${title})`
  return (
    <button
      type="button"
      className={`dot ${state}${isOrigin ? " origin" : ""}${gauge === undefined ? "" : " gauge"}`}
      style={{ left: `${100 * point.x}%`, top: `${100 * point.y}%`, "--gauge": gauge } as CSSProperties}
      title={label}
      aria-label={label}
      tabIndex={isCurrent ? 0 : -1}
      onFocus={() => onFocus(node)}
      onClick={() => onAction({ kind: state === "Killed" ? "start" : "kill", node })}
    >
      {node}
    </button>
  )
})

const Picture = ({ frame, onAction, titles }: {
  readonly frame: Frame
  readonly titles: Titles
  readonly onAction: (action: Action) => void
}) => {
  const { crash, cut, nodes, spread } = frame
  const gaugeOf = (node: number) => {
    const phi = crash?.observations.get(node)?.phi
    return phi === undefined ? undefined : Math.min(100, Math.round(100 * phi / phiThreshold))
  }
  const points = useMemo(() => place(nodes.length, cut), [nodes.length, cut])
  const [current, setCurrent] = useState(0)
  const move = (event: KeyboardEvent) => {
    const next = neighbour(points, current, event.key)
    if (next === undefined) return
    event.preventDefault()
    event.currentTarget.querySelectorAll("button")[next]!.focus()
  }
  return (
    <div
      className="stage"
      role="toolbar"
      aria-label="Nodes. The arrow keys move between them."
      onKeyDown={move}
    >
      {cut !== undefined && <div className="cut" style={{ left: `${100 * middleOf(points, cut)}%` }} />}
      {frame.flights.length > 0 && <Flights frame={frame} points={points} />}
      {nodes.map((_, node) => lookOf(frame, node)).map((state, node) => (
        <Dot
          key={node}
          node={node}
          state={state}
          onAction={onAction}
          title={titles[state]}
          gauge={gaugeOf(node)}
          point={points[node]!}
          isOrigin={spread?.origin === node && state === "Informed" || crash?.node === node}
          isCurrent={current === node}
          onFocus={setCurrent}
        />
      ))}
    </div>
  )
}

const Legend = memo(({ settings }: { readonly settings: Settings }) => (
  <div className="legends">
    <p className="legend">
      {Object.entries(titlesOf(settings)).map(([state, title]) => (
        <span key={state} className="state">
          <i className={`dot ${state}`} />
          {title}
        </span>
      ))}
    </p>
    <p className="legend">
      {arrowsOf(settings).map((kind) => looks[kind]).map(({ colour, dash, title, width }) => (
        <span key={title} className="state">
          <svg width="18" height="4" aria-hidden>
            <path d="M0 2h18" stroke={`var(${colour})`} strokeWidth={width} strokeDasharray={dash.join(" ")} />
          </svg>
          {title}
        </span>
      ))}
    </p>
  </div>
))

const hintOf = ({ done, steps, tick }: Frame): string =>
  tick >= maxTicks || done >= maxSteps
    ? "This run has reached its limit. Select Reset."
    : done < steps.length
    ? `Replaying: ${done} of ${steps.length} steps are done.`
    : "Select a node to kill or restart it."

export const Stage = ({ children, frame, onAction, problem, settings }: {
  readonly settings: Settings
  readonly frame: Frame | undefined
  readonly problem: string | undefined
  readonly onAction: (action: Action) => void
  /** The controls of time. */
  readonly children: ReactNode
}) => {
  const nodes = frame?.nodes ?? []
  const running = [...nodes.keys()].filter((node) => nodes[node] !== "Killed")
  const [title, action]: readonly [string, Action] = settings.view === "crash"
    ? ["Crash a node", { kind: "kill", node: running[running.length >> 1]! }]
    : ["Publish a message", { kind: "publish", node: running[0]! }]
  const killed = [...nodes.keys()].filter((node) => nodes[node] === "Killed")
  const isCut = frame?.cut !== undefined
  return (
    <Card title="Cluster" span={4} actions={children}>
      <div className="body cluster" style={{ "--across": Math.sqrt(settings.nodes) } as CSSProperties}>
        <div className="tools">
          <button
            type="button"
            className="primary"
            disabled={running.length === 0}
            onClick={() => onAction(action)}
          >
            {title}
          </button>
          <button
            type="button"
            disabled={frame === undefined}
            onClick={() => onAction(isCut ? { kind: "heal", node: 0 } : { kind: "cut", node: nodes.length >> 1 })}
          >
            {isCut ? "Heal the network" : "Cut the network"}
          </button>
          <button
            type="button"
            aria-disabled={killed.length === 0}
            onClick={() => killed.forEach((node) => onAction({ kind: "start", node }))}
          >
            Restart killed
          </button>
          {frame && <span className="note">{hintOf(frame)}</span>}
        </div>
        {frame !== undefined ?
          <Picture frame={frame} titles={titlesOf(settings)} onAction={onAction} /> :
          (
            <div className="stage waiting" role="status">
              {problem === undefined ? <p className="muted">Starting {settings.nodes} nodes…</p> : (
                <div>
                  <State tone="bad">The simulation has failed. Select Reset to start again.</State>
                  <pre className="muted">{problem.split("\n", 1)[0]}</pre>
                </div>
              )}
            </div>
          )}
        <Legend settings={settings} />
      </div>
    </Card>
  )
}
