/**
 * The metrics of topics and the broadcast. The rules of `Gossip.Metrics` apply.
 *
 * **Details**
 *
 * This feature adds the following reasons to `gossip_drops_total`:
 *
 * - a queue or table is full: `RumorsFull`, `ChunksFull`, `RequestsFull`, `DigestsFull`,
 *   `TooManyPulls`, `TopicBufferFull`;
 * - a rumor is `TooOld`, has a payload that does not match the hash in its id (`WrongHash`), has an unknown strategy
 *   (`UnknownStrategy`), or did not arrive after it was requested (`NoAnswer`);
 * - the node has reported missing batches of a topic as a gap: `MessagesMissed`;
 * - a protocol has passed an invalid name to `publishInStep`: `InvalidTopic`;
 * - the schema rejects a payload: `InvalidPayload`;
 * - a message has caused a defect in a subscriber: `SubscriberDefect`.
 *
 * @since 0.1.0
 */
import * as Metric from "effect/Metric"

/**
 * Rumors published by this node, by `strategy`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const rumorsPublished = Metric.counter("gossip_rumors_published_total", {
  description: "Rumors published by this node"
})

/**
 * Rumors delivered at this node, by `strategy`. Each rumor counts once. Rumors that this node has published are
 * included.
 *
 * @category metrics
 * @since 0.1.0
 */
export const rumorsDelivered = Metric.counter("gossip_rumors_delivered_total", {
  description: "Rumors delivered at this node"
})

/**
 * Number of payload-carrying messages sent, by `strategy`. `anti-entropy` counts as a strategy here.
 *
 * To get the average number of copies that a node receives, divide the sum over all nodes by the sum of
 * `gossip_rumors_delivered_total`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const payloadMessages = Metric.counter("gossip_payload_messages_total", {
  description: "Sent messages with a payload"
})

/**
 * Bytes sent in messages that carry a payload, by `strategy`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const payloadBytes = Metric.counter("gossip_payload_bytes_total", {
  description: "Bytes of sent messages with a payload"
})

/**
 * Number of times that the node received a rumor payload that it already had, by `strategy`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const payloadsRedundant = Metric.counter("gossip_payloads_redundant_total", {
  description: "Received payloads of rumors that the node already had"
})

/**
 * Number of control messages sent (broadcast messages without a payload), by `strategy`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const controlMessages = Metric.counter("gossip_control_messages_total", {
  description: "Sent broadcast messages without a payload"
})

/**
 * Bytes sent in control messages (broadcast messages without a payload), by `strategy`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const controlBytes = Metric.counter("gossip_control_bytes_total", {
  description: "Bytes of sent broadcast messages without a payload"
})

/**
 * Sum of the ages that rumors had when they were delivered, in seconds, by `strategy`. Divide this sum by
 * `gossip_rumors_delivered_total` to get the mean delay, excluding network transit time.
 *
 * @category metrics
 * @since 0.1.0
 */
export const deliveryDelay = Metric.counter("gossip_delivery_delay_seconds_total", {
  description: "Sum of the ages of all rumors at their delivery, in seconds"
})

/**
 * Highest age that a rumor had when it was delivered, in seconds, by `strategy`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const deliveryDelayMax = Metric.gauge("gossip_delivery_delay_max_seconds", {
  description: "Highest age of a rumor at its delivery, in seconds"
})

/**
 * The highest number of hops that a rumor took to reach this node, by `strategy`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const deliveryHopsMax = Metric.gauge("gossip_delivery_hops_max", {
  description: "Highest number of hops of a rumor until its delivery"
})

/**
 * Number of rumors that this node stores for peers that have missed them.
 *
 * @category metrics
 * @since 0.1.0
 */
export const rumorsHeld = Metric.gauge("gossip_rumors_held", {
  description: "Rumors that the node stores for its peers"
})

/**
 * Total payload size of the rumors that this node stores, in bytes.
 *
 * @category metrics
 * @since 0.1.0
 */
export const rumorsHeldBytes = Metric.gauge("gossip_rumors_held_bytes", {
  description: "Bytes of the payloads that the node stores for its peers"
})

/**
 * Number of rumors that peers have announced and this node has not received yet.
 *
 * @category metrics
 * @since 0.1.0
 */
export const rumorsWanted = Metric.gauge("gossip_rumors_wanted", {
  description: "Announced rumors that have not arrived yet"
})
