import * as Format from "../format.ts"
import type { Measurement } from "../model/events.ts"
import { Card, Empty, Figures, Name, State } from "./basics.tsx"
import { Chart } from "./Chart.tsx"

/** The state of the button that requests a measurement. */
export interface Measuring {
  readonly start: () => void
  readonly isRunning: boolean
  readonly failure: { readonly at: number; readonly message: string } | undefined
}

const maxLate = 4

export const Propagation = ({ measurements, measuring, now }: {
  readonly measurements: ReadonlyArray<Measurement>
  readonly now: number
  readonly measuring?: Measuring | undefined
}) => {
  const last = measurements.at(-1)
  const confirmed = measurements.filter(({ reached }) => reached > 0).slice(-60)
  return (
    <Card
      title="Propagation time"
      span={2}
      actions={measuring && (
        <button
          type="button"
          aria-disabled={measuring.isRunning}
          onClick={measuring.isRunning ? undefined : measuring.start}
        >
          {measuring.isRunning ? "Measuring…" : "Measure"}
        </button>
      )}
    >
      {measuring?.failure && (
        <p className="failure" role="alert">
          <State tone="bad">Failed {Format.age(now - measuring.failure.at)} ago: {measuring.failure.message}</State>
        </p>
      )}
      {last === undefined
        ? (
          <Empty>
            No measurement yet. A measurement sends one small message to all members, and times its arrival.
          </Empty>
        )
        : (
          <div className="body">
            <Figures
              figures={[
                ["p50", last.reached > 0 ? Format.millis(last.p50) : "–"],
                ["p99", last.reached > 0 ? Format.millis(last.p99) : "–"],
                ["Reached", `${Format.count(last.reached)} of ${Format.count(last.members)}`]
              ]}
            />
            <p className="note">
              From <Name>{last.origin}</Name>, {Format.age(now - last.at)} ago
            </p>
            {last.late.length > 0 && (
              <ul className="late" aria-label="Late members">
                {last.late.slice(0, maxLate).map(({ millis, name }, index) => (
                  <li key={index}>
                    <State tone={millis === undefined ? "bad" : "warning"}>
                      <Name>{name}</Name>
                    </State>
                    {millis === undefined ? "not confirmed" : Format.millis(millis)}
                  </li>
                ))}
                {last.late.length > maxLate && <li className="muted">and {last.late.length - maxLate} more</li>}
              </ul>
            )}
            {confirmed.length > 1 && (
              <Chart
                label="The propagation times of the latest measurements"
                x={confirmed.map(({ at }) => at)}
                series={[
                  { label: "p50", values: confirmed.map(({ p50 }) => p50) },
                  { label: "p99", values: confirmed.map(({ p99 }) => p99) }
                ]}
                formatX={Format.timeOfDay}
                formatY={Format.millis}
                height={last.late.length > 0 ? 110 : 150}
                isTime
                hasPoints
              />
            )}
          </div>
        )}
    </Card>
  )
}
