/**
 * Finds the changes that the command `watch` prints, by comparing each overview of the cluster with the previous one.
 * An overview contains the current problems, and the status document of each node with its recent events.
 */
import type * as Overview from "@effect-gossip/core/Overview"
import type { Event, Problem } from "@effect-gossip/core/Status"

type SeenEvent = { readonly _tag: "Event"; readonly seenBy: string } & Event

export type Change =
  | SeenEvent
  | { readonly _tag: "Problem" | "Solved"; readonly at: number } & Problem

/** If several nodes report the same event within this many milliseconds, only the first report is shown. */
const duplicateWindow = 30_000

/** Identifies a problem across overviews. The key leaves out the message, which can contain figures that change. */
const keyOfProblem = ({ about, kind, nodes }: Problem): string => JSON.stringify([kind, about, nodes])

/** Identifies an event across nodes, which see it at different times. */
const keyOfEvent = ({ kind, message, node }: Event): string => JSON.stringify([kind, node, message])

/** Identifies an event across the status documents of one node. */
const idOf = (event: Event): string => `${event.at} ${keyOfEvent(event)}`

/** Returns the problems that are not among `others`. */
const difference = (problems: ReadonlyMap<string, Problem>, others: ReadonlyMap<string, Problem>): Array<Problem> =>
  [...problems].filter(([key]) => !others.has(key)).map(([, problem]) => problem)

export class Changes {
  /** The events in the last status document of each node. A node that does not answer keeps its earlier entry. */
  #knownEvents = new Map<string, ReadonlySet<string>>()
  #isFirstOverview = true
  #problems = new Map<string, Problem>()
  /** The events that were shown recently, with the nodes that have reported them. */
  readonly #shown = new Map<string, { readonly at: number; readonly by: Set<string> }>()

  /**
   * Returns the new events, the solved problems and the new problems. The first call returns only the current problems.
   */
  next(overview: Overview.Document, now: number): Array<Change> {
    const before = this.#problems
    const after = new Map(overview.problems.map((problem) => [keyOfProblem(problem), problem]))
    this.#problems = after
    const solved = difference(before, after).map((problem): Change => ({ _tag: "Solved", at: now, ...problem }))
    const arisen = difference(after, before).map((problem): Change => ({ _tag: "Problem", at: now, ...problem }))
    const newEvents = this.#isFirstOverview ? [] : overview.reports.flatMap((report) => this.#newEventsOf(report))
    this.#isFirstOverview = false
    this.#rememberEvents(overview)
    const events = this.#dropDuplicates(newEvents.sort((a, b) => a.at - b.at), now)
    return [...events, ...solved, ...arisen]
  }

  /** Returns the events that the previous document of a node lacked, with their times on the clock of this process. */
  #newEventsOf({ document: { events, name, writtenAt }, receivedAt }: Overview.Report): Array<SeenEvent> {
    const known = this.#knownEvents.get(name)
    // From a node that has just appeared, show only the events about itself. Its other events say that it has learned
    // of the existing members, which is not new.
    const isNew = (event: Event) => known === undefined ? event.node === name : !known.has(idOf(event))
    return events.filter(isNew).map((event) => ({
      _tag: "Event",
      ...event,
      at: event.at - writtenAt + receivedAt,
      seenBy: name
    }))
  }

  #rememberEvents({ reports, unresponsive }: Overview.Document): void {
    const notAnswering = new Set(unresponsive.map(({ name }) => name))
    this.#knownEvents = new Map([...this.#knownEvents].filter(([name]) => notAnswering.has(name)))
    for (const { document } of reports) this.#knownEvents.set(document.name, new Set(document.events.map(idOf)))
  }

  /** Leaves out the events that another node has just reported. If one node repeats an event, it has happened again. */
  #dropDuplicates(events: ReadonlyArray<SeenEvent>, now: number): Array<SeenEvent> {
    for (const [key, { at }] of this.#shown) if (now - at > duplicateWindow) this.#shown.delete(key)
    const kept: Array<SeenEvent> = []
    for (const event of events) {
      const shown = this.#shown.get(keyOfEvent(event))
      if (shown !== undefined && !shown.by.has(event.seenBy)) {
        shown.by.add(event.seenBy)
      } else {
        this.#shown.set(keyOfEvent(event), { at: now, by: new Set([event.seenBy]) })
        kept.push(event)
      }
    }
    return kept
  }
}
