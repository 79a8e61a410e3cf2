/** The picture of the cluster, with the actions of the visitor. */
import { type CSSProperties, type KeyboardEvent, memo, type ReactNode, useMemo, useState } from "react"
import { Card, State } from "../../../dashboard/page/components/basics.tsx"
import { type Action, maxSteps, maxTicks, type Settings } from "../run/scenario.ts"
import type { Frame, NodeState } from "../run/session.ts"
import { Flights, looks } from "./Flights.tsx"
import { middleOf, neighbour, place, type Point } from "./layout.ts"

const titles: Record<NodeState, string> = { Waiting: "running", Informed: "has the message", Killed: "killed" }

const Dot = memo(({ isCurrent, isOrigin, node, onAction, onFocus, point, state }: {
  readonly node: number
  readonly state: NodeState
  readonly point: Point
  readonly isOrigin: boolean
  readonly isCurrent: boolean
  readonly onAction: (action: Action) => void
  readonly onFocus: (node: number) => void
}) => {
  const label = `${state === "Killed" ? "Restart" : "Kill"} node ${node} (${titles[state]})`
  return (
    <button
      type="button"
      className={`dot ${state}${isOrigin ? " origin" : ""}`}
      style={{ left: `${100 * point.x}%`, top: `${100 * point.y}%` }}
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

const Picture = ({ frame, onAction }: { readonly frame: Frame; readonly onAction: (action: Action) => void }) => {
  const { cut, nodes, spread } = frame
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
      style={{ "--across": Math.sqrt(nodes.length) } as CSSProperties}
      onKeyDown={move}
    >
      {cut !== undefined && <div className="cut" style={{ left: `${100 * middleOf(points, cut)}%` }} />}
      {frame.flights.length > 0 && <Flights frame={frame} points={points} />}
      {nodes.map((state, node) => (
        <Dot
          key={node}
          {...{ node, state, onAction }}
          point={points[node]!}
          isOrigin={spread?.origin === node && state === "Informed"}
          isCurrent={current === node}
          onFocus={setCurrent}
        />
      ))}
    </div>
  )
}

const Legend = memo(() => (
  <p className="legend">
    {Object.entries(titles).map(([state, title]) => (
      <span key={state} className="state">
        <i className={`dot ${state}`} />
        {title}
      </span>
    ))}
    {Object.values(looks).toReversed().map(({ colour, dash, title, width }) => (
      <span key={title} className="state">
        <svg width="18" height="4" aria-hidden>
          <path d="M0 2h18" stroke={`var(${colour})`} strokeWidth={width} strokeDasharray={dash.join(" ")} />
        </svg>
        {title}
      </span>
    ))}
  </p>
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
  const origin = nodes.findIndex((state) => state !== "Killed")
  const killed = [...nodes.keys()].filter((node) => nodes[node] === "Killed")
  const isCut = frame?.cut !== undefined
  return (
    <Card title="Cluster" span={4} actions={children}>
      <div className="body">
        <div className="tools">
          <button
            type="button"
            className="primary"
            disabled={origin < 0}
            onClick={() => onAction({ kind: "publish", node: origin })}
          >
            Publish a message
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
          <Picture frame={frame} onAction={onAction} /> :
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
        <Legend />
      </div>
    </Card>
  )
}
