/** The messages between the processes of `pnpm bench topics`. */

/** `now` runs gossip nodes, and `redis` runs clients of one Redis server. */
export const setups = ["redis", "now"] as const
export type Setup = typeof setups[number]

export const processes = 3
export const maxPublishers = 256

export interface Run {
  /** The number of concurrent publishers. Each one awaits a call before it makes the next one. */
  readonly publishers: number
  /** The size of a message, in bytes. */
  readonly size: number
  readonly millis: number
  /** Replaces the publishers with this steady rate. The messages then carry the time of their publication. */
  readonly perSecond?: number
  /** Replaces the publishers with one fiber that publishes this many messages, one after the other. */
  readonly burst?: number
}

/** Asks a process to publish for some time, or only to report. */
export interface Order {
  readonly run?: Run
}

/** The totals of a process since its start. */
export interface Report {
  readonly pid: number
  readonly published: number
  readonly delivered: number
  /** The rumors that this process has published. Each one is a batch of messages. */
  readonly rumors: number
  /** Messages that have arrived twice, or after a later one of their publisher. */
  readonly misordered: number
  readonly gaps: number
  /** How often the process has seen a member become suspected or dead. */
  readonly suspicions: number
  readonly cpuMicros: number
  /** The latencies since the last report without a run, in milliseconds. */
  readonly latencies: ReadonlyArray<number>
}
