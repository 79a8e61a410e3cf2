/** Collects the messages of a batch. `../order/batch.ts` describes the format. */
import { Writer } from "../../../internal/bytes.ts"

/** Maximum number of messages that this node puts into a batch. */
export const maxBatchMessages = 256

/** Maximum size of a batch with several messages, in bytes. */
export const maxBatchBytes = 32 * 1024

export class MessageBatch {
  readonly #maxBytes: number
  #messages: Array<Uint8Array> = []
  #frames = 0
  #bytes = 0
  /** Number of all added messages, including those that were taken. */
  added = 0

  /** @param maxPayloadSize maximum size of the payload of a rumor, in bytes */
  constructor(maxPayloadSize: number) {
    this.#maxBytes = Math.min(maxBatchBytes, maxPayloadSize)
  }

  /** Adds a message. Returns false if the batch has no room for it. */
  offer(message: Uint8Array): boolean {
    const frames = this.#frames + 1
    if (frames > maxBatchMessages || this.#bytes + message.length > this.#maxBytes) return false
    this.#messages.push(message)
    this.#frames = frames
    this.#bytes += message.length
    this.added++
    return true
  }

  /** Removes the messages, and returns them as one payload. Returns `undefined` if there are none. */
  take(): Uint8Array | undefined {
    if (this.#messages.length === 0) return undefined
    const writer = new Writer(this.#bytes)
    for (const message of this.#messages) writer.raw(message)
    this.#messages = []
    this.#frames = 0
    this.#bytes = 0
    return writer.done()
  }
}
