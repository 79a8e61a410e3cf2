/** The record of a scheduled job from which the next holder of its lease continues. */
import * as Schema from "effect/Schema"
import { Incarnation, Uint32 } from "../../../internal/fields.ts"

/** Maximum number of jobs whose last run is kept. */
export const maxJobs = 500

/** The attempts of a job that have started since its last finished run. */
export const Attempts = Schema.Struct({
  /** Orders the records of one version. A new holder continues from its fencing token, and so wins against the old one. */
  step: Incarnation,
  /** The scheduled time of the run that was last attempted, as Unix time in milliseconds. */
  time: Incarnation,
  /** The number of attempts of that run. */
  ofRun: Uint32,
  /** The number of attempts of all runs. */
  inRow: Uint32,
  /** The Unix time in milliseconds at which the pause ends. It is absent until a holder knows that the attempt is over. */
  pausedUntil: Schema.optionalKey(Incarnation)
})

export type Attempts = typeof Attempts.Type

export const LastRun = Schema.Struct({
  /** Grows with each change of `time`, so that a holder can correct a time that came from a wrong clock. */
  version: Uint32,
  /** No run is due at or before this Unix time, in milliseconds. */
  time: Incarnation,
  /** A hash of the schedule and its time zone. */
  schedule: Schema.optionalKey(Uint32),
  /** Attempts keep the version. So the end of a run replaces them, even if its node has lost the lease meanwhile. */
  attempts: Schema.optionalKey(Attempts)
})

export type LastRun = typeof LastRun.Type

/**
 * Returns the record that replaces `last`. Its version is at least the time in seconds. So it also replaces old records
 * that an emptied store has lost, and that another node brings back.
 */
export const nextRecord = (last: LastRun | undefined, time: number, schedule: number): LastRun => ({
  version: Math.min(Math.max((last?.version ?? 0) + 1, Math.floor(time / 1000)), 2 ** 32 - 1),
  time: Math.max(0, Math.floor(time)),
  schedule
})

const unknownFieldsOf = (record: object | undefined, known: object) =>
  Object.fromEntries(Object.entries(record ?? {}).filter(([name]) => !Object.hasOwn(known, name)))

/** Adds to `next` the fields that a later release has written to the stored record. */
export const keepUnknownFields = (stored: LastRun | undefined, next: LastRun): LastRun => {
  const run = { ...next, ...unknownFieldsOf(stored, LastRun.fields) }
  if (next.attempts === undefined) return run
  return { ...run, attempts: { ...next.attempts, ...unknownFieldsOf(stored?.attempts, Attempts.fields) } }
}

export const stepOf = ({ attempts }: LastRun): number => attempts?.step ?? 0

export const isNewer = (run: LastRun, other: LastRun | undefined): boolean =>
  other === undefined || (run.version - other.version || run.time - other.time || stepOf(run) - stepOf(other)) > 0
