/** The events of all nodes on one time axis, and as a list. */
import { useState } from "react"
import * as Format from "../format.ts"
import type { ClusterEvent } from "../model/events.ts"
import { Card, Choice, Empty, Icon, Name, Scroll, type Tone } from "./basics.tsx"

const tones = new Map<string, Tone>([
  ["Joined", "good"],
  ["Refuted", "good"],
  ["Suspected", "warning"],
  ["Stalled", "warning"],
  ["LeaseLost", "warning"],
  ["Restarted", "warning"],
  ["Died", "bad"],
  ["Conflict", "bad"],
  ["Left", "off"]
])

const toneOf = ({ kind }: ClusterEvent): Tone => tones.get(kind) ?? "info"

/** If events are too close for separate marks, the mark has the first of these tones. */
const precedence: ReadonlyArray<Tone> = ["bad", "warning", "off", "good", "info"]

const rankOf = (event: ClusterEvent): number => precedence.indexOf(toneOf(event))

const ranges = [["1 min", 60_000], ["10 min", 600_000], ["1 h", 3_600_000], ["24 h", 86_400_000]] as const

const maxLanes = 6
const maxListed = 100
const marksPerLane = 40
const markWidth = "14px"

/** Gives a lane to the nodes with the most severe events. The other nodes share the last lane. */
const lanesOf = (
  events: ReadonlyArray<ClusterEvent>
): ReadonlyArray<readonly [string, ReadonlyArray<ClusterEvent>]> => {
  const all = [...Map.groupBy(events.toSorted((a, b) => rankOf(a) - rankOf(b)), ({ node }) => node)]
  const others = all.length > maxLanes ? all.splice(maxLanes - 1) : []
  all.sort(([a], [b]) => Format.compareNames(a, b))
  return others.length === 0 ? all : [...all, [`${others.length} others`, others.flatMap(([, events]) => events)]]
}

/** Groups events whose marks would overlap. The first event of a group is its most severe one. */
const marksOf = (events: ReadonlyArray<ClusterEvent>, range: number): ReadonlyArray<ReadonlyArray<ClusterEvent>> => {
  const marks: Array<Array<ClusterEvent>> = []
  for (const event of events.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const close = marks.find(([first]) => Math.abs(first!.at - event.at) < range / marksPerLane)
    if (close === undefined) marks.push([event])
    else close.push(event)
  }
  return marks.reverse()
}

const Mark = ({ events, left }: { readonly events: ReadonlyArray<ClusterEvent>; readonly left: string }) => (
  <span
    style={{ left }}
    title={events.slice(0, 5).map(({ at, message }) => `${Format.timeOfDay(at)} ${message}`).join("\n")}
  >
    <Icon tone={toneOf(events[0]!)} />
  </span>
)

interface AxisProps {
  readonly events: ReadonlyArray<ClusterEvent>
  readonly at: number
  readonly range: number
}

/**
 * The marks of one lane. A reader takes the last mark for the state of the node. So if a more severe event of that node
 * would hide the latest one, as a death hides the return, the latest event gets its own mark, and the others make room.
 */
const Track = ({ at, events, range }: AxisProps) => {
  const leftOf = (event: ClusterEvent) => `${Math.min(100, 100 - 100 * (at - event.at) / range)}%`
  const latest = events.reduce((a, b) => b.at > a.at ? b : a)
  const marks = marksOf(events, range)
  const cover = marks.find((close) => close.includes(latest))![0]!
  const isHidden = cover.node === latest.node && toneOf(cover) !== toneOf(latest)
  const limit = isHidden ? `${leftOf(latest)} - ${markWidth}` : "100%"
  return (
    <div className="track">
      {marks.map((close, index) => <Mark key={index} events={close} left={`min(${leftOf(close[0]!)}, ${limit})`} />)}
      {isHidden && <Mark events={[latest]} left={leftOf(latest)} />}
    </div>
  )
}

const Timeline = ({ at, events, range }: AxisProps) => (
  <div className="timeline" role="img" aria-label="The events on a time axis. The list below contains the same events.">
    {lanesOf(events).map(([name, events], lane) => (
      <div key={lane} className="lane">
        <Name>{name}</Name>
        <Track events={events} at={at} range={range} />
      </div>
    ))}
    <div className="lane axis">
      <span />
      <div>
        {[1, 0.5, 0].map((part) => (
          <span key={part}>{part === 0 ? Format.timeOfDay(at) : `${Format.age(part * range)} before`}</span>
        ))}
      </div>
    </div>
  </div>
)

export const Events = ({ at, events }: { readonly events: ReadonlyArray<ClusterEvent>; readonly at: number }) => {
  const [chosen, setChosen] = useState<number>()
  // until the user chooses, show the shortest range that contains the latest events
  const oldest = events.slice(0, 8).at(-1)?.at ?? at
  const range = chosen ?? (ranges.find(([, range]) => oldest >= at - range) ?? ranges[3])[1]
  const shown = events.filter((event) => event.at >= at - range)
  return (
    <Card
      title="Events"
      span={4}
      note={shown.length > maxListed
        ? `The list has the latest ${maxListed} of ${Format.count(shown.length)}`
        : undefined}
      actions={<Choice label="Time range" options={ranges} value={range} onChange={setChosen} />}
    >
      {shown.length === 0 ? <Empty>Nothing has happened in this time range.</Empty> : (
        <>
          <Timeline events={shown} at={at} range={range} />
          <Scroll label="List of the events" size="short">
            <ol className="events">
              {shown.slice(0, maxListed).map((event, index) => (
                <li key={index}>
                  <time>{Format.timeOfDay(event.at)}</time>
                  <Icon tone={toneOf(event)} />
                  <span className="message">{event.message}</span>
                  <span className="muted minor">
                    from {event.observers.size === 1
                      ? <Name>{[...event.observers][0]!}</Name>
                      : `${event.observers.size} nodes`}
                  </span>
                </li>
              ))}
            </ol>
          </Scroll>
        </>
      )}
    </Card>
  )
}
