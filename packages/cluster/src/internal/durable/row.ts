/**
 * The data of one entity: its state, its timers, and the bounds of its history.
 *
 * Each stored object can have further fields, which a later release has added. They must survive a rollback, so always
 * change such an object by spreading it.
 */
import { StoredRecords } from "@effect-gossip/core/internal"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import type { Formats } from "./definition.ts"
import { readPart, Versioned } from "./format.ts"

const StoredTimer = Schema.Struct({
  id: Schema.String,
  name: Schema.optional(Schema.String),
  at: Schema.Int,
  /** The timer was set without a time, and has not failed. It is due on any clock, and `at` is the time of its creation. */
  isOutbox: Schema.optional(Schema.Literal(true)),
  failures: Schema.Int,
  /** Number of the latest failures in a row that were unfinished attempts. */
  crashes: Schema.optional(Schema.Int),
  /** The mark of an attempt that has started: see `crashes.ts`. */
  isStarted: Schema.optional(Schema.Literal(true)),
  /** How often each call of the timer has got a new idempotency key: see `timerCalls.ts`. */
  retries: Schema.optional(Schema.Record(Schema.String, Schema.Int)),
  /** Whether the timer belongs to a deletion, so that it does not make the entity exist. */
  isAfterDeletion: Schema.optional(Schema.Boolean),
  payload: Versioned
})
export type StoredTimer = typeof StoredTimer.Type

/** The numbers are positions of events. */
const History = Schema.Struct({
  /** A new id for each row, from its first event on. It is a part of each cursor, so cursors are never reused. */
  epoch: Schema.String,
  last: Schema.Int,
  /** The last event that is gone. */
  trimmed: Schema.Int,
  /** The last deletion of the entity, which counts as an event. */
  deleted: Schema.Int
})
export type History = typeof History.Type

/** The column `value`. */
export const Value = Schema.Struct({
  /** `null` stands for the initial state. */
  state: Schema.NullOr(Versioned),
  timers: Schema.Array(StoredTimer),
  history: History
})
export type Value = typeof Value.Type

export interface State<S> {
  readonly value: S
  readonly stored: Versioned | null
  /** The state as JSON, with and without its unknown fields. Absent if there are none. */
  readonly fields?: { readonly all: unknown; readonly known: unknown } | undefined
}

export interface Row<S> extends Omit<Value, "state"> {
  readonly state: State<S>
  /** The fields of the `Value` that this release does not know. */
  readonly unknownFields: object
  /** The `Value` as JSON. */
  readonly text: string
}

export const make = <S>({ history, state, timers, unknownFields }: Omit<Row<S>, "text">): Row<S> => ({
  state,
  timers,
  history,
  unknownFields,
  text: JSON.stringify({ state: state.stored, timers, history, ...unknownFields } satisfies Value)
})

/** Whether the entity is deleted, or was never changed. */
export const isDeleted = ({ history, state, timers }: Omit<Row<unknown>, "text">): boolean =>
  state.stored === null && history.last === history.deleted && timers.every((timer) => timer.isAfterDeletion)

export const isEmpty = (row: Omit<Row<unknown>, "text">): boolean => row.timers.length === 0 && isDeleted(row)

/** The time at which an outbox timer is due. It is before the time of each other timer. */
export const atOnce = -1

export const dueAt = ({ at, isOutbox }: StoredTimer): number => isOutbox ? atOnce : at

export const earliest = (timers: ReadonlyArray<StoredTimer>, timeOf = dueAt): number | null =>
  timers.length === 0 ? null : timers.reduce((first, timer) => Math.min(first, timeOf(timer)), Infinity)

const parseValue = StoredRecords.parseKeepingUnknownFields(Value)

export const read = Effect.fnUntraced(function*<S, T, E>(formats: Formats<S, T, E>, key: string, text: string | null) {
  const initial = (): State<S> => ({ value: formats.initial(), stored: null })
  if (text === null) {
    const history = { epoch: "", last: 0, trimmed: 0, deleted: 0 }
    return make({ state: initial(), timers: [], history, unknownFields: {} })
  }
  const parsed = yield* readPart(key, "row", () => Result.getOrThrow(parseValue(text)))
  const { history, state: stored, timers, ...unknownFields } = parsed
  if (stored === null) return make({ state: initial(), timers, history, unknownFields })
  const { json: all, value } = yield* formats.state.read(key, stored)
  const known = yield* readPart(key, "state", () => formats.state.toJson(value))
  const fields = JSON.stringify(all) === JSON.stringify(known) ? undefined : { all, known }
  return make<S>({ state: { value, stored, fields }, timers, history, unknownFields })
})
