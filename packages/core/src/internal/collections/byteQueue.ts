import { RingBuffer } from "./ringBuffer.ts"

/** Collects the chunks that arrive on a connection, and returns pieces of the size that the reader needs. */
export class ByteQueue {
  readonly #chunks = new RingBuffer<Uint8Array>()
  /** The unread part of the oldest chunk. */
  #head: Uint8Array = new Uint8Array(0)
  /** The number of unread bytes. */
  size = 0

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return
    // Wrap the chunk in a `Uint8Array`. It may be a Node.js `Buffer`, whose `slice` does not copy.
    this.#chunks.push(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length))
    this.size += chunk.length
  }

  /** Removes 1 to `count` bytes without copying them. The queue must not be empty. */
  takeUpTo(count: number): Uint8Array {
    const head = this.#head.length > 0 ? this.#head : this.#chunks.shift()!
    this.#head = head.subarray(count)
    this.size -= head.length - this.#head.length
    return count < head.length ? head.subarray(0, count) : head
  }

  /** Removes exactly `count` bytes, at most `size`. Copies them only if they are in several chunks. */
  take(count: number): Uint8Array {
    if (count === 0) return new Uint8Array(0)
    const first = this.takeUpTo(count)
    if (first.length === count) return first
    const bytes = new Uint8Array(count)
    bytes.set(first)
    for (let at = first.length; at < count;) {
      const next = this.takeUpTo(count - at)
      bytes.set(next, at)
      at += next.length
    }
    return bytes
  }
}
