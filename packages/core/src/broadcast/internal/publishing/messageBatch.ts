/** Collects the messages of a batch. `../order/batch.ts` describes the format. */
import { maxStreamedSize } from "../messageSizes.ts"
import { maxHeaderSize } from "../order/batch.ts"

/** Maximum number of messages that this node puts into a batch. */
const maxBatchMessages = 1024

export class MessageBatch {
  readonly #maxBytes: number
  #messages: Array<Uint8Array> = []
  #bytes = 0

  /** @param maxSize maximum size of the messages in a rumor, in bytes */
  constructor(maxSize: number) {
    this.#maxBytes = Math.min(maxStreamedSize - maxHeaderSize, maxSize)
  }

  /** Adds a message. Returns false if the batch has no room for it. */
  offer(message: Uint8Array): boolean {
    if (this.#messages.length === maxBatchMessages || this.#bytes + message.length > this.#maxBytes) return false
    this.#messages.push(message)
    this.#bytes += message.length
    return true
  }

  /** Removes and returns the messages. */
  take(): ReadonlyArray<Uint8Array> {
    const messages = this.#messages
    this.#messages = []
    this.#bytes = 0
    return messages
  }
}
