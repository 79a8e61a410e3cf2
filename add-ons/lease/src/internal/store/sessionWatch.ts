/**
 * Finds the expired lease sessions in a lease store. `../../README.md` defines the term _lease session_.
 *
 * A session expires if its version stays the same for 1.1 times its lease duration, for example 3.3 s for leases of
 * 3 s. This process measures that time on its own monotonic clock, so it never compares the clocks of two machines.
 *
 * @pure
 */
import { decodeSession, maxDuration } from "./sessionRecord.ts"

/** The safety margin for clock drift. Leases are safe if the rates of all clocks differ by at most this factor. */
const clockFactor = 1.1

interface Watched {
  readonly key: string
  readonly version: string
  readonly duration: number
  /**
   * The time by which the process of this session has certainly lost its leases, unless it renews the session before.
   */
  readonly expiresAt: number
  /** Since when each renewal of the session has had the flag `isStarving`, or `Infinity` if the last one lacks it. */
  readonly starvingSince: number
}

export class SessionWatch {
  #sessions = new Map<string, Watched>()
  /**
   * The last time at which this process saw a renewed session with the flag `isStarving`. A process sets that flag if
   * its writes to the lease table keep losing against other writes. The flag asks the other processes to pause.
   * Until the first such flag, the time lies infinitely far in the past, so that it causes no pause.
   */
  starvingAt = -Infinity
  /** The longest time for which any session that this process has seen can outlast a renewal, in milliseconds. */
  longestLife = 0

  /**
   * Records the sessions that the store has just listed.
   *
   * @param now the time on the monotonic clock, read after the store has answered
   */
  observe(
    entries: ReadonlyArray<{ readonly key: string; readonly value: string; readonly version: string }>,
    now: number
  ): void {
    const before = this.#sessions
    this.#sessions = new Map(entries.map((entry) => {
      const { key, version } = entry
      const known = before.get(key)
      if (known?.version === version) return [key, known]
      const session = decodeSession(entry)
      const isStarving = session?.isStarving === true
      if (isStarving) this.starvingAt = now
      const starvingSince = isStarving ? Math.min(known?.starvingSince ?? now, now) : Infinity
      // If the duration is unknown, assume the longest one. An unreadable record can belong to a running process of
      // another release.
      const duration = known?.duration ?? session?.duration ?? maxDuration
      this.longestLife = Math.max(this.longestLife, Math.round(clockFactor * duration))
      return [key, { key, version, duration, expiresAt: now + clockFactor * duration, starvingSince }]
    }))
  }

  /**
   * Returns the number of sessions that have been starving for longer than this one. If it is not starving, that is the
   * number of all starving sessions. Returns `undefined` if no session is starving.
   */
  countStarvingBefore(key: string | undefined): number | undefined {
    const starving = [...this.#sessions.values()].filter(({ starvingSince }) => starvingSince < Infinity)
    if (starving.length === 0) return undefined
    const since = starving.find((session) => session.key === key)?.starvingSince ?? Infinity
    return starving.filter(({ starvingSince }) => starvingSince < since).length
  }

  expired(now: number): ReadonlyArray<Watched> {
    return [...this.#sessions.values()].filter(({ expiresAt }) => expiresAt <= now)
  }

  /** Returns the first time after `now` at which a session expires, or `Infinity` if none will. */
  nextExpiry(now: number): number {
    let next = Infinity
    for (const { expiresAt } of this.#sessions.values()) if (expiresAt > now) next = Math.min(next, expiresAt)
    return next
  }
}
