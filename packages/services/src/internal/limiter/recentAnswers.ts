import type { Answer } from "./messages.ts"

/** When `#current` holds this number of answers, it replaces `#previous`, whose answers are forgotten. */
const capacity = 16_384

/**
 * Remembers the latest answers of this node to rate limit checks. A caller that times out sends its checks again
 * through another node, so a check can arrive twice. It then gets the remembered answer, and consumes tokens only once.
 */
export class RecentAnswers {
  #current = new Map<string, Map<number, Answer>>()
  #previous = new Map<string, Map<number, Answer>>()
  #size = 0

  /**
   * Returns the answers for one batch of checks, by their index in the batch. `trip` is the id of the batch. The caller
   * may add up to `count` answers to the map.
   */
  of(trip: string, count: number): Map<number, Answer> {
    const answers = this.#current.get(trip) ?? this.#previous.get(trip) ?? new Map()
    if (this.#size >= capacity) {
      this.#previous = this.#current
      this.#current = new Map()
      this.#size = 0
    }
    this.#size += count
    this.#current.set(trip, answers)
    return answers
  }
}
