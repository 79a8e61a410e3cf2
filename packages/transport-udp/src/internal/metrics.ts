/**
 * The metrics of the transport.
 */
import * as Metric from "effect/Metric"

/**
 * The reason why the transport closed an inbound stream without a response.
 *
 * - `capacity`: `maxInboundStreams` were open.
 * - `unauthenticated`: `authenticationTimeout` passed, or `maxPendingStreams` were open.
 * - `unserved`: no handler was running.
 * - `tooLarge`: the peer announced a request above `maxExchangeSize`.
 * - `malformed`: the peer sent more bytes than it had announced.
 * - `timeout`: `streamTimeout` passed.
 * - `gone`: the peer closed the stream before it got its response.
 * - `handler`: the handler died, was interrupted, or returned more than `maxExchangeSize`.
 */
export type StreamRefusal =
  | "capacity"
  | "unauthenticated"
  | "unserved"
  | "tooLarge"
  | "malformed"
  | "timeout"
  | "gone"
  | "handler"

const streams = Metric.counter("gossip_udp_streams_refused_total", {
  description: "Inbound streams closed without an answer, by reason",
  incremental: true
})

/** Counts the inbound streams that were closed without a response. */
export const streamRefused = (reason: StreamRefusal) => Metric.withAttributes(streams, { reason })

/** Number of open inbound streams. */
export const streamsOpen = Metric.gauge("gossip_udp_streams_open", {
  description: "Inbound streams that are open"
})

/**
 * Number of received datagrams that cannot be answered, because the source port is 0 or the source interface no longer
 * exists.
 */
export const datagramsUnanswerable = Metric.counter("gossip_udp_datagrams_unanswerable_total", {
  description: "Datagrams dropped because their source cannot be answered",
  incremental: true
})

/** Number of UDP socket errors that are not tied to a particular send, such as ICMP errors. */
export const socketErrors = Metric.counter("gossip_udp_socket_errors_total", {
  description: "Errors of the UDP socket that no send caused",
  incremental: true
})
