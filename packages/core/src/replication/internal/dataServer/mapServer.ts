/** Answers the requests that read a map, and passes the others to `mapWrites.ts`. */
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { fromBinaryString } from "../../../internal/encoding/bytes.ts"
import type { KeyEvent, KeySelection } from "../collection/changedKeys.ts"
import type { StoredEntry } from "../collection/entries.ts"
import { yieldAfter } from "../map/reader.ts"
import { describe, type Handle, type Handled, orRefuse, refuse, type Refused, type Send } from "./dataServer.ts"
import { type KeyPrefix, readPrefix } from "./keyPrefix.ts"
import { makeMapLines, type Parts } from "./mapLines.ts"
import { makeMapWrites } from "./mapWrites.ts"
import { nothing } from "./requests.ts"

/** Returns the selected keys that exist, and then each one that changes. */
type Events = (selection?: KeySelection) => Stream.Stream<KeyEvent, { readonly message: string }>

/** An export sends its lines after this many bytes of values, so that large values need no more memory than small ones. */
const sendAfterBytes = 64 * 1024

export const make = Effect.fnUntraced(function*<K, V>(parts: Parts<K, V>, events: Events): Effect.fn.Return<Handle> {
  const { collection, id, reader, schemas } = parts
  const { handle } = collection
  const lines = yield* makeMapLines(parts)
  const writes = yield* makeMapWrites(parts, lines)

  const get = Effect.fnUntraced(function*(text: string, send: Send) {
    const entry = reader.find(yield* lines.parseKey(text))
    if (entry !== undefined) yield* send([yield* lines.lineOf(entry)])
  })

  const exportEntries = Effect.fnUntraced(function*(findEntries: () => Iterable<StoredEntry>, send: Send) {
    // Take the snapshot in one step. It only refers to the stored strings, because copies would triple the node's heap.
    const entries = Array.from(findEntries())
    const values = entries.map(({ encodedValue }) => encodedValue)
    const lifetimes = entries.map(({ lifetime }) => lifetime)
    let unsent: Array<object> = []
    let unsentBytes = 0
    for (const [index, value] of values.entries()) {
      if (value === undefined) continue
      const { key } = entries[index]!
      unsent.push(yield* lines.lineOf({ key, value: fromBinaryString(value), expiresAt: lifetimes[index]?.expiresAt }))
      unsentBytes += value.length
      if (unsent.length < yieldAfter && unsentBytes < sendAfterBytes) continue
      yield* Effect.andThen(send(unsent), Effect.yieldNow)
      unsent = []
      unsentBytes = 0
    }
    if (unsent.length > 0) yield* send(unsent)
  })

  /** Does not yield, so only a restart of the protocol lets it sort a new index. */
  const withPrefix = ({ encoded }: KeyPrefix): ReadonlyArray<StoredEntry> =>
    encoded.flatMap((prefix) => {
      while (true) {
        const found = handle.collection?.entries.withPrefix(prefix) ?? []
        if (found !== "Sorting") return found
      }
    })

  /** Builds the index of the keys, and refuses a prefix that can never select a key. */
  const select = Effect.fnUntraced(function*(text: string): Effect.fn.Return<KeySelection, Refused> {
    const prefix = readPrefix(schemas.key, text)
    // No key has the empty encoding as its prefix, so this call only sorts.
    while (handle.collection?.entries.withPrefix("") === "Sorting") yield* Effect.yieldNow
    if (prefix.problem !== undefined && withPrefix(prefix).length === 0) return yield* refuse(prefix.problem)
    return { matches: prefix.matches, entries: () => withPrefix(prefix) }
  })

  const changeOf = (event: KeyEvent): Effect.Effect<object> => {
    if (event._tag !== "Changed") return Effect.succeed({ map: id, lagged: true })
    const entry = reader.find(event.key)
    if (entry !== undefined) return lines.lineOf(entry)
    return Effect.succeed({ map: id, key: lines.keyForm.toJson(event.key), deleted: true })
  }

  const watch = (send: Send, selection?: KeySelection): Effect.Effect<never, Refused> =>
    Stream.runForEachArray(events(selection), (batch) => Effect.flatMap(Effect.forEach(batch, changeOf), send)).pipe(
      orRefuse,
      Effect.andThen(refuse(`${id} has closed`))
    )

  const read = (effect: Effect.Effect<void, Refused>): Effect.Effect<Handled, Refused> =>
    Effect.as(effect, { outcome: nothing })

  return (request, send) => {
    switch (request._tag) {
      case "List":
        return describe(collection, "Map", send)
      case "Get":
        return read(get(request.key, send))
      case "Export":
        return read(exportEntries(() => handle.collection?.entries.all() ?? [], send))
      case "ExportPrefix":
        return read(Effect.flatMap(select(request.prefix), ({ entries }) => exportEntries(entries, send)))
      case "Watch":
        return watch(send)
      case "WatchPrefix":
        return Effect.flatMap(select(request.prefix), (selection) => watch(send, selection))
      case "SetExactly":
        return writes.set(request, send)
      case "Delete":
        return writes.deleteOne(request)
      case "DeleteAll":
        return writes.deleteAll(request)
      case "PrepareImport":
        return writes.prepareImport(request)
      case "ImportLines":
        return writes.importLines(request)
    }
  }
})
