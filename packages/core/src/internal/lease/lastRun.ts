/** The record of a scheduled job from which the next holder of its lease continues. */
import type * as Effect from "effect/Effect"
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import type { GossipError } from "../../GossipError.ts"
import { Incarnation, Uint32 } from "../base/fields.ts"

/** Maximum number of jobs whose last run is kept. */
export const maxJobs = 500

export const LastRun = Schema.Struct({
  /** Grows with each record, so that a holder can correct a time that came from a wrong clock. */
  version: Uint32.pipe(fieldId(1)),
  /** No run is due at or before this Unix time, in milliseconds. */
  time: Incarnation.pipe(fieldId(2))
})

export type LastRun = typeof LastRun.Type

/**
 * Returns the record that replaces `last`. Its version is at least the time in seconds. So it also replaces old records
 * that restarted voters have forgotten, and that another node brings back.
 */
export const nextRecord = (last: LastRun | undefined, time: number): LastRun => ({
  version: Math.min(Math.max((last?.version ?? 0) + 1, Math.floor(time / 1000)), 2 ** 32 - 1),
  time: Math.max(0, Math.floor(time))
})

export const isNewer = (run: LastRun, other: LastRun | undefined): boolean =>
  other === undefined || (run.version === other.version ? run.time > other.time : run.version > other.version)

/** The place where a cluster keeps the last runs: its voters or its store. */
export interface LastRuns {
  /** Notes a run in this process. The next `exchange` shares it. */
  readonly record: (name: string, run: LastRun) => void
  /** Shares the record of this process, and returns the newest one. Waits until the voters or the store answer. */
  readonly exchange: (name: string) => Effect.Effect<LastRun | undefined, GossipError>
  /** Protects the record from restarts while the effect runs. */
  readonly preserve: (name: string) => Effect.Effect<never, GossipError>
}
