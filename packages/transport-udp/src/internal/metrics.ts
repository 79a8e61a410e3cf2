/**
 * The metrics of the transport.
 */
import * as Metric from "effect/Metric"

/** Number of connections from peers that the transport has reset, because `maxInboundConnections` were open. */
export const connectionsRefused = Metric.counter("gossip_udp_connections_refused_total", {
  description: "Connections from peers that were reset at the limit",
  incremental: true
})

/** Number of open connections from peers. */
export const connectionsOpen = Metric.gauge("gossip_udp_connections_open", {
  description: "Open connections from peers"
})

/**
 * Number of received datagrams that cannot be answered, because the source port is 0 or the source interface no longer
 * exists.
 */
export const datagramsUnanswerable = Metric.counter("gossip_udp_datagrams_unanswerable_total", {
  description: "Datagrams dropped because their source cannot be answered",
  incremental: true
})

/** Number of socket errors that belong to no send and to no connection, such as ICMP errors. */
export const socketErrors = Metric.counter("gossip_udp_socket_errors_total", {
  description: "Errors of the UDP socket or the TCP server that no send caused",
  incremental: true
})
