import type { Environment } from "../environment.ts"
import { weightOf } from "./load.ts"
import { MessageBatch } from "./messageBatch.ts"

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
  /** The open batch of each topic. A restart keeps them, because their publishers have already resumed. */
  readonly batches: Map<string, MessageBatch>
  readonly #environment: Environment
  readonly #publisher: Publisher
  /** The weight of the messages of this turn. Undefined before the first one. */
  #inTurn: number | undefined

  constructor(environment: Environment, publisher: Publisher, batches = new Map<string, MessageBatch>()) {
    this.#environment = environment
    this.#publisher = publisher
    this.batches = batches
  }

  /** Publishes a message immediately, or at the end of this turn. */
  add(topic: string, message: Uint8Array): void {
    if (this.#inTurn === undefined) {
      this.#inTurn = 0
      // a timer without a delay expires at the end of the turn
      this.#environment.context.setTimer(0, () => this.#endTurn())
    }
    const batch = this.batches.get(topic) ?? this.#open(topic)
    if (batch?.offer(message) === true) return
    if (batch !== undefined) this.#publish(topic, batch.take())
    if (batch?.offer(message) !== true) this.#publish(topic, [message])
  }

  /** Publishes and closes all batches. */
  flush(): void {
    for (const [topic, batch] of this.batches) this.#publish(topic, batch.take())
    this.batches.clear()
  }

  #endTurn(): void {
    this.flush()
    this.#environment.load.endTurn(this.#inTurn!)
    this.#inTurn = undefined
  }

  #open(topic: string): MessageBatch | undefined {
    if (!this.#environment.load.isHigh) return undefined
    const batch = new MessageBatch(this.#publisher.limit(topic))
    this.batches.set(topic, batch)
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
