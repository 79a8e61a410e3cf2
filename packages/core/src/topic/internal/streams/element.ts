/** The elements of a subscriber's stream. */
import type * as DateTime from "effect/DateTime"
import type * as Tracer from "effect/Tracer"

/**
 * A message that a node has received.
 *
 * @category models
 * @since 0.1.0
 */
export interface Message<A> {
  readonly _tag: "Message"
  readonly payload: A
  /** The name of the node that published the message. */
  readonly origin: string
  /**
   * The time of publication, by the clock of `origin`. The clock of `origin` can differ from the clock of this node.
   * The messages of a batch have the time at which the batch was sent.
   */
  readonly publishedAt: DateTime.Utc
  /** Number of hops from the origin: 0 at the origin, 1 at a node that got the message directly from the origin. */
  readonly hops: number
  /** The span of the publisher, if it has published within a sampled trace. {@link traced} continues that trace. */
  readonly span?: Tracer.ExternalSpan
}

/**
 * Tells a subscriber that it may have missed messages. The application should read its state again.
 *
 * @category models
 * @since 0.1.0
 */
export interface Gap {
  readonly _tag: "Gap"
  /**
   * - `Lost`: messages have not reached this node in time. They can belong to other channels.
   * - `BufferFull`: this subscriber was too slow.
   * - `Unreadable`: the schema of this node rejects a payload.
   */
  readonly kind: "Lost" | "BufferFull" | "Unreadable"
}

/**
 * Returns whether an element of a stream is a message. A subscriber that can ignore gaps uses
 * `Stream.filter(topic.messages, Topic.isMessage)`.
 *
 * @category guards
 * @since 0.1.0
 */
export const isMessage = <A>(element: Message<A> | Gap): element is Message<A> => element._tag === "Message"
