/**
 * The errors of `Topic` and `Broadcast`. `Gossip.GossipError` explains how to handle them.
 *
 * @since 0.1.0
 */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { printableError } from "../internal/errors/printableError.ts"

/**
 * The payload is larger than `maxPayloadSize`. Nothing was published.
 *
 * @category errors
 * @since 0.1.0
 */
export class PayloadTooLarge extends printableError(
  Schema.TaggedError<PayloadTooLarge>()("PayloadTooLarge", {
    /** The actual size in bytes. */
    size: Schema.Int,
    /** The maximum allowed size in bytes. */
    limit: Schema.Int
  })
) {
  override get message() {
    return `a payload of ${this.size} bytes is above the limit of ${this.limit} bytes: publish a reference to the data. ` +
      "With Effect, you can also raise the options `broadcast.maxPayloadSize` and `maxRequestSize` at all nodes"
  }
}

/**
 * The messages that wait to be published on this node have reached `maxQueuedBytes`. Nothing was published.
 *
 * @category errors
 * @since 0.1.0
 */
export class PublishQueueFull extends printableError(
  Schema.TaggedError<PublishQueueFull>()("PublishQueueFull", {
    topic: Schema.String,
    /** The value of `maxQueuedBytes`. */
    limit: Schema.Int
  })
) {
  override get message() {
    return `could not publish on topic ${this.topic}, because the waiting messages have reached the limit of ${this.limit} bytes (broadcast.maxQueuedBytes): await each call, or use a bounded concurrency, such as 256 calls at a time`
  }
}

/**
 * The node already has a topic with this name.
 *
 * @category errors
 * @since 0.1.0
 */
export class TopicTaken extends printableError(
  Schema.TaggedError<TopicTaken>()("TopicTaken", {
    topic: Schema.String
  })
) {
  override get message() {
    return `this node already has a topic ${JSON.stringify(this.topic)}: give each topic its own name`
  }
}

/**
 * The schema of the topic rejects the payload. Nothing was published.
 *
 * @category errors
 * @since 0.1.0
 */
export class InvalidPayload extends printableError(
  Schema.TaggedError<InvalidPayload>()("InvalidPayload", {
    topic: Schema.String,
    problem: Schema.String
  })
) {
  override get message() {
    return `the schema of topic ${this.topic} rejects the payload: ${this.problem}`
  }
}

/**
 * All reasons for a {@link BroadcastError}.
 *
 * @category errors
 * @since 0.1.0
 */
export type BroadcastErrorReason = PayloadTooLarge | PublishQueueFull | TopicTaken | InvalidPayload

/**
 * The failure of a topic. `R` lists the possible reasons. The error has the message of its `reason`.
 *
 * @category errors
 * @since 0.1.0
 */
export class BroadcastError<R extends BroadcastErrorReason = BroadcastErrorReason>
  extends printableError(Data.TaggedError("BroadcastError"))<{ readonly reason: R }>
{
  override get message() {
    return this.reason.message
  }
}

/**
 * Fails with a `BroadcastError` that has the given reason.
 *
 * @category errors
 * @since 0.1.0
 */
export const fail = <R extends BroadcastErrorReason>(reason: R) => Effect.fail(new BroadcastError({ reason }))
