import type { Answer } from "./messages.ts"

/** Number of answers in each of the two generations that a node remembers. */
const capacity = 16_384

/** The latest answers of a node. With them, a check that arrives by two paths counts only once. */
export class RecentAnswers {
  #current = new Map<string, Map<number, Answer>>()
  #previous = new Map<string, Map<number, Answer>>()
  #size = 0

  /** Returns the answers of a trip by their index. The caller may add up to `count` answers. */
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
