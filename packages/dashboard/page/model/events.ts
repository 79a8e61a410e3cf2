/** Puts the events of all nodes on the observer's clock. */
import type { Event, Propagation } from "@effect-gossip/core/StatusDocument"
import { clockOffset, type History } from "./history.ts"

/** An event that one or more nodes have reported. `at` is the time of the first report. */
export interface ClusterEvent extends Event {
  readonly observers: ReadonlySet<string>
}

/** Equal events of different nodes count as one event if they are this close, in milliseconds. */
const mergeWindow = 10_000

/** Returns the events, newest first. */
export const eventsOf = ({ reports }: History): ReadonlyArray<ClusterEvent> => {
  const all = [...reports].flatMap(([observer, report]) => {
    const offset = clockOffset(report)
    return report.document.events.map((event) => ({ event, observer, at: event.at + offset }))
  }).sort((a, b) => a.at - b.at)

  const merged: Array<ClusterEvent> = []
  const latest = new Map<string, { readonly at: number; readonly observers: Set<string> }>()
  for (const { at, event, observer } of all) {
    const key = `${event.kind}\0${event.node}\0${event.message}`
    const same = latest.get(key)
    if (same !== undefined && at - same.at <= mergeWindow && !same.observers.has(observer)) {
      same.observers.add(observer)
    } else {
      const first = { ...event, at, observers: new Set([observer]) }
      latest.set(key, first)
      merged.push(first)
    }
  }
  return merged.reverse()
}

export interface Measurement extends Propagation {
  /** The node that has sent the canary message. */
  readonly origin: string
}

/** Returns the measurements of the propagation time, oldest first. */
export const measurementsOf = ({ reports }: History): ReadonlyArray<Measurement> =>
  [...reports].flatMap(([origin, report]) =>
    report.document.propagation.map((one) => ({ ...one, origin, at: one.at + clockOffset(report) }))
  ).sort((a, b) => a.at - b.at)
