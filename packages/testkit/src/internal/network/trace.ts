/** Hashes the events on a simulated network and passes them to observers. */
import type { Address } from "@effect-gossip/core/Address"
import type { DropReason, Event, Outcome } from "../../SimulatedNetwork.ts"
import { Observers } from "../observers.ts"
import { TraceHash } from "../traceHash.ts"
import type { Timing } from "../virtualTime/timing.ts"
import type { Endpoints } from "./endpoints.ts"

/** Numbers that stand for the events in the hash. */
export const codes: {
  readonly sent: number
  readonly duplicated: number
  readonly delivered: number
  readonly opened: number
  readonly note: number
  readonly corrupted: number
  readonly lookup: number
  readonly written: number
  readonly read: number
  readonly drops: Readonly<Record<DropReason, number>>
  readonly outcomes: Readonly<Record<Outcome, number>>
} = {
  sent: 1,
  duplicated: 2,
  delivered: 3,
  opened: 4,
  note: 5,
  corrupted: 6,
  lookup: 7,
  written: 10,
  read: 11,
  drops: {
    Loss: 20,
    Partition: 21,
    Disconnected: 22,
    Blocked: 23,
    NotReceiving: 24,
    NoSuchAddress: 25,
    TooBig: 26,
    LinkFull: 27,
    Nat: 28
  },
  outcomes: { Closed: 30, Reset: 31, NotAccepted: 32, Unreachable: 33, TimedOut: 34, Crash: 35, Abandoned: 36 }
}

export class NetworkTrace {
  readonly hash = new TraceHash()
  readonly observers = new Observers<Event>()
  readonly #timing: Timing
  readonly #start: number
  readonly #endpoints: Endpoints

  constructor(timing: Timing, endpoints: Endpoints) {
    this.#timing = timing
    this.#start = timing.now()
    this.#endpoints = endpoints
  }

  /** Milliseconds since the network was created. */
  at(): number {
    return this.#timing.now() - this.#start
  }

  /** Whether there are observers. Without observers, the network creates no event objects. */
  get isObserved(): boolean {
    return !this.observers.isEmpty
  }

  /** Adds an event to the hash. `from` is the hash of the sender's address. */
  record(code: number, id: number, from: number, to: Address): void {
    const hash = this.hash
    hash.int(code)
    hash.millis(this.at())
    hash.int(id)
    hash.int(from)
    hash.int(this.#endpoints.hashOf(to))
  }

  /** Passes an event to the observers. */
  emit(event: Event): void {
    this.observers.emit(event)
  }

  /** Adds a note to the hash and passes it to the observers. A note is free text, for example about a partition. */
  note(text: string): void {
    this.hash.int(codes.note)
    this.hash.millis(this.at())
    this.hash.text(text)
    if (this.isObserved) this.emit({ _tag: "Note", at: this.at(), text })
  }

  /** Adds the answer to a name lookup to the hash. */
  lookedUp(from: Address, answer: string): void {
    this.hash.int(codes.lookup)
    this.hash.millis(this.at())
    this.hash.int(this.#endpoints.hashOf(from))
    this.hash.text(answer)
  }
}
