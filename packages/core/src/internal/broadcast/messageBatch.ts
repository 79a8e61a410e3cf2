/**
 * The payload of a topic's rumor: one or more messages, one after another.
 *
 * Each message is a `SchemaBinary` frame, which begins with its length. So a batch needs no header, and the id and the
 * signature of a rumor also cover the boundaries of its messages.
 */
import { attempt, sizeOf, Writer } from "../base/bytes.ts"

/** Maximum number of messages in a batch. It limits the work that one rumor causes for a subscriber. */
export const maxBatchMessages = 256

/** Maximum size of a batch with several messages, in bytes. */
export const maxBatchBytes = 32 * 1024

export class MessageBatch {
  readonly #maxBytes: number
  #messages: Array<Uint8Array> = []
  #bytes = 0
  /** Number of all added messages, including those that were taken. */
  added = 0

  /** @param maxPayloadSize maximum size of the payload of a rumor, in bytes */
  constructor(maxPayloadSize: number) {
    this.#maxBytes = Math.min(maxBatchBytes, maxPayloadSize)
  }

  /** Adds a message. Returns false if the batch has no room for it. */
  offer(message: Uint8Array): boolean {
    if (this.#messages.length === maxBatchMessages || this.#bytes + message.length > this.#maxBytes) return false
    this.#messages.push(message)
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
    this.#bytes = 0
    return writer.done()
  }
}

/** Returns the messages of a payload. Returns `undefined` if the payload is malformed or has too many messages. */
export const splitBatch = (payload: Uint8Array): ReadonlyArray<Uint8Array> | undefined =>
  attempt(payload, (reader) => {
    const messages: Array<Uint8Array> = []
    for (let start = 0; messages.length < maxBatchMessages;) {
      const end = start + sizeOf(reader.bytes())
      messages.push(payload.subarray(start, end))
      if (reader.isAtEnd) return messages
      start = end
    }
    return undefined
  })
