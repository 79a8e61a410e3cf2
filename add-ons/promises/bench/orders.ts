/** The messages between `pnpm add-ons bench promises` and its socket.io servers. */

/** The adapter of a server: `@socket.io/redis-adapter`, or that of `@effect-gossip/promises`. */
export type Setup = "redis" | "gossip"

export const processes = 3

/** A server carries out the fields of an order from top to bottom, and then answers with a report. */
export interface Order {
  /** Waits until the adapter knows this number of servers. */
  readonly awaitServers?: number
  /** Calls `io.emit` this many times, without a pause. */
  readonly emit?: number
  /** Waits until this many broadcasts have arrived since the start, but at most 10 seconds. */
  readonly awaitArrived?: number
  /** Starts `fetchSockets` and a broadcast with acknowledgements at the same time, and waits for both. */
  readonly request?: true
}

/** The totals of a server since its start. */
export interface Report {
  readonly pid: number
  /** The port for clients. */
  readonly port: number
  readonly arrived: number
  /** Broadcasts that have not directly followed their predecessor. */
  readonly misordered: number
  readonly cpuMicros: number
  /** The results of the order `request`. A request that has failed counts as 0. */
  readonly answers?: { readonly sockets: number; readonly acknowledgements: number } | undefined
}
