/**
 * Converts the events of a run into the elements of a drawing: lanes for nodes, arrows for messages, and marks for
 * changes.
 *
 * An element often combines several events. For example, `n0` sends a datagram at 10 ms, and `n1` receives it at 12 ms.
 * These two events become one arrow from the lane of `n0` to the lane of `n1`. Elements refer to a lane by its index in
 * `Model.lanes`.
 */
import * as Wire from "@effect-gossip/core/internal/testing"
import * as Fault from "../../Fault.ts"
import { isOperation } from "../../Operation.ts"
import type { SimulationEvent } from "../../SimulationEvent.ts"
import type { Timeline } from "../../Timeline.ts"
import { durationOf, nodesOf } from "../faults/faultExtent.ts"
import { Lanes } from "./lanes.ts"
import { actions as actionLooks, type Colour, faultColours, type Glyph, lookOf, processEvents } from "./palette.ts"
import { type Step, stepsOf } from "./steps.ts"
import { count, many, round, seconds, shorten } from "./text.ts"
import { Traffic } from "./traffic.ts"

// -----------------------------------------------------------------------------
// model
// -----------------------------------------------------------------------------

/** A horizontal line in the drawing. It represents a node, or an unknown address to which messages were sent. */
export interface Lane {
  readonly name: string
  readonly address: string
  readonly isUnknown: boolean
  /**
   * Periods during which a process was running. `leaves` is the time at which the process began to leave the cluster.
   */
  readonly lives: ReadonlyArray<{ readonly from: number; readonly to: number; readonly leaves: number }>
  readonly pauses: ReadonlyArray<readonly [from: number, to: number]>
}

/**
 * A kind of message, such as `Ping`, and how it is drawn. If a datagram contains several kinds, its arrow has the
 * colour of the kind with the highest `weight`.
 */
export interface Kind {
  readonly name: string
  readonly colour: Colour
  readonly weight: number
  readonly count: number
  /**
   * Whether nodes also send this kind when nothing happens. Such "routine" kinds, for example `Ping`, are hidden by
   * default.
   */
  readonly isRoutine: boolean
}

/**
 * An arrow between two lanes. It stands for a datagram (`Datagram`), its duplicate (`Copy`), or a write to a
 * connection. A write is a `Request` if the writer has opened the connection, and a `Response` otherwise.
 */
export interface Arrow {
  readonly sort: "Datagram" | "Copy" | "Request" | "Response"
  /** Lanes of the sender and the receiver. */
  readonly from: number
  readonly to: number
  readonly sent: number
  /** Time at which the message arrived or was lost. For a message in transit, the end of the run. */
  readonly end: number
  readonly delivery: "Arrived" | "Lost" | "UnderWay"
  readonly isCorrupted: boolean
  readonly content: ReadonlyArray<Part>
}

/** One of the messages that an arrow represents. */
export interface Part {
  /** Index in `Model.kinds`. */
  readonly kind: number
  /** Name of the member that the message is about. It is empty if there is none. */
  readonly subject: string
  /** Lane of that member, if it has one. */
  readonly about: number | undefined
}

/** An event that happened to a node, or a change in the node's view of a member. */
export interface Mark {
  readonly lane: number
  readonly at: number
  /** Index in `Model.looks`. */
  readonly look: number
  /** Lane of the member, if it has one. */
  readonly member: number | undefined
  readonly label: string
}

/** The appearance of one kind of mark. `Mark.look` is an index into `Model.looks`. */
export interface MarkLook {
  readonly kind: string
  readonly glyph: Glyph
  readonly colour: Colour
  readonly weight: number
  /** True if the event happened to the node itself, and false if the node's view of a member changed. */
  readonly isProcessEvent: boolean
}

/** Something that the application has done in a node. */
export interface Action {
  readonly lane: number
  readonly at: number
  /** Equals `at` for an action that takes no time. */
  readonly end: number
  readonly kind: keyof typeof actionLooks
  readonly glyph: Glyph
  readonly colour: Colour
  /** The action with its result or its error. */
  readonly text: string
}

export interface FaultSpan {
  readonly kind: string
  readonly colour: Colour
  readonly at: number
  /** Equals `at` for a fault without a duration. */
  readonly end: number
  readonly words: string
  /** Lanes of the affected nodes, in ascending order. */
  readonly lanes: ReadonlyArray<number>
}

export interface Model {
  readonly title: string
  readonly seed: string
  readonly end: number
  /** Time window of the whole run, with a margin. */
  readonly whole: readonly [from: number, to: number]
  readonly lanes: ReadonlyArray<Lane>
  readonly kinds: ReadonlyArray<Kind>
  /** Sorted by the time at which they were sent. */
  readonly arrows: ReadonlyArray<Arrow>
  readonly looks: ReadonlyArray<MarkLook>
  /** Sorted by time. */
  readonly marks: ReadonlyArray<Mark>
  /** The latest actions, sorted by their start. */
  readonly actions: ReadonlyArray<Action>
  readonly faults: ReadonlyArray<FaultSpan>
  readonly steps: ReadonlyArray<Step>
  readonly notes: ReadonlyArray<{ readonly at: number; readonly text: string }>
  /** Violated invariants, or the failure of the program. */
  readonly violations: ReadonlyArray<{ readonly at: number; readonly invariant: string; readonly problem: string }>
  /**
   * `events` is the number of events that were dropped because the run had too many. Messages that were sent before the
   * time `until` may be missing.
   */
  readonly missing: { readonly events: number; readonly until: number }
  readonly totals: {
    readonly datagrams: number
    readonly lost: number
    readonly connections: number
    readonly failed: number
  }
}

// -----------------------------------------------------------------------------
// bounds
// -----------------------------------------------------------------------------

// If there are too many marks, actions or notes, the model keeps the latest, because a failure is at the end.
const maxMarks = 20_000
const maxActions = 5000
/** Maximum number of notes, and of violated invariants. */
const maxFlags = 2000

// -----------------------------------------------------------------------------
// descriptions
// -----------------------------------------------------------------------------

/** Returns the end of an action's label, such as " → 5 after 2 s". `duration` is in milliseconds. */
const describeOutcome = (
  ended: { readonly isFailure: boolean; readonly outcome: string } | undefined,
  duration: number
): string => {
  if (ended === undefined) return " does not end"
  const after = ` after ${seconds(duration)}`
  if (ended.isFailure) return ` fails${duration < 1 ? "" : after}: ${ended.outcome}`
  const result = ended.outcome === "" ? "" : ` → ${ended.outcome}`
  return duration < 500 ? result : result + after
}

// -----------------------------------------------------------------------------
// make
// -----------------------------------------------------------------------------

type Events = ReadonlyArray<SimulationEvent>

/** Returns the mark of an event, if it has one. Only a change in a node's view of the cluster has a `member`. */
const markOf = (
  event: SimulationEvent
): { node: string; kind: string; label?: string; member?: string } | undefined => {
  switch (event._tag) {
    case "NodeStarted":
      return {
        node: event.node,
        kind: "Started",
        ...(event.startCount !== 1 && { label: `process ${event.startCount}` })
      }
    case "NodeStopped":
    case "NodeCrashed":
    case "NodePaused":
    case "NodeResumed":
      return { node: event.node, kind: event._tag.slice("Node".length) }
    case "MemberChanged":
      return { node: event.node, kind: event.change, label: event.member, member: event.member }
    default:
      return undefined
  }
}

const marksOf = (events: Events, lanes: Lanes): Pick<Model, "looks" | "marks"> => {
  const kept = events.flatMap((event) => {
    const mark = markOf(event)
    if (mark === undefined) return []
    const lane = lanes.laneOf(mark.node)
    return lane === undefined ? [] : [{ ...mark, lane, at: round(event.at) }]
  }).slice(-maxMarks)
  const kinds = [...new Set(kept.map(({ kind }) => kind))]
  const looks = kinds.map((kind): MarkLook => {
    const { colour, glyph, weight } = lookOf(kind)
    return { kind: shorten(kind), glyph, colour, weight, isProcessEvent: kind in processEvents }
  })
  const marks = kept.map(({ at, kind, label = "", lane, member }): Mark => ({
    lane,
    at,
    look: kinds.indexOf(kind),
    member: member === undefined ? undefined : lanes.laneOf(member),
    label: shorten(label)
  }))
  return { looks, marks: marks.sort((a, b) => a.at - b.at) }
}

/** Returns the latest actions by their ids. */
const actionsOf = (events: Events, lanes: Lanes): ReadonlyMap<number, Action> => {
  const ends = new Map(events.filter((event) => event._tag === "ActionEnded").map((event) => [event.id, event]))
  const starts = events.filter((event) => event._tag === "ActionBegan").filter(({ node }) =>
    lanes.laneOf(node) !== undefined
  )
  const actions = new Map<number, Action>()
  for (const { at, id, kind, node, text } of starts.slice(-maxActions)) {
    const ended = ends.get(id)
    const end = ended?.at ?? at
    actions.set(id, {
      lane: lanes.laneOf(node)!,
      at: round(at),
      end: round(end),
      kind,
      glyph: actionLooks[kind].glyph,
      colour: ended?.isFailure === true ? "violation" : actionLooks[kind].colour,
      text: shorten(text + describeOutcome(ended, end - at))
    })
  }
  return actions
}

const faultsOf = (events: Events, lanes: Lanes, endOfRun: number): ReadonlyArray<FaultSpan> => {
  const ends = new Map(events.filter((event) => event._tag === "FaultEnded").map(({ at, id }) => [id, at]))
  const spans = events.filter((event) => event._tag === "FaultBegan").map(({ at, fault, id }): FaultSpan => {
    const isInstant = durationOf(fault) === 0 && !isOperation(fault)
    return {
      kind: fault._tag,
      colour: faultColours[fault._tag],
      at: round(at),
      end: round(isInstant ? at : ends.get(id) ?? endOfRun),
      words: shorten(Fault.format(fault)),
      lanes: [...new Set(nodesOf(fault))].flatMap((name) => lanes.laneOf(name) ?? []).sort((a, b) => a - b)
    }
  })
  return spans.sort((a, b) => a.at - b.at)
}

const notesOf = (events: Events, lanes: Lanes): Model["notes"] =>
  events.filter((event) => event._tag === "Note")
    .slice(-maxFlags)
    .map(({ at, text }) => ({ at: round(at), text: shorten(lanes.withNames(text)) }))

const violationsOf = (events: Events): Model["violations"] =>
  events.filter((event) => event._tag === "Violated" || event._tag === "Failed")
    .filter((event, index) => index < maxFlags || event._tag === "Failed")
    .map((event) => ({
      at: round(event.at),
      invariant: event._tag === "Failed" ? "the test fails" : shorten(event.invariant),
      problem: shorten(event.problem)
    }))

/** Makes the model of a run. Ignores events after the end of the run, when the nodes close. */
export const make = (timeline: Timeline): Model => {
  const ended = timeline.events.findIndex((event) => event._tag === "RunEnded")
  const events = ended < 0 ? timeline.events : timeline.events.slice(0, ended + 1)
  const end = round(events.reduce((latest, { at }) => Math.max(latest, at), Math.max(timeline.end, 1)))

  const lanes = new Lanes({ ...timeline, events })
  const traffic = new Traffic(lanes)
  for (const event of events) {
    lanes.record(event)
    traffic.record(event)
  }
  // Finish the traffic before the lanes, because the last message of a process can decide when that process has ended.
  const messages = traffic.finish(end, timeline.truncated ?? 0)
  const actions = actionsOf(events, lanes)
  const violations = violationsOf(events)
  return {
    title: shorten(timeline.title),
    seed: shorten(String(timeline.seed)),
    end,
    whole: [round(-end * 0.008), round(end * 1.008)],
    lanes: lanes.finish(end),
    ...messages,
    ...marksOf(events, lanes),
    actions: [...actions.values()],
    faults: faultsOf(events, lanes, end),
    notes: notesOf(events, lanes),
    violations,
    steps: stepsOf(events, lanes, actions, violations)
  }
}

// -----------------------------------------------------------------------------
// accessors
// -----------------------------------------------------------------------------

/** Returns the duration of the run and the numbers of its nodes and messages. */
export const summary = (model: Model): ReadonlyArray<string> => {
  const { datagrams, connections, failed, lost } = model.totals
  return [
    seconds(model.end),
    many(model.lanes.filter((lane) => !lane.isUnknown).length, "node"),
    `${many(datagrams, "datagram")}, ${count(lost)} lost`,
    `${many(connections, "connection")}${failed === 0 ? "" : `, ${count(failed)} failed`}`
  ]
}

/** Returns the kinds that a drawing hides by default. */
export const routine = (model: Model): ReadonlySet<string> =>
  new Set(model.kinds.filter(({ isRoutine }) => isRoutine).map(({ name }) => name))

/** Returns the indexes of `model.kinds` in the order of the legend. The application's messages follow the library's. */
export const legendOrder = (model: Model): ReadonlyArray<number> => {
  const names = model.kinds.map(({ name }) => name)
  const first: ReadonlyArray<string> = [...Wire.tags]
  const last = ["Undecodable", "Connection"]
  const others = names.filter((name) => !first.includes(name) && !last.includes(name)).sort()
  return [...first, ...others, ...last].filter((name) => names.includes(name)).map((name) => names.indexOf(name))
}
