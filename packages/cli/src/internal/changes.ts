/**
 * Finds the changes that the command `watch` prints, by comparing each overview of the cluster with the previous one.
 * An overview contains the current problems, and the status document of each node with its recent events.
 */
import type * as Overview from "@effect-gossip/core/Overview"
import type { Event, Problem } from "@effect-gossip/core/Status"

export type Change =
  | { readonly _tag: "Event"; readonly seenBy: string } & Event
  | { readonly _tag: "Problem" | "Solved"; readonly at: number } & Problem

/** If several nodes report the same event within this many milliseconds, only the first report is shown. */
const duplicateWindow = 30_000

/** Identifies a problem across overviews. The key leaves out the message, which can contain figures that change. */
const keyOfProblem = ({ about, kind, nodes }: Problem): string => JSON.stringify([kind, about, nodes])

const keyOfEvent = ({ kind, message, node }: Event): string => JSON.stringify([kind, node, message])

export class Changes {
  /** The events in the last status document of each node. A node that does not answer keeps its earlier entry. */
  #known: Map<string, ReadonlySet<string>> | undefined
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
    const only = (_tag: "Problem" | "Solved", these: typeof after, others: typeof after): Array<Change> =>
      [...these].flatMap(([key, problem]) => others.has(key) ? [] : [{ _tag, at: now, ...problem }])
    return [...this.#events(overview, now), ...only("Solved", before, after), ...only("Problem", after, before)]
  }

  #events({ reports, silent }: Overview.Document, now: number): Array<Change> {
    const before = this.#known
    const known = new Map<string, ReadonlySet<string>>()
    this.#known = known
    for (const { name } of silent) if (before?.has(name)) known.set(name, before.get(name)!)
    for (const [key, { at }] of this.#shown) if (now - at > duplicateWindow) this.#shown.delete(key)
    const fresh = reports.flatMap(({ document: { events, name, writtenAt }, receivedAt }) => {
      const keys = events.map((event) => `${event.at} ${keyOfEvent(event)}`)
      const old = before?.get(name)
      known.set(name, new Set(keys))
      return events
        // From a node that has just appeared, show only the events about itself. Its other events say that it has
        // learned of the existing members, which is not new.
        .filter((event, index) =>
          old === undefined ? before !== undefined && event.node === name : !old.has(keys[index]!)
        )
        .map((event) => ({ _tag: "Event" as const, ...event, at: event.at - writtenAt + receivedAt, seenBy: name }))
    })
    return fresh.sort((a, b) => a.at - b.at).filter((event) => {
      const shown = this.#shown.get(keyOfEvent(event))
      if (shown !== undefined && !shown.by.has(event.seenBy)) {
        shown.by.add(event.seenBy)
        return false
      }
      this.#shown.set(keyOfEvent(event), { at: now, by: new Set([event.seenBy]) })
      return true
    })
  }
}
