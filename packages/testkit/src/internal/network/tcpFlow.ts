/**
 * One direction of a TCP connection: congestion control and loss recovery, with the constants of Linux.
 *
 * A flow tracks only the positions of bytes. The bytes themselves stay in `tcpConnection.ts`. The flow sends data
 * in "flights". A flight is a run of consecutive segments that arrive together or are lost together. Times are in
 * milliseconds.
 *
 * ```text
 * sender                               receiver
 *   flight 0                      ->   (lost)
 *   flight 1                      ->   keeps it until the hole is filled
 *                                 <-   ack of flight 1, which shows that flight 0 is lost
 *   the bytes of flight 0 again   ->   delivers the bytes of both flights
 *                                 <-   ack
 * ```
 *
 * The congestion window limits the number of unacknowledged bytes. It grows when flights arrive, and shrinks after a
 * loss such as the one above.
 *
 * If flight 1 is lost too, no acknowledgement reveals the loss. So when no acknowledgement arrives in time, the sender
 * sends a "loss probe": it repeats the first segment of the oldest unacknowledged flight. The first one is TCP's tail loss
 * probe. Each further one stands for a retransmission timeout, and the wait between them doubles up to 2
 * minutes. After about 15 minutes without an answer, the flow gives up.
 */
import type { Timing } from "../virtualTime/timing.ts"

/** The payload of a segment on Ethernet, in bytes. */
export const segmentSize = 1448

const initialWindow = 10 * segmentSize
const minWindow = 2 * segmentSize
/** The factor by which a loss reduces the congestion window, as in CUBIC. */
const decrease = 0.7
const minTimeout = 200
const maxTimeout = 120_000
/** Limits the retransmissions (`tcp_retries2` in Linux). Without an answer, a flow ends after about 15 minutes. */
const maxRetries = 15

/** The network between the two ends of a flow. */
export interface Path {
  /** Decides at random whether the next flight is lost. Also returns its size, from 1 to `count` bytes. */
  draw(count: number): readonly [size: number, isLost: boolean]
  /**
   * Sends a flight, and calls `arrive` when the flight arrives. For a lost flight, `arrive` is `undefined`. Returns two
   * times: when the flight leaves the link's queue (`leavesAt`), and when the queue has space for the next flight
   * (`nextAt`).
   */
  send(size: number, arrive: (() => void) | undefined): { readonly leavesAt: number; readonly nextAt: number }
  /** Sends an acknowledgement in the opposite direction. */
  acknowledge(arrive: () => void): void
  /** Called when all bytes before `position` have arrived. */
  deliver(position: number): void
  /** Called when the flow gives up. */
  timeOut(): void
}

interface Range {
  start: number
  readonly end: number
}

interface Flight extends Readonly<Range> {
  readonly number: number
  leavesAt: number
  hasArrived: boolean
}

type Timer = ReturnType<Timing["schedule"]>

export class TcpFlow {
  readonly #path: Path
  readonly #timing: Timing
  #isStopped = false

  // positions in the stream
  #written = 0
  #sent = 0
  #acknowledged = 0
  #received = 0
  /** Ranges that have arrived after a gap. */
  readonly #early: Array<Range> = []

  readonly #flights: Array<Flight> = []
  #lost: Array<Range> = []
  #flightCount = 0
  #inFlight = 0
  #mostInFlight = 0
  #window = initialWindow
  #slowStartThreshold = Infinity
  /**
   * The number of the first flight that was sent after the last reduction of the congestion window. Flights with lower
   * numbers no longer change the window. For example, if three flights in a row are lost, the first loss reduces the
   * window, and the other two do not.
   */
  #recoveryEnd = 0

  #roundTrip: number
  #roundTripVariation: number
  /** The number of probes since the last acknowledgement. */
  #probes = 0
  #probeTimer: Timer | undefined
  /** The time from which the link's queue has space for the next flight. */
  #nextAt = 0
  #queueTimer: Timer | undefined

  /** @param roundTrip the duration of the handshake */
  constructor(path: Path, timing: Timing, roundTrip: number) {
    this.#path = path
    this.#timing = timing
    this.#roundTrip = roundTrip
    this.#roundTripVariation = roundTrip / 2
  }

  write(count: number): void {
    this.#written += count
    this.#sendAll()
  }

  /** Sends nothing more. Flights that are in transit still arrive. */
  stop(): void {
    this.#isStopped = true
    this.#probeTimer?.cancel()
    this.#queueTimer?.cancel()
  }

  /** Whether a retransmission timeout has occurred since the last acknowledgement. The second probe stands for it. */
  get #hasTimedOut(): boolean {
    return this.#probes >= 2
  }

  #sendAll(): void {
    if (this.#isStopped) return
    // After a retransmission timeout, send only probes until the peer answers.
    while (!this.#hasTimedOut && this.#queueTimer === undefined) {
      // Send lost bytes again before any new ones.
      const range = this.#lost[0] ?? { start: this.#sent, end: this.#written }
      const space = Math.ceil((this.#window - this.#inFlight) / segmentSize) * segmentSize
      if (space <= 0 || range.start === range.end) break
      const wait = this.#nextAt - this.#timing.now()
      if (wait > 0) {
        this.#waitForQueue(wait)
        break
      }
      const flight = this.#send(range.start, Math.min(space, range.end - range.start))
      this.#flights.push(flight)
      this.#inFlight += flight.end - flight.start
      this.#sent = Math.max(this.#sent, flight.end)
      range.start = flight.end
      if (range.start === range.end) this.#lost.shift()
    }
    this.#mostInFlight = Math.max(this.#mostInFlight, this.#inFlight)
    if (this.#probes === 0) this.#scheduleProbe()
  }

  #waitForQueue(wait: number): void {
    this.#queueTimer = this.#timing.schedule(wait, () => {
      this.#queueTimer = undefined
      this.#nextAt = 0
      this.#sendAll()
    })
  }

  #send(start: number, count: number): Flight {
    const [size, isLost] = this.#path.draw(count)
    const sentAt = this.#timing.now()
    const flight = { start, end: start + size, number: this.#flightCount++, leavesAt: 0, hasArrived: false }
    const { leavesAt, nextAt } = this.#path.send(size, isLost ? undefined : () => this.#arrive(flight, sentAt))
    flight.leavesAt = leavesAt
    this.#nextAt = nextAt
    return flight
  }

  #arrive(flight: Flight, sentAt: number): void {
    flight.hasArrived = true
    const early = this.#early
    early.splice(early.findLastIndex(({ start }) => start <= flight.start) + 1, 0, flight)
    while (early.length > 0 && early[0]!.start <= this.#received) {
      this.#received = Math.max(this.#received, early.shift()!.end)
    }
    const position = this.#received
    this.#path.deliver(position)
    if (!this.#isStopped) this.#path.acknowledge(() => this.#onAcknowledged(flight, position, sentAt))
  }

  /**
   * Handles the acknowledgement of a flight. Flights arrive in order, so each earlier flight that has not arrived is
   * lost and must be sent again (RACK, RFC 8985).
   */
  #onAcknowledged({ number }: Flight, position: number, sentAt: number): void {
    // Update the smoothed round-trip time and its variation, as in RFC 6298.
    const error = this.#timing.now() - sentAt - this.#roundTrip
    this.#roundTripVariation += (Math.abs(error) - this.#roundTripVariation) / 4
    this.#roundTrip += error / 8

    while (this.#flights.length > 0 && this.#flights[0]!.number <= number) {
      const flight = this.#flights.shift()!
      const { end, start } = flight
      this.#inFlight -= end - start
      if (!flight.hasArrived) this.#lost.push({ start, end })
      if (flight.number < this.#recoveryEnd) continue
      if (flight.hasArrived) this.#growWindow(end - start)
      else this.#reduceWindow()
    }
    this.#acknowledged = Math.max(this.#acknowledged, position)
    for (const range of this.#lost) range.start = Math.max(range.start, this.#acknowledged)
    this.#lost = this.#lost.filter(({ end, start }) => start < end)
    this.#probes = 0
    this.#sendAll()
  }

  #growWindow(count: number): void {
    const isSlowStart = this.#window < this.#slowStartThreshold
    const step = isSlowStart ? count : segmentSize * count / this.#window
    // Limit the growth to twice the peak number of unacknowledged bytes, so that an unused window does not grow.
    this.#window = Math.max(this.#window, Math.min(this.#window + step, 2 * this.#mostInFlight))
  }

  #reduceWindow(): void {
    this.#slowStartThreshold = Math.max(minWindow, decrease * this.#window)
    this.#window = this.#hasTimedOut ? minWindow : this.#slowStartThreshold
    this.#recoveryEnd = this.#flightCount
  }

  #scheduleProbe(): void {
    this.#probeTimer?.cancel()
    this.#probeTimer = undefined
    const oldest = this.#flights[0]
    if (oldest === undefined) return
    const timeout = this.#roundTrip + Math.max(minTimeout, 4 * this.#roundTripVariation)
    // Wait longer if only one segment is unacknowledged, because a real peer may delay the acknowledgement of a single
    // segment.
    const isSingle = this.#flights.length === 1 && this.#inFlight <= segmentSize
    const ackDelay = isSingle ? minTimeout : 2
    const timeUntilSent = oldest.leavesAt - this.#timing.now()
    // From the first probe on, the wait doubles with each probe.
    const delay = this.#probes === 0
      ? Math.min(Math.max(0, timeUntilSent) + 2 * this.#roundTrip + ackDelay, timeUntilSent + timeout)
      : Math.min(timeout * (1 << (this.#probes - 1)), maxTimeout)
    this.#probeTimer = this.#timing.schedule(Math.max(0, delay), () => {
      const hasRetriesLeft = this.#probes <= maxRetries
      this.#probes++
      if (!hasRetriesLeft) return this.#path.timeOut()
      this.#send(oldest.start, Math.min(segmentSize, oldest.end - oldest.start))
      this.#scheduleProbe()
    })
  }
}
