/**
 * Remembers the latest answers of this node to rate limit checks (see `../../README.md`). A caller that times out sends
 * its checks again through another node, so a check can arrive twice. It then gets the remembered answer, and consumes
 * tokens only once.
 */
import type { Answer } from "./messages.ts"

/**
 * `RecentAnswers` keeps two generations of answers. When the current one holds this number of answers, it becomes the
 * previous one, and the older answers are forgotten.
 */
const maxRecentAnswers = 16_384

export class RecentAnswers {
  #current = new Map<string, Map<number, Answer>>()
  #previous = new Map<string, Map<number, Answer>>()
  #size = 0

  /**
   * Returns the answers for one batch of checks, by their index in the batch. The caller may add up to `count` answers
   * to the map.
   */
  reserve(batchId: string, count: number): Map<number, Answer> {
    const answers = this.#current.get(batchId) ?? this.#previous.get(batchId) ?? new Map()
    if (this.#size >= maxRecentAnswers) {
      this.#previous = this.#current
      this.#current = new Map()
      this.#size = 0
    }
    this.#size += count
    this.#current.set(batchId, answers)
    return answers
  }
}
