import type { Environment } from "../environment.ts"
import { weightOf } from "./load.ts"
import { MessageBatch } from "./messageBatch.ts"
import { Outbox, type Submission } from "./outbox.ts"

export interface Publisher {
  /** Publishes messages as one rumor. */
  readonly publish: (topic: string, messages: ReadonlyArray<Uint8Array>) => void
  /** Returns the maximum size of the messages in a rumor, in bytes. */
  readonly limit: (topic: string) => number
}

/**
 * Under a high load, combines the messages that a topic gets in one turn of the node into one rumor. No message waits
 * for a later turn. So batches grow by themselves when the node is busy or publishers have had to wait.
 */
export class Batcher {
  readonly outbox: Outbox
  readonly #environment: Environment
  readonly #publisher: Publisher
  /** The weight of the messages of this turn. Undefined before the first one. */
  #inTurn: number | undefined

  constructor(environment: Environment, publisher: Publisher, outbox = new Outbox()) {
    this.#environment = environment
    this.#publisher = publisher
    this.outbox = outbox
  }

  /** Publishes a message immediately, or at the end of this turn. Later messages of its topic fill the batch. */
  add(submission: Submission): void {
    if (this.#inTurn === undefined) {
      this.#inTurn = 0
      // a timer without a delay expires at the end of the turn
      this.#environment.context.setTimer(0, () => this.#endTurn())
    }
    const { topic } = submission
    const batch = this.outbox.batches.get(topic) ?? this.#open(topic)
    for (const message of this.outbox.takeUpTo(submission)) {
      if (batch?.offer(message) === true) continue
      if (batch !== undefined) this.#publish(topic, batch.take())
      if (batch?.offer(message) !== true) this.#publish(topic, [message])
    }
    this.outbox.fill(topic)
  }

  /** Publishes and closes all batches. */
  flush(): void {
    const { batches } = this.outbox
    for (const [topic, batch] of batches) this.#publish(topic, batch.take())
    batches.clear()
  }

  #endTurn(): void {
    this.flush()
    this.#environment.load.endTurn(this.#inTurn!, this.outbox.isWaiting)
    this.#inTurn = undefined
  }

  #open(topic: string): MessageBatch | undefined {
    if (!this.#environment.load.isHigh) return undefined
    const batch = new MessageBatch(this.#publisher.limit(topic))
    this.outbox.batches.set(topic, batch)
    return batch
  }

  #publish(topic: string, messages: ReadonlyArray<Uint8Array>): void {
    if (messages.length === 0) return
    if (this.#inTurn !== undefined) this.#inTurn += messages.reduce((sum, message) => sum + weightOf(message), 0)
    // the rumor itself counts too
    this.#environment.load.add(messages.length - 1)
    this.#publisher.publish(topic, messages)
  }
}
