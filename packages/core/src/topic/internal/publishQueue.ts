/**
 * The messages that were passed to `publish`, but that are not in a numbered batch yet. `../README.md` defines the
 * terms _batch_, _step_ and _turn_.
 *
 * A message first _waits_ in the queue of its topic, until a step handles it and flow control allows more messages. It
 * then enters the topic's _open batch_. The node publishes an open batch when it is full, and at the end of the current
 * turn of the node's loop. So no message waits for a timer, and batches grow by themselves when the node is busy.
 *
 * This queue sends nothing and sets no timer, so `publish` can add a message to an open batch without a step of the
 * node. That makes a burst cheap. The queue survives a restart of the protocol after a defect.
 */
import { maxBulkMessageSize } from "../../broadcast/protocol.ts"
import { lossMarker, maxHeaderSize } from "./batch.ts"

/** Maximum number of messages that this node puts into a batch. */
const maxMessages = 1024

/** An estimate of the memory that a waiting call needs besides its message, for example for its fiber, in bytes. */
const callOverhead = 1024

const costOf = (message: Uint8Array): number => message.length + callOverhead

/** One call of `publish`. */
export interface Submission {
  readonly topic: string
  readonly message: Uint8Array
  /** Completes the call. Undefined until the node has had a step for the call. */
  onAccepted?: () => void
}

/** A batch that still collects messages. */
export class OpenBatch {
  readonly messages: Array<Uint8Array> = []
  readonly #maxBytes: number
  #bytes = 0

  /**
   * @param maxBytes maximum total size of the messages. The batch also stays within `maxBulkMessageSize`, because peers
   * would have to request a larger one
   */
  constructor(maxBytes: number) {
    this.#maxBytes = Math.min(maxBytes, maxBulkMessageSize - maxHeaderSize)
  }

  hasRoomFor(message: Uint8Array): boolean {
    return this.messages.length < maxMessages && this.#bytes + message.length <= this.#maxBytes
  }

  /** Adds a message, even if it exceeds the size limit. This allows a large message to get a batch of its own. */
  add(message: Uint8Array): void {
    this.messages.push(message)
    this.#bytes += message.length
  }
}

export class PublishQueue {
  /** The open batch of each topic that has got a message in this turn. */
  readonly openBatches = new Map<string, OpenBatch>()
  /** The waiting messages of each topic, in the order in which `publish` was called. No set is empty. */
  readonly #queues = new Map<string, Set<Submission>>()
  #queuedBytes = 0

  /** The memory that the waiting calls of all topics need, in bytes. */
  get queuedBytes(): number {
    return this.#queuedBytes
  }

  /**
   * Returns whether a message may wait. The first message of each topic always may, so that a caller that awaits each
   * call is refused neither for a large message, nor for a flood on another topic.
   */
  canEnqueue(topic: string, message: Uint8Array, maxQueuedBytes: number): boolean {
    return !this.hasWaiting(topic) || this.#queuedBytes + costOf(message) <= maxQueuedBytes
  }

  /** Adds a message to the open batch. Returns false if there is none, if it is full, or if earlier messages wait. */
  tryAddToBatch(topic: string, message: Uint8Array): boolean {
    const batch = this.openBatches.get(topic)
    if (batch === undefined || this.hasWaiting(topic) || !batch.hasRoomFor(message)) return false
    batch.add(message)
    return true
  }

  /** Opens a batch that has only the loss marker, and no room for messages. */
  addLossMarker(topic: string): void {
    const batch = new OpenBatch(0)
    batch.add(lossMarker)
    this.openBatches.set(topic, batch)
  }

  hasWaiting(topic: string): boolean {
    return this.#queues.has(topic)
  }

  isWaiting(submission: Submission): boolean {
    return this.#queues.get(submission.topic)?.has(submission) === true
  }

  /** The topics that have waiting messages. */
  waitingTopics(): Iterable<string> {
    return this.#queues.keys()
  }

  /** The waiting messages of a topic, the oldest first. The caller may remove them while it iterates. */
  waiting(topic: string): Iterable<Submission> {
    return this.#queues.get(topic) ?? []
  }

  enqueue(submission: Submission): void {
    const queue = this.#queues.get(submission.topic)
    if (queue === undefined) this.#queues.set(submission.topic, new Set([submission]))
    else queue.add(submission)
    this.#queuedBytes += costOf(submission.message)
  }

  /** Removes a message from its queue, if it is still there. */
  dequeue(submission: Submission): void {
    const queue = this.#queues.get(submission.topic)
    if (queue === undefined) return
    const wasWaiting = queue.delete(submission)
    if (wasWaiting) this.#queuedBytes -= costOf(submission.message)
    if (queue.size === 0) this.#queues.delete(submission.topic)
  }
}
