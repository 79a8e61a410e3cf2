import type { MessageBatch } from "./messageBatch.ts"

/** A message that waits for a step of the node. */
export interface Submission {
  readonly topic: string
  readonly message: Uint8Array
}

/**
 * The messages that are not in a rumor yet. They keep the order in which `publish` was called, also for concurrent
 * publishers. The outbox sends nothing and sets no timer, so its functions need no step. A restart keeps it.
 */
export class Outbox {
  /** The batch that collects the messages of each topic in this turn. */
  readonly batches = new Map<string, MessageBatch>()
  readonly #waiting = new Map<string, Set<Submission>>()

  /** Adds a message to the open batch. Returns false if there is none, if it is full, or if earlier messages wait. */
  offer(topic: string, message: Uint8Array): boolean {
    return !this.hasWaiting(topic) && this.batches.get(topic)?.offer(message) === true
  }

  /** Whether a message of any topic waits for a step. */
  get isWaiting(): boolean {
    return this.#waiting.size > 0
  }

  hasWaiting(topic: string): boolean {
    return this.#waiting.has(topic)
  }

  add(submission: Submission): void {
    const waiting = this.#waiting.get(submission.topic)
    if (waiting === undefined) this.#waiting.set(submission.topic, new Set([submission]))
    else waiting.add(submission)
  }

  remove(submission: Submission): void {
    const waiting = this.#waiting.get(submission.topic)
    if (waiting?.delete(submission) === true && waiting.size === 0) this.#waiting.delete(submission.topic)
  }

  /** Removes and returns a message and those before it. Returns nothing if a batch has already taken the message. */
  *takeUpTo(last: Submission): Iterable<Uint8Array> {
    const waiting = this.#waiting.get(last.topic)
    if (waiting?.has(last) !== true) return
    for (const submission of waiting) {
      this.remove(submission)
      yield submission.message
      if (submission === last) return
    }
  }

  /** Moves waiting messages into the open batch, until it is full. */
  fill(topic: string): void {
    const batch = this.batches.get(topic)
    if (batch === undefined) return
    for (const submission of this.#waiting.get(topic) ?? []) {
      if (!batch.offer(submission.message)) return
      this.remove(submission)
    }
  }
}
