/**
 * Detects that this process was paused, for example by a debugger or by garbage collection.
 *
 * After a pause the node may run its timers before it has read the messages that arrived meanwhile. Without this
 * detector, the node would declare members dead although their answers are waiting in its mailbox. A timer that is
 * late because of many short steps does not count as a pause.
 */
export class PauseDetector {
  readonly #tolerance: number
  #expectedAt = Infinity
  #lastStepAt = -Infinity

  /** @param tolerance how late a timer can be before the delay counts as a pause, in milliseconds */
  constructor(tolerance: number) {
    this.#tolerance = tolerance
  }

  /** Records that the next timer expires at `at`. */
  expect(at: number): void {
    this.#expectedAt = at
  }

  /**
   * Returns for how many milliseconds the process was paused just before `now`, or 0. Call this method each time before
   * handling an input or a timer.
   */
  step(now: number): number {
    const pause = now - Math.max(this.#expectedAt, this.#lastStepAt)
    this.#lastStepAt = now
    return pause > this.#tolerance ? pause : 0
  }
}
