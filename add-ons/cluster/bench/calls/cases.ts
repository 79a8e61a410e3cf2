/** The cases of `pnpm add-ons bench calls`, and the messages between its processes. */

/** `sockets` are Effect's own. The others are gossip nodes: without a key, with a cluster key, and over TLS. */
export const setups = ["sockets", "plain", "sealed", "tls"] as const
export type Setup = typeof setups[number]

export const kinds = ["rpc", "entity"] as const
export const payloads = ["100B", "10kB", "1MB", "stream"] as const

export interface Case {
  readonly kind: typeof kinds[number]
  readonly payload: typeof payloads[number]
  readonly callers: number
}

/** Asks a process to make calls for some time, or only to report its CPU time. */
export interface Order {
  readonly run?: Case & { readonly millis: number }
}

export interface Report {
  readonly calls: number
  readonly seconds: number
  /** The CPU time since the previous report, in microseconds. */
  readonly cpuMicros: number
}
