/** Compares the results of callers and followers with the changes that the ledgers have stored in the end. */
import type { Update } from "../../src/DurableEntity.ts"
import { lastOf, type Work } from "./ledger.ts"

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

/** Checks that the entry `result` follows the position `start`, unless an entry in `removals` comes first. */
function* wrongResult(history: History, kind: string, start: number, result: string, removals: ReadonlyArray<string>) {
  const end = history.indexOf(result)
  const isRemoved = history.slice(start + 1, end < 0 ? undefined : end).some((entry) => removals.includes(entry))
  if (end >= 0 && (start < 0 || end < start)) yield `early ${kind}: ${result} is stored, but its ${kind} was not`
  else if (end >= 0 && isRemoved) yield `removed ${kind}: ${result} is stored`
  else if (end < 0 && start >= 0 && !isRemoved) yield `lost ${kind}: ${result} is not stored`
}

/** Checks the timers and tasks that the calls to one ledger have asked for. */
export function* wrongWork(history: History, all: ReadonlyArray<Work>, historyOf: (ledger: string) => History) {
  for (const { after, id, name, to } of all) {
    const namesakes = name === undefined ? [] : all.filter((other) => other.name === name).map((other) => other.id)
    const removals = [deleted, ...namesakes]
    const hasTimer = after !== undefined
    if (hasTimer) yield* wrongResult(history, "timer", history.indexOf(id), `${id}/fired`, removals)

    const start = history.indexOf(hasTimer ? `${id}/fired` : id)
    yield* wrongResult(history, "task", start, `${id}/finished`, hasTimer ? [deleted] : removals)
    // nothing removes a task without a name, although a deletion skips its `finish`
    const mustSend = hasTimer || name === undefined ? start >= 0 : history.includes(`${id}/finished`)
    const hasSent = historyOf(to).includes(`${id}/sent`)
    if (mustSend && !hasSent) yield `lost task: the call of ${id} is not stored`
    else if (hasSent && start < 0) yield `early task: ${id} has made its call, but was never stored`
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
