/**
 * Estimates when a canary has reached one member. `../../README.md` defines the terms _canary_ and _origin_.
 *
 * The origin learns of the arrival in two ways. The member may send an ack as soon as it gets the canary. The origin
 * also sends queries, which ask for how long the member has had the canary. A reply with that time is a reading.
 */

/** The reply to a query, from a member that has the canary. Times are in milliseconds. */
export interface Reading {
  readonly askedAt: number
  readonly answeredAt: number
  /** The time for which the member has had the canary, by its own clock. */
  readonly held: number
  /** False if another member has relayed the query and the reply. */
  readonly isDirect: boolean
}

/**
 * Minimum time between the two readings from which the origin derives how fast a member's clock runs, in milliseconds.
 */
const minBaseline = 250

/** A measurement does not wait longer than this for the second reading, in milliseconds. */
const maxBaseline = 2000

/** Maximum number of readings for one member. */
const maxReadings = 8

/** The origin repeats a query whose round trip was implausibly slow, until it has this many readings. */
const maxRepeats = 4

/** Two special values of `Arrival.nextQueryAt`. */
const atOnce = 0
const never = Infinity

const roundTripOf = ({ answeredAt, askedAt }: Reading): number => answeredAt - askedAt

/** Returns the time at which the member has read its clock, if the path is equally slow in both directions. */
const middleOf = ({ answeredAt, askedAt }: Reading): number => (askedAt + answeredAt) / 2

/**
 * The estimate for one member. All times are milliseconds since the origin has sent the canary, by the origin's clock.
 *
 * With an ack, the estimate needs no other clock: it is the time of the ack, minus half a round trip. For example, an
 * ack at 50 ms and a round trip of 20 ms give an arrival at 40 ms.
 *
 * Without an ack, two readings show how fast the member's clock runs. The estimate extrapolates from them to the time
 * at which `held` was 0. For example, if `held` is 100 at 300 ms and 400 at 600 ms, the canary has arrived at 200 ms.
 */
export class Arrival {
  /** The time at which the origin has learned that the member has the canary. */
  #confirmedAt: number | undefined
  #hasAck = false
  readonly #readings: Array<Reading> = []

  /**
   * Records an ack, and returns true. Returns false if the member has already confirmed the canary. Such an ack was
   * delayed, and says nothing about the time of the arrival.
   */
  addAck(at: number): boolean {
    if (this.#confirmedAt !== undefined) return false
    this.#confirmedAt = at
    this.#hasAck = true
    return true
  }

  addReading(reading: Reading): void {
    this.#confirmedAt ??= reading.answeredAt
    if (this.#readings.length < maxReadings) this.#readings.push(reading)
  }

  /**
   * Returns the readings whose round trip is at most about twice the fastest one. In the others, the query or the reply
   * has waited somewhere, for example at a paused member.
   */
  #promptReadings(): ReadonlyArray<Reading> {
    const fastest = Math.min(...this.#readings.map(roundTripOf))
    return this.#readings.filter((reading) => roundTripOf(reading) <= 2 * fastest + 1)
  }

  /**
   * Returns the fastest round trip without a relay. Returns `undefined` until the member has sent an ack, and has
   * answered a direct query that was sent after the ack. Earlier queries may have been delayed together with the
   * canary.
   */
  #roundTrip(): number | undefined {
    const direct = this.#readings.filter(({ isDirect }) => isDirect)
    const isKnown = this.#hasAck && direct.some(({ askedAt }) => askedAt >= this.#confirmedAt!)
    return isKnown ? Math.min(...direct.map(roundTripOf)) : undefined
  }

  /**
   * Whether the origin should measure the round trip again at once. The canary and its ack have already made the trip
   * to the member and back, so a query should take no longer. If even the fastest query took over 25% longer, it has
   * probably waited for a busy process.
   */
  get needsRepeat(): boolean {
    return this.#readings.length < maxRepeats && (this.#roundTrip() ?? 0) > 1.25 * this.#confirmedAt!
  }

  /** Returns the earliest time for the next useful query. Returns `Infinity` if the estimate is final. */
  get nextQueryAt(): number {
    if (this.needsRepeat) return atOnce
    if (this.#roundTrip() !== undefined || this.#readings.length === maxReadings) return never
    const prompt = this.#promptReadings()
    if (prompt.length === 0) return atOnce
    const { askedAt, held } = prompt[0]!
    // The baseline is the time between two readings. Make it as long as `held`, within its bounds. For example, if the
    // member has had the canary for 1 s at the first reading, the estimate extrapolates 1 s back. Readings that are
    // only 100 ms apart would magnify the jitter of the network ten times.
    const baseline = Math.min(maxBaseline, Math.max(minBaseline, held))
    const dueAt = Math.max(this.#confirmedAt!, askedAt + baseline)
    const spansBaseline = prompt.at(-1)!.askedAt >= dueAt
    if (spansBaseline) return never
    const lacksOnlyRoundTrip = this.#hasAck && prompt[0]!.isDirect
    return lacksOnlyRoundTrip ? atOnce : dueAt
  }

  /**
   * The estimated time of the arrival, or `undefined` if the member has not confirmed the canary. The estimate is never
   * negative, and never later than the confirmation.
   */
  get estimate(): number | undefined {
    if (this.#confirmedAt === undefined) return undefined
    const estimate = this.#unboundedEstimate(this.#confirmedAt)
    if (estimate > 0) return Math.min(this.#confirmedAt, estimate)
    // An estimate of 0 or less means that the queries have waited for a busy process. Return half of the fastest round
    // trip instead, because the canary has needed at least that long.
    return Math.min(this.#confirmedAt, ...this.#readings.map(roundTripOf)) / 2
  }

  #unboundedEstimate(confirmedAt: number): number {
    const roundTrip = this.#roundTrip()
    if (roundTrip !== undefined) return confirmedAt - roundTrip / 2
    const prompt = this.#promptReadings()
    if (prompt.length === 0) return confirmedAt
    const [first, last] = [prompt[0]!, prompt.at(-1)!]
    const scale = last.held > first.held ? (middleOf(last) - middleOf(first)) / (last.held - first.held) : 1
    return middleOf(first) - first.held * scale
  }
}
