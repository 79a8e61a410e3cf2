/**
 * Serves the stored state and the events of an entity to its followers. `../README.md` defines the terms _follower_,
 * _cursor_, _page_ and _activation_. `feed.ts` is the followers' side.
 *
 * Events have the positions 1, 2, 3 and so on. A follower names a position with a cursor, such as `<epoch>-17`. The
 * epoch is a unique id of the entity's row, so a cursor never matches a row that was created later.
 *
 * The row stores the bounds of the history: it has the events after the position `trimmed`, up to `last`. The entity's
 * last deletion has the position `deleted`.
 */
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import type { StoredEvent } from "../../../EntityStore.ts"
import type { Page } from "../../messages/protocol.ts"
import type { DurableActivation } from "../activation.ts"
import type { History } from "../state/row.ts"

/** Maximum number of events in a page. */
const maxEvents = 256

/** A page takes no further event once it has this many characters. */
const maxLength = 128 * 1024

/** The cursor before the first event of any history. It needs no epoch, because it stands for no event. */
export const startCursor = "0"

const cursorOf = ({ epoch }: History, position: number): string => position === 0 ? startCursor : `${epoch}-${position}`

/** Returns the number in a cursor, such as 17 for `<epoch>-17`. It does not check the cursor. */
export const positionIn = (cursor: string): number => Number(cursor.slice(cursor.lastIndexOf("-") + 1))

/** Returns the position of a cursor, or `undefined` if it is invalid, of a former row, or outside the history. */
const positionOf = (history: History, cursor: string): number | undefined => {
  const position = positionIn(cursor)
  const isKept = Number.isInteger(position) && position >= history.trimmed && position <= history.last
  return isKept && cursorOf(history, position) === cursor ? position : undefined
}

const pageOf = (history: History, stored: ReadonlyArray<StoredEvent>): Page => {
  const events = []
  let length = 0
  for (const { position, value } of stored) {
    if (length >= maxLength || events.length >= maxEvents) break
    events.push({ cursor: cursorOf(history, position), value })
    length += value.length
  }
  const after = stored[0] === undefined ? history.last : stored[0].position - 1
  return { after: cursorOf(history, after), events, head: cursorOf(history, history.last) }
}

export const snapshot = <S, T, E>(activation: DurableActivation<S, T, E>) => {
  const { history, state } = activation.stored()
  return { cursor: cursorOf(history, history.last), state: JSON.stringify(state.stored) }
}

/**
 * Whether a new follower may start after a cursor. A deletion of the entity counts as an event. The follower may get
 * the last deletion, but no event before it.
 *
 * For example, if an entity has two events and then its deletion, the positions 2 and 3 pass, but 0 and 1 do not.
 */
export const canStartAfter = <S, T, E>(activation: DurableActivation<S, T, E>, cursor: string): boolean => {
  const { history } = activation.stored()
  const position = positionOf(history, cursor)
  return position !== undefined && position + 1 >= history.deleted
}

/**
 * Returns the page after a cursor, or `null` if the history does not continue there. The cursor `null` asks for the
 * oldest events that a new follower may see.
 */
export const read = Effect.fnUntraced(
  function*<S, T, E>(activation: DurableActivation<S, T, E>, cursor: string | null) {
    const { host: { definition, store }, key } = activation
    const { history } = activation.stored()
    const wantsOldest = cursor === null
    const after = wantsOldest ? Math.max(history.trimmed, history.deleted) : positionOf(history, cursor)
    if (after === undefined) return null
    if (after === history.last) return pageOf(history, [])
    const events = yield* store.events(
      { key, after, limit: Math.min(maxEvents, history.last - after), maxLength },
      definition.timeout
    )
    // Check that the first event is still there, because a newer commit may have trimmed the history during the query.
    const hasNextEvent = events[0]?.position === after + 1
    if (!wantsOldest && !hasNextEvent) return null
    return pageOf(history, events.filter(({ position }) => position <= history.last))
  }
)

/**
 * Emits an empty page, and then a page for each stored commit that adds events or changes the state. The stream is
 * interrupted when this runner no longer owns the entity's row.
 */
export const watch = <S, T, E>(activation: DurableActivation<S, T, E>): Stream.Stream<Page> =>
  activation.commits().pipe(
    Stream.changesWith((a, b) => a.row.history.last === b.row.history.last && a.row.state === b.row.state),
    Stream.map(({ events, row }) => pageOf(row.history, events)),
    Stream.interruptWhen(activation.awaitLoss)
  )
