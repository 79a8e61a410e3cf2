/** Compares the results of callers and followers with the changes that the ledgers have stored in the end. */
import type { Update } from "../../src/DurableEntity.ts"
import { lastOf, type Timer } from "./ledger.ts"

/** Stands for a deletion in a history. */
export const deleted = ""

/** The entries of all logs that a ledger has had, with `deleted` between two logs. */
export type History = ReadonlyArray<string>

/** An answered call. */
export interface Answer {
  readonly ledger: string
  readonly id: string
  /** Whether the call says that it has added the entry `id`. */
  readonly hasAdded: boolean
  /** The last entry that the call has found. */
  readonly last: string
  readonly start: number
  readonly end: number
}

/** Returns the lengths of the history at which the log has this last entry. An empty log can occur several times. */
const positionsOf = (history: History, last: string): ReadonlyArray<number> =>
  [deleted, ...history].flatMap((entry, position) => entry === last ? [position] : [])

export function* repeats(history: History) {
  for (const [index, entry] of history.entries()) {
    if (entry !== deleted && history.indexOf(entry) < index) yield `repeated: ${entry} was applied twice`
  }
}

export function* wrongAnswers(history: History, answers: ReadonlyArray<Answer>) {
  for (const { hasAdded, id, last } of answers) {
    const index = history.indexOf(id)
    if (hasAdded && index < 0) yield `lost: ${id} was acknowledged, but is not stored`
    else if (!hasAdded && index >= 0) yield `refused: ${id} has failed, but is stored`
    else if (hasAdded && (history[index - 1] ?? deleted) !== last) yield `lost: ${id} was acknowledged after "${last}"`
    else if (positionsOf(history, last).length === 0) yield `lost: ${id} has seen ${last}, which is not stored`
  }
}

/** A call must see the results of all calls that had ended before it began. */
export function* staleAnswers(history: History, answers: ReadonlyArray<Answer>, mayBeStale: (call: Answer) => boolean) {
  const placed = answers.map((call) => {
    const positions = call.hasAdded ? [history.indexOf(call.id) + 1] : positionsOf(history, call.last)
    return { call, earliest: Math.min(...positions), latest: Math.max(...positions) }
  })
  for (const { call, latest } of placed.filter(({ call }) => call.hasAdded || !mayBeStale(call))) {
    const missed = placed.find((other) => other.call.end < call.start && other.earliest > latest)
    if (missed !== undefined) yield `stale: ${call.id} has not seen the result of ${missed.call.id}`
  }
}

export function* wrongTimers(history: History, timers: ReadonlyArray<Timer>, historyOf: (ledger: string) => History) {
  for (const { id, to } of timers) {
    const [set, fired] = [history.indexOf(id), history.indexOf(`${id}/fired`)]
    const isSent = to !== undefined && historyOf(to).includes(`${id}/sent`)
    if (fired < 0 && set > history.lastIndexOf(deleted)) yield `lost timer: ${id} has not fired`
    else if (set < 0 && (fired >= 0 || isSent)) yield `early timer: ${id} has run, but was never stored`
    else if (fired >= 0 && history.slice(set, fired).includes(deleted)) yield `deleted timer: ${id} has fired`
    else if (fired >= 0 && to !== undefined && !isSent) yield `lost: the call of the timer ${id} is not stored`
  }
}

export type Seen = Update<{ readonly log: ReadonlyArray<string> }, string>

/** A follower must see the rest of the history, without a hole. Only a deletion can cause a `Gap`. */
export function* wrongUpdates(history: History, updates: ReadonlyArray<Seen>) {
  /** The positions at which the follower can be. */
  let positions: ReadonlyArray<number> = [0]
  for (const [index, update] of updates.entries()) {
    const earliest = Math.min(...positions)
    if (update._tag === "State") {
      const isStart = index === 0 || updates[index - 1]!._tag === "Gap"
      positions = positionsOf(history, lastOf(update.state.log)).filter((position) => isStart && position >= earliest)
    } else if (update._tag === "Gap") {
      positions = history.includes(deleted, earliest) ? positions : []
    } else {
      const entry = update._tag === "Event" ? update.event : deleted
      positions = positions.filter((position) => history[position] === entry).map((position) => position + 1)
    }
    if (positions.length === 0) {
      yield `wrong event: a follower has got ${JSON.stringify(update)} in place of "${history[earliest]}"`
      return
    }
  }
  if (!positions.includes(history.length)) {
    yield `lost event: a follower has not got "${history[Math.max(...positions)]}"`
  }
}
