/** Collects the datagrams that the picture draws as arrows. */
import type { Address } from "@effect-gossip/core/Address"
import * as Wire from "@effect-gossip/core/internal/testing"
import type { SimulationEvent } from "@effect-gossip/testkit/SimulationEvent"

/** A datagram that has arrived or is lost. */
export interface Flight {
  readonly from: number
  readonly to: number
  /** The time of the arrival or the loss, in milliseconds. */
  readonly at: number
  readonly kind: "New" | "Known" | "Lost" | "Request" | "Announcement" | "Unanswered" | "Suspicion" | "Verdict"
}

/** Gives a datagram its kind when it ends. Returns `undefined` to leave it out. */
export type OnEnd = (isLost: boolean) => Flight["kind"] | undefined

export interface Sent {
  readonly from: number
  readonly to: number
  readonly at: number
  readonly messages: ReadonlyArray<Wire.Message>
}

export class FlightLog {
  readonly #indexes: ReadonlyMap<Address, number>
  readonly #onSent: (sent: Sent) => OnEnd | undefined
  readonly #underWay = new Map<number, Pick<Sent, "from" | "to"> & { readonly onEnd: OnEnd }>()
  #flights: Array<Flight> = []

  constructor(indexes: ReadonlyMap<Address, number>, onSent: (sent: Sent) => OnEnd | undefined) {
    this.#indexes = indexes
    this.#onSent = onSent
  }

  observe(event: SimulationEvent): void {
    if (event._tag === "DatagramSent") {
      const [from, to] = [this.#indexes.get(event.from), this.#indexes.get(event.to)]
      if (from === undefined || to === undefined) return
      const messages = Wire.inspect(event.payload).messages.filter((message) => message._tag !== "Other")
      const onEnd = this.#onSent({ from, to, at: event.at, messages })
      if (onEnd !== undefined) this.#underWay.set(event.id, { from, to, onEnd })
    } else if (event._tag === "DatagramDelivered" || event._tag === "DatagramDropped") {
      const sent = this.#underWay.get(event.id)
      if (sent === undefined) return
      this.#underWay.delete(event.id)
      const kind = sent.onEnd(event._tag === "DatagramDropped")
      if (kind !== undefined) this.#flights.push({ from: sent.from, to: sent.to, at: event.at, kind })
    }
  }

  /** Returns the flights that have ended since a time, and forgets the earlier ones. */
  since(at: number): ReadonlyArray<Flight> {
    this.#flights = this.#flights.filter((flight) => flight.at >= at)
    return [...this.#flights]
  }
}
