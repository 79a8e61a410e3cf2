/** Puts the events of all nodes on the observer's clock. */
import type { Report } from "@effect-gossip/core/Overview"
import type { Event, Propagation } from "@effect-gossip/core/Status"
import type { History } from "./history.ts"

/** An event that one or more nodes have reported. `at` is the time of the first report. */
export interface ClusterEvent extends Event {
  readonly observers: ReadonlySet<string>
}

/** Equal events of different nodes count as one event if they are this close, in milliseconds. */
const mergeWindow = 10_000

/**
 * Moves times to the observer's clock. The node has written its document between the question and the answer, which
 * gives the smallest correction that is certain. A time after the writing is dropped, because it would always be the latest.
 */
const observed = <A extends { readonly at: number }>(report: Report, all: ReadonlyArray<A>): ReadonlyArray<A> => {
  const { askedAt, document: { writtenAt }, receivedAt } = report
  const offset = Math.min(Math.max(writtenAt, askedAt), receivedAt) - writtenAt
  return all.filter(({ at }) => at <= writtenAt).map((one) => ({ ...one, at: one.at + offset }))
}

const startOf = (report: Report | undefined): number | undefined =>
  report && observed(report, [{ at: report.document.startedAt }])[0]?.at

/**
 * Returns the events of a node. A new node records `Joined` for each member that it finds, however long that member has
 * run. So such a first event counts only if the member has started after the node. If the start of that process is
 * unknown, the event counts only if it comes well after the node's own start.
 */
const newsOf = (report: Report, reports: History["reports"]): ReadonlyArray<Event> => {
  const start = startOf(report) ?? -Infinity
  const events = observed(report, report.document.events)
  const firstEvents = new Map<Event["node"], Event>()
  for (const event of events) firstEvents.getOrInsert(event.node, event)
  const isDiscovery = (event: Event): boolean => {
    if (event.kind !== "Joined" || firstEvents.get(event.node) !== event) return false
    const memberStart = startOf(reports.get(event.node)) ?? Infinity
    return memberStart <= event.at ? memberStart < start : event.at - start <= mergeWindow
  }
  return events.filter((event) => !isDiscovery(event))
}

/** Returns the events, newest first. */
export const eventsOf = ({ reports }: History): ReadonlyArray<ClusterEvent> => {
  const all = [...reports].flatMap(([observer, report]) =>
    newsOf(report, reports).map((event) => ({ event, observer }))
  ).sort((a, b) => a.event.at - b.event.at)

  const merged: Array<ClusterEvent> = []
  const latest = new Map<string, { readonly at: number; readonly observers: Set<string> }>()
  for (const { event, observer } of all) {
    const key = `${event.kind}\0${event.node}\0${event.message}`
    const same = latest.get(key)
    if (same !== undefined && event.at - same.at <= mergeWindow && !same.observers.has(observer)) {
      same.observers.add(observer)
    } else {
      const first = { ...event, observers: new Set([observer]) }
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
    observed(report, report.document.propagation).map((one) => ({ ...one, origin }))
  ).sort((a, b) => a.at - b.at)
