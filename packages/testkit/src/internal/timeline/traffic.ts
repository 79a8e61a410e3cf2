/**
 * Collects the arrows of a timeline from the events of the network. A message waits here from the event of its sending
 * until the event of its arrival or loss, and then becomes an arrow.
 */
import type { Address } from "@effect-gossip/core/Address"
import * as Wire from "@effect-gossip/core/internal/testing"
import type { SimulationEvent } from "../../SimulationEvent.ts"
import type { Lanes } from "./lanes.ts"
import type { Arrow, Kind, Model, Part } from "./model.ts"
import { kindColour } from "./palette.ts"
import { round, shorten } from "./text.ts"

/** Maximum number of arrows. A picture with more arrows is too large. */
export const maxArrows = 40_000

/** The importance of each kind of message. See `Kind.weight`. */
const weights: Readonly<Record<string, number>> = {
  Ack: 0,
  Ping: 1,
  PingRequest: 2,
  News: 3,
  Alive: 4,
  Left: 5,
  Suspect: 6,
  Dead: 7,
  Connection: 8,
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

/** The lanes of the sender and the receiver, if they have lanes, and the time of sending. */
interface Departure {
  readonly from: number | undefined
  readonly to: number | undefined
  readonly sent: number
}

interface Datagram {
  readonly departure: Departure
  readonly content: ReadonlyArray<Part>
  isCorrupted: boolean
  hasArrow: boolean
}

interface Connection {
  /** The packet that opened the connection (TCP's SYN), or the first write if the SYN was not recorded. */
  readonly opening: Departure
  readonly undelivered: Array<Departure>
  isUsed: boolean
}

export class Traffic {
  readonly #lanes: Lanes
  /** `count` is the number of datagrams or writes that have contained the kind. */
  readonly #kinds: Array<{ readonly name: string; count: number }> = []
  readonly #datagrams = new Map<number, Datagram>()
  readonly #connections = new Map<number, Connection>()
  readonly #arrows: Array<Arrow> = []
  readonly #totals = { datagrams: 0, lost: 0, connections: 0, failed: 0 }
  #firstSentAt: number | undefined

  constructor(lanes: Lanes) {
    this.#lanes = lanes
  }

  /** Records an event of a datagram or of a connection, and ignores all other events. */
  record(event: SimulationEvent): void {
    const { at } = event
    switch (event._tag) {
      case "DatagramSent": {
        this.#totals.datagrams++
        const departure = this.#recordDeparture(event)
        const content = this.#recordContent(event.payload)
        this.#datagrams.set(event.id, { departure, content, isCorrupted: false, hasArrow: false })
        return
      }
      case "DatagramCorrupted": {
        const datagram = this.#datagrams.get(event.id)
        if (datagram !== undefined) datagram.isCorrupted = true
        return
      }
      case "DatagramDelivered":
      case "DatagramDropped": {
        if (event._tag === "DatagramDropped") this.#totals.lost++
        const datagram = this.#datagrams.get(event.id)
        if (datagram === undefined) return
        return this.#addDatagram(datagram, at, event._tag === "DatagramDelivered" ? "Arrived" : "Lost")
      }
      case "ConnectionOpened":
        this.#totals.connections++
        this.#getOrAddConnection(event.id, this.#recordDeparture(event))
        return
      case "ConnectionDataSent": {
        const write = this.#recordDeparture(event)
        const connection = this.#getOrAddConnection(event.id, write)
        connection.isUsed = true
        connection.undelivered.push(write)
        return
      }
      case "ConnectionDataDelivered": {
        const connection = this.#connections.get(event.id)
        if (connection === undefined) return
        const sender = this.#lanes.getOrAddLane(event.from)
        const index = connection.undelivered.findIndex(({ from }) => from === sender)
        if (index < 0) return
        const [write] = connection.undelivered.splice(index, 1)
        return this.#addWrite(connection, write!, at, "Arrived")
      }
      case "ConnectionClosed": {
        const hasFailed = event.outcome !== "Closed"
        if (hasFailed) this.#totals.failed++
        const connection = this.#connections.get(event.id)
        if (connection === undefined) return
        this.#connections.delete(event.id)
        const lost = hasFailed && !connection.isUsed ? [connection.opening] : connection.undelivered
        for (const write of lost) this.#addWrite(connection, write, at, "Lost")
        return
      }
    }
  }

  /**
   * Adds the messages that are still in transit at the `end`, and returns all arrows. `truncated` is the number of
   * events that the recorder has dropped.
   */
  finish(end: number, truncated: number): Pick<Model, "arrows" | "kinds" | "missing" | "totals"> {
    for (const datagram of this.#datagrams.values()) {
      if (!datagram.hasArrow) this.#addDatagram(datagram, end, "UnderWay")
    }
    for (const connection of this.#connections.values()) {
      for (const write of connection.undelivered) this.#addWrite(connection, write, end, "UnderWay")
    }
    const arrows = this.#arrows.toSorted((a, b) => a.sent - b.sent).slice(-maxArrows)
    const dropped = this.#arrows.length - arrows.length
    const completeFrom = dropped > 0 ? arrows[0]!.sent : round(this.#firstSentAt ?? 0)
    const events = truncated + dropped
    const missing = { events, until: events === 0 ? 0 : completeFrom }
    return { arrows, kinds: this.#describeKinds(), missing, totals: this.#totals }
  }

  #describeKinds(): ReadonlyArray<Kind> {
    // Message kinds without a colour of their own get fallback colours. Assign these in alphabetical order, so that a
    // colour does not depend on which kind was sent first.
    const others = this.#kinds.map(({ name }) => name).filter((name) => weights[name] === undefined).sort()
    return this.#kinds.map(({ count, name }) => ({
      name,
      count,
      colour: kindColour(name, Math.max(0, others.indexOf(name))),
      weight: weights[name] ?? 3,
      isRoutine: !eventful.has(name)
    }))
  }

  #recordDeparture({ at, from, to }: { readonly at: number; readonly from: Address; readonly to: Address }): Departure {
    this.#firstSentAt ??= at
    return { from: this.#lanes.getOrAddLane(from), to: this.#lanes.getOrAddLane(to), sent: at }
  }

  /** Decodes the messages of a datagram, and counts their kinds. */
  #recordContent(payload: Uint8Array): ReadonlyArray<Part> {
    const { dropped, messages } = Wire.inspect(payload)
    const part = (kind: string, subject = ""): Part => ({
      kind: this.#getOrAddKind(kind),
      subject: shorten(subject),
      about: this.#lanes.laneOf(subject)
    })
    const parts = [
      ...messages.map((message) =>
        message._tag === "Other" ? part(message.tag) : part(message._tag, subjectOf(message))
      ),
      ...dropped.map(() => part("Undecodable"))
    ]
    for (const kind of new Set(parts.map(({ kind }) => kind))) this.#kinds[kind]!.count++
    return parts
  }

  #getOrAddKind(name: string): number {
    if (!this.#kinds.some((kind) => kind.name === name)) this.#kinds.push({ name, count: 0 })
    return this.#kinds.findIndex((kind) => kind.name === name)
  }

  #getOrAddConnection(id: number, opening: Departure): Connection {
    return this.#connections.getOrInsert(id, { opening, undelivered: [], isUsed: false })
  }

  /** Adds the arrow of a datagram. Later calls for the same datagram add its duplicates. */
  #addDatagram(datagram: Datagram, end: number, delivery: Arrow["delivery"]): void {
    const { content, departure, hasArrow, isCorrupted } = datagram
    this.#addArrow(departure, { sort: hasArrow ? "Copy" : "Datagram", end, delivery, isCorrupted, content })
    datagram.hasArrow = true
  }

  #addWrite({ opening }: Connection, write: Departure, end: number, delivery: Arrow["delivery"]): void {
    const kind = this.#getOrAddKind("Connection")
    this.#kinds[kind]!.count++
    const sort = write.from === opening.from ? "Request" : "Response"
    const content = [{ kind, subject: "", about: undefined }]
    this.#addArrow(write, { sort, end, delivery, isCorrupted: false, content })
  }

  #addArrow({ from, sent, to }: Departure, rest: Omit<Arrow, keyof Departure>): void {
    if (from === undefined || to === undefined) return
    const arrow = { ...rest, from, to, sent: round(sent), end: round(rest.end) }
    this.#arrows.push(arrow)
    this.#lanes.recordMessage(from, arrow.sent)
    if (arrow.delivery === "Arrived") this.#lanes.recordMessage(to, arrow.end)
  }
}
