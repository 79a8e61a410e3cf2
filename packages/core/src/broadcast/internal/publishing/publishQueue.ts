import { RingBuffer } from "../../../internal/ringBuffer.ts"

/**
 * Holds publications back while peers are behind. Topics take turns, so that a busy topic does not starve other topics
 * or the rumors of other protocols.
 */
export class PublishQueue {
  readonly #mustWait: (topic: string) => boolean
  /** The waiting publications of each topic. */
  readonly #topics = new Map<string, RingBuffer<() => void>>()

  constructor(mustWait: (topic: string) => boolean) {
    this.#mustWait = mustWait
  }

  /** Calls `publish` as soon as the topic need not wait. */
  add(topic: string, publish: () => void): void {
    const waiting = this.#topics.get(topic)
    if (waiting !== undefined) return waiting.push(publish)
    if (!this.#mustWait(topic)) return publish()
    this.#topics.set(topic, new RingBuffer())
    this.add(topic, publish)
  }

  /** Call this function when topics may no longer have to wait. */
  resume(): void {
    for (const [topic, waiting] of this.#topics) {
      if (this.#mustWait(topic)) continue
      const publish = waiting.shift()!
      // move the topic to the end of the map, so that the other topics come first
      this.#topics.delete(topic)
      if (waiting.size > 0) this.#topics.set(topic, waiting)
      publish()
    }
  }
}
