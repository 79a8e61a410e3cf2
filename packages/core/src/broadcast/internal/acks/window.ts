/** Bounds of the window, in bytes. */
const minSize = 128 * 1024
const maxSize = 4 * 1024 * 1024

/**
 * The window grows while a request waits less than this many milliseconds behind pushed bytes. With a longer queue,
 * announcements would overtake the pushes, and the member would fetch a second copy.
 */
const maxQueueDelay = 100

/** Upper bound for the round trip of an idle link, in milliseconds. */
const maxRoundTrip = 300

/** Limits the pushed bytes that a member has not acknowledged, so that its link is busy but has only a short queue. */
export class Window {
  /** The limit, in bytes. */
  size = minSize
  #roundTrip = maxRoundTrip

  /**
   * Doubles or halves the window after a request.
   *
   * @param delay the time until the first answer, in milliseconds
   * @param wasBusy whether a subscriber of the member has been behind
   */
  adjust(delay: number, wasBusy: boolean): void {
    const isSlow = wasBusy || delay >= this.#roundTrip + maxQueueDelay
    this.#roundTrip = Math.min(this.#roundTrip, delay)
    this.size = Math.max(minSize, Math.min(maxSize, (isSlow ? 1 / 2 : 2) * this.size))
  }
}
