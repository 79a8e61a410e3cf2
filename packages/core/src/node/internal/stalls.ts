/**
 * Detects stalls of the event loop by measuring how late the node's next timer fires. It uses only the timers that the
 * node sets anyway. The part of a stall before the timer is due goes unnoticed, so a stall can be longer than measured,
 * by at most the time between two timers.
 */
import { PauseDetector } from "../../internal/time/pauseDetector.ts"
import type { Status, Warn } from "../Status.ts"

// All times are in milliseconds.

/** A timer must be later than this to count as a stall. */
const tolerance = 250

/** A stall of at least this length gets a log line and an event. */
const longStall = 1000

/** The node reports a problem while the stalls within the last `period` add up to at least `maxTotal`. */
const period = 30_000
const maxTotal = 2000

/** Stalls shorter than this do not count towards `maxTotal`, because peers wait this long for the answer to a probe. */
const probeTimeout = 500

const maxStalls = 64

const remedy = "Look for code that blocks the event loop, for long garbage collections, or for a lack of CPU time. "
  + "A sleep of the machine can also cause this warning"

const seconds = (millis: number): string => (millis / 1000).toFixed(1)

interface Options {
  readonly node: string
  readonly now: () => number
  readonly wallClock: () => number
  readonly warn: Warn
  readonly status: Status["Service"]
}

export class Stalls {
  /** The sum of all stalls. */
  totalMillis = 0
  readonly #options: Options
  readonly #detector = new PauseDetector(tolerance)
  readonly #stalls: Array<{ readonly at: number; readonly millis: number; readonly endedAt: number }> = []

  constructor(options: Options) {
    this.#options = options
  }

  /** The latest stalls, oldest first. */
  get latest() {
    return this.#stalls.map(({ at, millis }) => ({ at, millis }))
  }

  /** Call this method before the node handles inputs or timers. `dueAt` is the time of its next timer. */
  check(now: number, dueAt: number): void {
    this.#detector.expect(dueAt)
    const millis = Math.round(this.#detector.step(now))
    if (millis > 0) this.#add(millis, now)
  }

  #add(millis: number, now: number): void {
    const { node, status, wallClock, warn } = this.#options
    this.totalMillis += millis
    this.#stalls.push({ at: wallClock(), millis, endedAt: now })
    if (this.#stalls.length > maxStalls) this.#stalls.shift()
    if (millis >= longStall) {
      status.recordUnsafe({ kind: "Stalled", node, message: `${node} stood still for ${seconds(millis)} s` })
    }
    const { count, total } = this.#recent()
    // Once the stalls add up to a problem, warn of each one that counts towards it.
    const shortestWithWarning = total < maxTotal ? longStall : probeTimeout
    if (millis < shortestWithWarning) return
    const time = count === 1
      ? `${seconds(total)} s`
      : `${seconds(total)} s in ${count} stalls within ${period / 1000} s`
    warn(
      // Warnings are rate-limited by this subject. It changes each time the total doubles, so that the warning about a
      // short stall does not suppress the warning about a much longer one.
      `stall ${Math.clz32(total)}`,
      `this process stood still for ${time}: its event loop has stalled, so members may declare it dead. ${remedy}`,
      { kind: "Stalled", remedy, isActive: () => this.#recent().total >= maxTotal }
    )
  }

  #recent() {
    const since = this.#options.now() - period
    const recent = this.#stalls.filter(({ endedAt, millis }) => endedAt > since && millis >= probeTimeout)
    return { count: recent.length, total: recent.reduce((sum, { millis }) => sum + millis, 0) }
  }
}
