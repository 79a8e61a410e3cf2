/** The metrics that all protocols of a node share. They are public as `Gossip.Metrics`. */
import * as Metric from "effect/Metric"

/**
 * Number of messages, by `kind` (the tag of the message) and `direction` (`in`, `out`).
 *
 * @category metrics
 * @since 0.1.0
 */
export const messages = Metric.counter("gossip_messages_total", { description: "Handled and sent messages" })

/**
 * Datagrams, by `direction`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const datagrams = Metric.counter("gossip_datagrams_total", { description: "Received and sent datagrams" })

/**
 * Payload bytes of datagrams, without the headers of UDP and IP, by `direction`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const datagramBytes = Metric.counter("gossip_datagram_bytes_total", {
  description: "Payload bytes of received and sent datagrams"
})

/**
 * Bytes on connections, including those of `MemberRpc`, by `direction`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const connectionBytes = Metric.counter("gossip_connection_bytes_total", {
  description: "Received and sent bytes on connections"
})

/**
 * Requests over connections, by `direction` (`in` for requests from peers, `out` for requests of this node) and `result`
 * (`answered`, `refused`, `failed`).
 *
 * @category metrics
 * @since 0.1.0
 */
export const requests = Metric.counter("gossip_requests_total", { description: "Requests over connections" })

/**
 * Dropped messages, rumors and entries, by `reason`:
 *
 * - a frame or a message cannot be decoded: `Malformed`, `ForeignVersion`, `ForeignCluster`, `UndecodableMessage`;
 * - a peer uses another membership protocol: `ForeignProtocol`;
 * - the keys differ: `UnencryptedPeer` (the peer does not seal), `UnknownKey`, `RemovedKey`;
 * - a sealed message is not authentic (`BadSeal`), is a copy (`Replay`), or has a timestamp that is wrong by more than
 *   30 s (`StaleClock`). Networks also duplicate messages, so a few copies are normal. A datagram that has waited for
 *   30 s, as in the socket of a frozen process, counts under both of the last two reasons;
 * - a peer has not answered a challenge (`Unproven`), or has not finished its handshake in time (`SlowHandshake`);
 * - TLS has failed: `BadCertificate` (the peer's), `RefusedCertificate` (this node's), `NoTls`, `BadTlsFiles`;
 * - a queue is full: `MailboxFull`, `SendQueueFull`, `LogsFull`;
 * - a message cannot be used: `Unexpected`, `Misdirected` (for another node), `NotMember` (the sender is not a member),
 *   `WrongSource` (a datagram of one member has the source address of another);
 * - a connection was refused, because this node does not serve its purpose (`NotServed`), has reached a limit
 *   (`ConnectionsFull`), or the certificate of the peer lacks its name (`WrongName`);
 * - a new member has not proved that it exists (`Unverified`), or a response exceeds the limit for its recipient
 *   (`ResponseLimit`);
 * - a message has caused a defect: `Defect`;
 * - a message could not be sent (`SendFailed`), or is too large (`TooLarge`).
 *
 * A protocol can add reasons. The module with the metrics of each feature lists those of that feature.
 *
 * @category metrics
 * @since 0.1.0
 */
export const drops = Metric.counter("gossip_drops_total", { description: "Dropped messages, rumors and entries" })

/**
 * Copies of messages that the node has already handled. The node drops them without decoding them.
 *
 * @category metrics
 * @since 0.1.0
 */
export const duplicates = Metric.counter("gossip_duplicates_total", {
  description: "Copies of messages that the node has already handled"
})

/**
 * Restarts of protocols after a defect.
 *
 * @category metrics
 * @since 0.1.0
 */
export const protocolRestarts = Metric.counter("gossip_protocol_restarts_total", {
  description: "Restarts of protocols after a defect"
})

/**
 * Number of current problems, by `kind` and `severity`. The status document describes them. This metric lacks only
 * `StatusIncomplete`, which arises while the node writes that document.
 *
 * @category metrics
 * @since 0.1.0
 */
export const problems = Metric.gauge("gossip_problems", { description: "Current problems of the node" })

/**
 * Total time for which the event loop has stalled, in seconds. Only stalls above 250 ms count.
 *
 * @category metrics
 * @since 0.1.0
 */
export const stallTime = Metric.counter("gossip_stall_seconds_total", {
  description: "Total time for which the event loop has stalled, in seconds"
})

/**
 * Datagrams, requests and commands that wait to be handled.
 *
 * @category metrics
 * @since 0.1.0
 */
export const mailboxSize = Metric.gauge("gossip_mailbox_size", { description: "Messages that wait to be handled" })

/**
 * Datagrams that wait to be sent.
 *
 * @category metrics
 * @since 0.1.0
 */
export const sendQueueSize = Metric.gauge("gossip_send_queue_size", { description: "Datagrams that wait to be sent" })

/**
 * The highest value of `gossip_mailbox_size` so far. Use it to choose `mailboxCapacity`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const mailboxPeak = Metric.gauge("gossip_mailbox_peak", {
  description: "Highest value of gossip_mailbox_size so far, without commands"
})

/**
 * The highest value of `gossip_send_queue_size` so far. Use it to choose `sendCapacity`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const sendQueuePeak = Metric.gauge("gossip_send_queue_peak", {
  description: "Highest value of gossip_send_queue_size so far"
})

/**
 * Number of peers to which this node sends all messages over connections, because datagrams do not reach them.
 *
 * @category metrics
 * @since 0.1.0
 */
export const tcpFallbackPeers = Metric.gauge("gossip_tcp_fallback_peers", {
  description: "Peers that datagrams do not reach"
})

/**
 * Open connections, by `direction` (`in` if the peer has opened the connection, `out` if this node has).
 *
 * @category metrics
 * @since 0.1.0
 */
export const connections = Metric.gauge("gossip_connections", { description: "Open connections" })
