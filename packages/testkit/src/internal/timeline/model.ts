/**
 * Converts the events of a run into the elements of a drawing: lanes for nodes, arrows for messages, and marks for
 * changes.
 *
 * An element often combines several events. For example, `n0` sends a datagram at 10 ms, and `n1` receives it at 12 ms.
 * These two events become one arrow from the lane of `n0` to the lane of `n1`. Elements refer to a lane by its index in
 * `Model.lanes`.
 */
import type { Address } from "@effect-gossip/core/Address"
import * as Wire from "@effect-gossip/core/internal/testing"
import * as Fault from "../../Fault.ts"
import { isOperation } from "../../Operation.ts"
import type { SimulationEvent } from "../../SimulationEvent.ts"
import type { Timeline } from "../../Timeline.ts"
import { durationOf } from "../faults/faultExtent.ts"
import { actions as actionLooks, type Colour, faultColours, type Glyph, kindColour, lookOf } from "./palette.ts"
import type { Step } from "./steps.ts"
import { count, many, printable, seconds } from "./text.ts"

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
  /** Lane of that member, or -1. */
  readonly about: number
}

/** An event that happened to a node, or a change in the node's view of a member. */
export interface Mark {
  readonly lane: number
  readonly at: number
  readonly look: number
  /** Lane of the member, or -1. */
  readonly member: number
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

/** Maximum number of arrows. A picture with more arrows is too large. */
export const maxArrows = 40_000
const maxMarks = 20_000
const maxActions = 5000
/** Maximum number of notes, and of violated invariants. */
const maxFlags = 2000
const maxUnknownAddresses = 6
const maxText = 400

const shorten = (text: string): string => printable(text.length <= maxText ? text : `${text.slice(0, maxText - 1)}…`)

// rounds to microseconds
const round = (millis: number): number => Math.round(millis * 1000) / 1000

// -----------------------------------------------------------------------------
// descriptions
// -----------------------------------------------------------------------------

const weights: Readonly<Record<string, number>> = {
  Ack: 0,
  Ping: 1,
  PingRequest: 2,
  News: 3,
  Alive: 4,
  Left: 5,
  Suspect: 6,
  Dead: 7,
  Stream: 8,
  Undecodable: 9
}

/** The kinds of messages that nodes send only because something has happened. */
const eventful: ReadonlySet<string> = new Set<Wire.Tag | "Undecodable">([
  "Rumor",
  "PullResponse",
  "HandoffRequest",
  "PresenceDelta",
  "Suspect",
  "Dead",
  "Fail",
  "Left",
  "Refusal",
  "Undecodable"
])

const subjectOf = (message: Wire.Message): string | undefined => {
  if ("target" in message) return message.target
  if ("origin" in message) return message.origin
  return "id" in message ? message.id : undefined
}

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

const describeCrash = ({ isKilled, node }: Extract<SimulationEvent, { readonly _tag: "NodeCrashed" }>): string =>
  `${node} ${isKilled ? "is killed" : "crashes"}`

// -----------------------------------------------------------------------------
// make
// -----------------------------------------------------------------------------

/** Stores each value once and returns its index. */
class Interned<A> {
  readonly values: Array<A> = []
  readonly #indexes = new Map<string, number>()

  add(key: string, value: () => A): number {
    let index = this.#indexes.get(key)
    if (index === undefined) {
      index = this.values.push(value()) - 1
      this.#indexes.set(key, index)
    }
    return index
  }
}

type EventOf<Tag> = Extract<SimulationEvent, { readonly _tag: Tag }>

interface Sent {
  readonly from: number
  readonly to: number
  readonly at: number
  readonly content: ReadonlyArray<Part>
  isCorrupted: boolean
  /** The number of arrows that were added for this datagram. A duplicated datagram gets two. */
  arrowCount: number
}

interface Write {
  readonly from: number
  readonly to: number
  readonly sent: number
}

interface Connection {
  /** The packet that opened the connection (TCP's SYN), or the first write if the SYN was not recorded. */
  readonly opening: Write
  readonly undelivered: Array<Write>
  isUsed: boolean
}

interface MutableLane {
  readonly name: string
  address: string
  readonly isUnknown: boolean
  readonly lives: Array<{ from: number; to: number; leaves: number }>
  readonly pauses: Array<[from: number, to: number]>
  isRunning: boolean
  /** Time at which the node last sent or received a message. */
  active: number
}

class Builder {
  readonly looks = new Interned<MarkLook>()
  readonly kinds = new Interned<{ readonly name: string; count: number }>()
  readonly lanes: Array<MutableLane> = []
  readonly laneOfName = new Map<string, number>()
  readonly laneOfAddress = new Map<string, number>()
  readonly sent = new Map<number, Sent>()
  readonly connections = new Map<number, Connection>()
  readonly faults = new Map<number, { at: number; end: number | undefined; fault: Fault.Fault }>()
  arrows: Array<Arrow> = []
  readonly marks: Array<Mark> = []
  readonly actions = new Map<number, { began: EventOf<"ActionBegan">; ended?: EventOf<"ActionEnded"> }>()
  readonly notes: Array<{ at: number; text: string }> = []
  readonly violations: Array<{ at: number; invariant: string; problem: string }> = []
  readonly end: number
  firstArrow: number | undefined
  unknownAddresses = 0
  totals = { datagrams: 0, lost: 0, connections: 0, failed: 0 }

  constructor(timeline: Timeline) {
    let end = timeline.end
    for (const { at } of timeline.events) end = Math.max(end, at)
    this.end = round(Math.max(end, 1))
    for (const node of timeline.nodes) {
      const index = this.#addLane(shorten(node.name), node.address, false)
      this.laneOfName.set(node.name, index)
      this.laneOfAddress.set(node.address, index)
    }
    // a node without a start event is drawn as if it was always running
    const started = new Set<string>()
    for (const event of timeline.events) {
      if (event._tag !== "NodeStarted") continue
      started.add(event.node)
      // Add a lane if the node is not in `timeline.nodes`, because it has joined later.
      const lane = this.laneOfName.get(event.node) ?? this.#addLane(shorten(event.node), event.address, false)
      this.laneOfName.set(event.node, lane)
      this.laneOfAddress.set(event.address, lane)
      if (event.id !== undefined && !this.laneOfName.has(event.id)) this.laneOfName.set(event.id, lane)
      if (event.life === 1 && event.advertised !== undefined) this.lanes[lane]!.address = event.advertised
    }
    for (const node of timeline.nodes) {
      if (!started.has(node.name)) this.#begin(this.laneOfName.get(node.name)!, 0)
    }
  }

  #addLane(name: string, address: string, isUnknown: boolean): number {
    const fresh = { name, address: printable(address), isUnknown, lives: [], pauses: [], isRunning: false, active: 0 }
    return this.lanes.push(fresh) - 1
  }

  #begin(lane: number, at: number): void {
    const node = this.lanes[lane]!
    this.#cease(lane, at)
    node.lives.push({ from: at, to: Infinity, leaves: Infinity })
    node.isRunning = true
  }

  #cease(lane: number, at: number): void {
    const node = this.lanes[lane]!
    const life = node.lives.at(-1)
    // Record when the process ended. No event reports the end of a process that leaves the cluster, so use the time of
    // its last message in that case.
    if (life !== undefined && life.to === Infinity) {
      life.to = life.leaves === Infinity ? at : Math.min(at, Math.max(life.leaves, node.active))
    }
    this.#resume(lane, at)
    node.isRunning = false
  }

  #resume(lane: number, at: number): void {
    const pause = this.lanes[lane]!.pauses.at(-1)
    if (pause !== undefined && pause[1] === Infinity) pause[1] = at
  }

  /** Returns the lane of an address. A limited number of unknown addresses also get lanes. */
  #at(address: Address): number {
    const known = this.laneOfAddress.get(address)
    if (known !== undefined) return known
    if (this.unknownAddresses >= maxUnknownAddresses) return -1
    this.unknownAddresses++
    const lane = this.#addLane(shorten(address), address, true)
    this.laneOfAddress.set(address, lane)
    return lane
  }

  #kind(name: string): number {
    return this.kinds.add(name, () => ({ name, count: 0 }))
  }

  #look(kind: string, isProcessEvent: boolean): number {
    return this.looks.add(kind, () => {
      const { colour, glyph, weight } = lookOf(kind)
      return { kind: shorten(kind), glyph, colour, weight, isProcessEvent }
    })
  }

  #mark(node: string, at: number, kind: string, label: string, member?: string): void {
    const lane = this.laneOfName.get(node)
    if (lane === undefined || this.marks.length >= maxMarks) return
    this.marks.push({
      lane,
      at: round(at),
      look: this.#look(kind, member === undefined),
      member: member === undefined ? -1 : this.laneOfName.get(member) ?? -1,
      label: shorten(label)
    })
  }

  #content(payload: Uint8Array): ReadonlyArray<Part> {
    const { dropped, messages } = Wire.inspect(payload)
    const part = (kind: string, subject = ""): Part => ({
      kind: this.#kind(kind),
      subject: shorten(subject),
      about: this.laneOfName.get(subject) ?? -1
    })
    const parts = [
      ...messages.map((message) =>
        message._tag === "Other" ? part(message.tag) : part(message._tag, subjectOf(message))
      ),
      ...dropped.map(() => part("Undecodable"))
    ]
    for (const kind of new Set(parts.map(({ kind }) => kind))) this.kinds.values[kind]!.count++
    return parts
  }

  #arrow(arrow: Arrow): void {
    if (arrow.from < 0 || arrow.to < 0) return
    const rounded = { ...arrow, sent: round(arrow.sent), end: round(arrow.end) }
    this.arrows.push(rounded)
    this.lanes[arrow.from]!.active = Math.max(this.lanes[arrow.from]!.active, rounded.sent)
    if (arrow.delivery === "Arrived") this.lanes[arrow.to]!.active = Math.max(this.lanes[arrow.to]!.active, rounded.end)
  }

  /** Adds the arrow of a datagram. Later calls for the same datagram add its duplicates. */
  #addDatagram(sent: Sent, at: number, delivery: Arrow["delivery"]): void {
    this.#arrow({
      sort: sent.arrowCount++ === 0 ? "Datagram" : "Copy",
      from: sent.from,
      to: sent.to,
      sent: sent.at,
      end: at,
      delivery,
      isCorrupted: sent.isCorrupted,
      content: sent.content
    })
  }

  #connection(event: EventOf<"StreamOpened" | "StreamSent">): Connection {
    this.firstArrow ??= event.at
    const opening = { from: this.#at(event.from), to: this.#at(event.to), sent: event.at }
    const connection = this.connections.get(event.id) ?? { opening, undelivered: [], isUsed: false }
    this.connections.set(event.id, connection)
    return connection
  }

  #write({ opening }: Connection, write: Write, end: number, delivery: Arrow["delivery"]): void {
    const kind = this.#kind("Stream")
    this.kinds.values[kind]!.count++
    const sort = write.from === opening.from ? "Request" : "Response"
    this.#arrow({ ...write, sort, end, delivery, isCorrupted: false, content: [{ kind, subject: "", about: -1 }] })
  }

  add(event: SimulationEvent): void {
    const at = event.at
    switch (event._tag) {
      case "DatagramSent": {
        this.totals.datagrams++
        this.firstArrow ??= at
        const [from, to] = [this.#at(event.from), this.#at(event.to)]
        this.sent.set(event.id, {
          from,
          to,
          at,
          content: this.#content(event.payload),
          isCorrupted: false,
          arrowCount: 0
        })
        return
      }
      case "DatagramCorrupted": {
        const sent = this.sent.get(event.id)
        if (sent !== undefined) sent.isCorrupted = true
        return
      }
      case "DatagramDelivered":
      case "DatagramDropped": {
        if (event._tag === "DatagramDropped") this.totals.lost++
        const sent = this.sent.get(event.id)
        if (sent === undefined) return
        return this.#addDatagram(sent, at, event._tag === "DatagramDelivered" ? "Arrived" : "Lost")
      }
      case "StreamOpened":
        this.totals.connections++
        this.#connection(event)
        return
      case "StreamSent": {
        const connection = this.#connection(event)
        connection.isUsed = true
        connection.undelivered.push({ from: this.#at(event.from), to: this.#at(event.to), sent: at })
        return
      }
      case "StreamDelivered": {
        const connection = this.connections.get(event.id)
        const index = connection?.undelivered.findIndex(({ from }) => from === this.#at(event.from)) ?? -1
        if (connection === undefined || index < 0) return
        return this.#write(connection, connection.undelivered.splice(index, 1)[0]!, at, "Arrived")
      }
      case "StreamClosed": {
        const hasFailed = event.outcome !== "Closed"
        if (hasFailed) this.totals.failed++
        const connection = this.connections.get(event.id)
        if (connection === undefined) return
        this.connections.delete(event.id)
        const lost = hasFailed && !connection.isUsed ? [connection.opening] : connection.undelivered
        for (const write of lost) this.#write(connection, write, at, "Lost")
        return
      }
      case "Note":
        if (this.notes.length >= maxFlags) return
        this.notes.push({ at: round(at), text: shorten(this.#named(event.text)) })
        return
      case "NodeStarted": {
        const lane = this.laneOfName.get(event.node)
        if (lane !== undefined) this.#begin(lane, round(at))
        return this.#mark(event.node, at, "Started", event.life === 1 ? "" : `process ${event.life}`)
      }
      case "NodeStopped": {
        const life = this.#laneNamed(event.node)?.lives.at(-1)
        if (life !== undefined) life.leaves = round(at)
        return this.#mark(event.node, at, "Stopped", "")
      }
      case "NodeCrashed": {
        const lane = this.laneOfName.get(event.node)
        if (lane !== undefined) this.#cease(lane, round(at))
        return this.#mark(event.node, at, "Crashed", "")
      }
      case "NodePaused":
        this.#laneNamed(event.node)?.pauses.push([round(at), Infinity])
        return this.#mark(event.node, at, "Paused", "")
      case "NodeResumed": {
        const lane = this.laneOfName.get(event.node)
        if (lane !== undefined) this.#resume(lane, round(at))
        return this.#mark(event.node, at, "Resumed", "")
      }
      case "FaultBegan":
        this.faults.set(event.id, { at, end: undefined, fault: event.fault })
        return
      case "FaultEnded": {
        const fault = this.faults.get(event.id)
        if (fault !== undefined) fault.end = at
        return
      }
      case "MemberChanged":
        return this.#mark(event.node, at, event.change, event.member, event.member)
      case "ActionBegan":
        this.actions.set(event.id, { began: event })
        return
      case "ActionEnded": {
        const action = this.actions.get(event.id)
        if (action !== undefined) action.ended = event
        return
      }
      case "Failed":
        this.violations.push({
          at: round(at),
          invariant: "the test fails",
          problem: shorten(event.problem)
        })
        return
      case "Violated":
        if (this.violations.length >= maxFlags) return
        this.violations.push({
          at: round(at),
          invariant: shorten(event.invariant),
          problem: shorten(event.problem)
        })
        return
    }
  }

  #laneNamed(name: string): MutableLane | undefined {
    const lane = this.laneOfName.get(name)
    return lane === undefined ? undefined : this.lanes[lane]
  }

  /** Replaces the addresses in a network note with node names. */
  #named(text: string): string {
    return text.split(" ").map((word) => {
      const lane = this.laneOfAddress.get(word)
      return lane === undefined ? word : this.lanes[lane]!.name
    }).join(" ")
  }

  #concerned(fault: Fault.Fault): Array<number> {
    const names = new Set<string>()
    for (const field of ["node", "group", "from", "to"] as const) {
      const value: unknown = (fault as { readonly [field: string]: unknown })[field]
      for (const name of Array.isArray(value) ? value : [value]) if (typeof name === "string") names.add(name)
    }
    const lanes = Array.from(names, (name) => this.laneOfName.get(name) ?? -1).filter((lane) => lane >= 0)
    return lanes.sort((a, b) => a - b)
  }

  #latestActions(): Map<number, Action> {
    const all = [...this.actions.values()].filter(({ began }) => this.laneOfName.has(began.node))
    return new Map(
      all.slice(-maxActions).map(({ began: { at, id, kind, node, text }, ended }) => {
        const duration = (ended?.at ?? at) - at
        const outcome = describeOutcome(ended, duration)
        return [id, {
          lane: this.laneOfName.get(node)!,
          at: round(at),
          end: round(ended?.at ?? at),
          kind,
          glyph: actionLooks[kind].glyph,
          colour: ended?.isFailure === true ? "violation" : actionLooks[kind].colour,
          text: shorten(text + outcome)
        }]
      })
    )
  }

  /**
   * Lists the "steps" of the test: the lines of the text report, one for each action, fault, note, warning or failure (see
   * `steps.ts`). The list keeps the order of the events instead of sorting by time, because many steps have the same
   * time.
   */
  #steps(events: ReadonlyArray<SimulationEvent>, actions: ReadonlyMap<number, Action>): Array<Step> {
    const steps: Array<Step> = []
    const add = (at: number, text: string) => steps.push({ at: round(at), node: "", text: shorten(text) })
    const isOfProcess = ({ _tag }: Fault.Fault) => _tag === "Crash" || _tag === "Kill" || _tag === "Pause"
    // The node that the last crash fault has hit. The `NodeCrashed` event of this node adds no step, because the step
    // of the fault already describes the crash.
    let crashing: string | undefined
    for (const event of events) {
      const { at } = event
      if (event._tag === "ActionBegan" && actions.has(event.id)) {
        const { lane, text } = actions.get(event.id)!
        steps.push({ at: round(at), node: this.lanes[lane]!.name, text })
      } else if (event._tag === "Logged") {
        const text = shorten(`${event.isError ? "logs an error" : "warns"}: ${event.text}`)
        steps.push({ at: round(at), node: event.node, text, isLogLine: true })
      } else if (event._tag === "FaultBegan") {
        if (event.fault._tag === "Crash" || event.fault._tag === "Kill") crashing = event.fault.node
        add(at, Fault.format(event.fault))
      } else if (event._tag === "FaultEnded" && !isOfProcess(event.fault)) {
        add(at, `end of: ${Fault.format(event.fault)}`)
      } else if (event._tag === "NodeCrashed") {
        if (crashing !== event.node) add(at, describeCrash(event))
        crashing = undefined
      } else if (event._tag === "NodeStarted" && (event.life > 1 || at > 0)) {
        add(at, `${event.node} starts${event.life > 1 ? " again" : ""}`)
      } else if (event._tag === "NodeStopped") add(at, `${event.node} leaves`)
      else if (event._tag === "NodeResumed") add(at, `${event.node} resumes`)
      else if (event._tag === "Note") add(at, this.#named(event.text))
    }
    for (const { at, invariant, problem } of this.violations) {
      add(at, `✗ ${invariant}: ${problem.split("\n")[0]}`)
    }
    return steps
  }

  finish(timeline: Timeline): Model {
    for (const sent of this.sent.values()) if (sent.arrowCount === 0) this.#addDatagram(sent, this.end, "UnderWay")
    for (const connection of this.connections.values()) {
      for (const write of connection.undelivered) this.#write(connection, write, this.end, "UnderWay")
    }
    for (const [lane, { isRunning, lives }] of this.lanes.entries()) {
      if (isRunning && lives.at(-1)!.leaves !== Infinity) this.#cease(lane, this.end)
    }
    this.arrows.sort((a, b) => a.sent - b.sent)
    let firstArrow = this.firstArrow ?? 0
    const tooMany = this.arrows.length - maxArrows
    if (tooMany > 0) {
      this.arrows = this.arrows.slice(tooMany)
      firstArrow = this.arrows[0]!.sent
    }
    const events = (timeline.truncated ?? 0) + Math.max(0, tooMany)
    const actions = this.#latestActions()
    let nth = 0
    // Message kinds without a colour of their own get fallback colours. Assign these in alphabetical order, so that a
    // colour does not depend on which kind was sent first.
    const colours = new Map(
      this.kinds.values.map(({ name }) => name).sort().map((name) => [
        name,
        kindColour(name, weights[name] === undefined ? nth++ : 0)
      ])
    )
    return {
      title: shorten(timeline.title),
      seed: shorten(String(timeline.seed)),
      end: this.end,
      whole: [round(-this.end * 0.008), round(this.end * 1.008)],
      lanes: this.lanes.map(({ address, isUnknown, lives, name, pauses }) => ({
        name,
        address,
        isUnknown,
        lives: lives.map((life) => {
          const to = Math.min(life.to, this.end)
          return { from: life.from, to, leaves: Math.min(life.leaves, to) }
        }),
        pauses: pauses.map(([from, to]) => [from, Math.min(to, this.end)] as const)
      })),
      kinds: this.kinds.values.map(({ count, name }) => ({
        name,
        count,
        colour: colours.get(name)!,
        weight: weights[name] ?? 3,
        isRoutine: !eventful.has(name)
      })),
      arrows: this.arrows,
      looks: this.looks.values,
      marks: this.marks.sort((a, b) => a.at - b.at),
      actions: [...actions.values()],
      steps: this.#steps(timeline.events, actions),
      faults: Array.from(this.faults.values(), ({ at, end, fault }) => ({
        kind: fault._tag,
        colour: faultColours[fault._tag],
        at: round(at),
        end: round(durationOf(fault) === 0 && !isOperation(fault) ? at : end ?? this.end),
        words: shorten(Fault.format(fault)),
        lanes: this.#concerned(fault)
      })).sort((a, b) => a.at - b.at),
      notes: this.notes,
      violations: this.violations,
      missing: { events, until: events === 0 ? 0 : round(firstArrow) },
      totals: this.totals
    }
  }
}

/** Makes the model of a run. Ignores events after the end of the run, when the nodes close. */
export const make = (timeline: Timeline): Model => {
  const ended = timeline.events.findIndex((event) => event._tag === "RunEnded")
  const run = ended < 0 ? timeline : { ...timeline, events: timeline.events.slice(0, ended + 1) }
  const builder = new Builder(run)
  for (const event of run.events) builder.add(event)
  return builder.finish(run)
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
  const last = ["Undecodable", "Stream"]
  const others = names.filter((name) => !first.includes(name) && !last.includes(name)).sort()
  return [...first, ...others, ...last].filter((name) => names.includes(name)).map((name) => names.indexOf(name))
}
