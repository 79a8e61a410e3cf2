import type { Address } from "../../../Address.ts"
import type { OwnRumors } from "./ownRumors.ts"
import { Window } from "./window.ts"

/** Time after which a node repeats an open request, in milliseconds. Counting ticks makes a pause of this process harmless. */
export const tickInterval = 200

/** After this many ticks without an answer, the node also asks through a relay. */
const relayAfter = 2

/** A member is silent after this many ticks without an answer. A member with a slow link gets up to `maxPatience`. */
const minPatience = 5
const maxPatience = 15

/**
 * A member is stuck after this many ticks in which it has answered, but has acknowledged nothing. It gets more time
 * while a subscriber works through its buffer.
 */
const maxIdleTicks = 15
const maxBusyTicks = 150

/** A request is due when the member lags behind by this fraction of a limit. */
const askAt = 1 / 4

/** Tracks which of this node's rumors one member has, and decides whether publishers wait for the member. */
export class Recipient {
  readonly address: Address
  readonly #rumors: OwnRumors
  readonly #window = new Window()
  /** The member has all rumors before this position. */
  position: number
  /** Whether the member catches up after an absence. It then fetches large rumors itself, at its own pace. */
  isCatchingUp = false
  /** The member that relays the requests, until this one answers directly again. */
  relay: Address | undefined
  /** The position after the last rumor of the open request. */
  #askedUntil: number | undefined
  /** The time of the last request, and of the first one that has no answer. */
  askedAt = -Infinity
  #unansweredSince: number | undefined
  /** The time that the member needed to answer the open request. */
  #delay: number | undefined
  /** Whether a subscriber of the member has been behind during the open request. */
  #wasBusy = false
  /** The weight that the member may lag behind in addition, because it catches up. */
  #allowance = 0
  #patience = minPatience
  #silentTicks = 0
  #idleTicks = 0

  constructor(address: Address, rumors: OwnRumors) {
    this.address = address
    this.#rumors = rumors
    this.position = rumors.end
  }

  /** Whether the node should try another relay. */
  get isOverdue(): boolean {
    return this.#silentTicks >= relayAfter
  }

  get isSilent(): boolean {
    return this.#silentTicks >= this.#patience
  }

  /** Whether publishers do not wait for the member. */
  get isAbsent(): boolean {
    return this.isSilent || this.#idleTicks >= (this.#wasBusy ? maxBusyTicks : maxIdleTicks)
  }

  get isAsked(): boolean {
    return this.#askedUntil !== undefined
  }

  /** Whether the member lags so far behind that the node should ask it. */
  get isDue(): boolean {
    return this.#lagsBy(askAt)
  }

  /** Returns whether publishers must wait for the member. `factor` multiplies the limits. */
  holdsBack(factor: number): boolean {
    if (this.isAbsent) return false
    return this.isCatchingUp ? this.#lag.weight >= factor + this.#allowance : this.#lagsBy(factor)
  }

  get #lag() {
    return this.#rumors.since(this.position)
  }

  #lagsBy(factor: number): boolean {
    const { bytes, weight } = this.#lag
    return weight >= factor || bytes >= factor * this.#window.size
  }

  /** Records a request for the rumors before a position. */
  asked(until: number, now: number): void {
    this.#askedUntil = until
    this.askedAt = now
    this.#unansweredSince ??= now
  }

  /** Ends the open request. */
  #close(): void {
    this.#askedUntil = this.#unansweredSince = this.#delay = undefined
    this.#wasBusy = false
  }

  /** Makes publishers wait for the member again, because it has returned, or because it lacks nothing. */
  restart(): void {
    this.#close()
    this.#silentTicks = this.#idleTicks = 0
    this.#catchUp(Infinity)
  }

  /** Records that a request is still open after a tick. */
  tick(): void {
    if (this.#unansweredSince === undefined) this.#idleTicks++
    else this.#silentTicks++
  }

  /** Records an answer: the member has all rumors before a position. */
  answered(position: number, isBusy: boolean, now: number): void {
    const { isAbsent } = this
    this.#wasBusy ||= isBusy
    const before = this.#lag.weight
    if (this.#unansweredSince !== undefined) this.#delay ??= now - this.#unansweredSince
    this.#unansweredSince = undefined
    this.#silentTicks = 0
    if (position > this.position) {
      this.position = position
      this.#idleTicks = 0
    }
    if (Math.max(this.position, this.#rumors.start) >= (this.#askedUntil ?? Infinity)) this.#complete()
    // publishers get half of the pace of a member that catches up, so that they neither stop nor outrun it
    if (isAbsent) this.#catchUp(Infinity)
    else if (this.isCatchingUp) this.#catchUp(this.#allowance - (before - this.#lag.weight) / 2)
  }

  #catchUp(maxAllowance: number): void {
    const { bytes, weight } = this.#lag
    this.#allowance = Math.max(0, Math.min(maxAllowance, weight - 1 / 2))
    this.isCatchingUp = this.#allowance > 0 || bytes >= this.#window.size
  }

  #complete(): void {
    const delay = this.#delay ?? 0
    this.#window.adjust(delay, this.#wasBusy)
    this.#patience = Math.min(maxPatience, minPatience + Math.floor(2 * delay / tickInterval))
    this.#close()
  }
}
