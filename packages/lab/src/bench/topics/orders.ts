/** The messages between the processes of `pnpm bench topics`. */

/** `plain` and `sealed` are gossip nodes without and with a cluster key. */
export const setups = ["redis", "plain", "sealed"] as const
export type Setup = typeof setups[number]

export const processes = 3

/** Asks a process to publish for some time, or only to report. */
export interface Order {
  readonly run?: { readonly publishers: number; readonly millis: number }
}

/** The totals of a process since its start. */
export interface Report {
  readonly published: number
  /** Number of different messages that the subscriber has received. */
  readonly delivered: number
  readonly duplicates: number
  readonly cpuMicros: number
}
