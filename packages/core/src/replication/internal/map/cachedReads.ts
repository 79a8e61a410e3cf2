/**
 * The reads of a map's values, through the node's `ReadCache`. No result differs from that of a read without the cache:
 *
 * | schema           | of the value                                           | of the key                     |
 * | ---------------- | ------------------------------------------------------ | ------------------------------ |
 * | pure             | A row holds the decoded value.                         | A primitive key names its row. |
 * | any other schema | A row holds the schema's input, and each read runs it. | Each read encodes the key.     |
 *
 * `isPure` in `plainData.ts` says which schemas are pure.
 */
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import type * as Scope from "effect/Scope"
import { fromBinaryString } from "../../../internal/encoding/bytes.ts"
import { copy } from "../../../internal/encoding/plainData.ts"
import { describe } from "../../../internal/errors/describeCause.ts"
import { fail, InvalidKey } from "../../errors.ts"
import type { SyncGate } from "../../firstSync/syncGate.ts"
import { type StoredEntry, versionOf } from "../collection/entries.ts"
import { toLookupKey } from "../collection/lookupKey.ts"
import { InnerFormat } from "./innerFormat.ts"
import type { Inner, ValueReads } from "./model.ts"
import type { ReadCache, Table } from "./readCache.ts"
import type { makeReader, MapParts, Snapshot } from "./reader.ts"

interface Options<K, V> {
  readonly parts: MapParts<K, V>
  readonly reader: ReturnType<typeof makeReader<K, V>>
  readonly synced: ReturnType<SyncGate["guards"]>
  readonly cache: ReadCache
}

/** A decoding in two steps. The cache keeps the result of the first one, and the second one runs in each read. */
interface Steps<Cached, A> {
  readonly first: (bytes: Uint8Array) => Result.Result<Cached, string>
  readonly second: (cached: Cached) => Result.Result<A, string>
}

const makeReads = Effect.fnUntraced(function*<K, V, Cached, A>(
  { cache, parts: { collection, encodePrefix, hasPureKeys, id }, reader, synced }: Options<K, V>,
  { first, second }: Steps<Cached, A>
): Effect.fn.Return<ValueReads<K, A>, never, Scope.Scope> {
  const { accept, encodeKey, findStored, readAll } = reader
  const { handle } = collection
  const table: Table = new Map()
  yield* Effect.addFinalizer(() => Effect.sync(() => cache.clear(table)))

  let cachedCollection = handle.collection
  const findRow = (name: unknown) => {
    // A restart of the protocol replaces the collection. The entries of the former one would never change again.
    if (cachedCollection !== handle.collection) {
      cachedCollection = handle.collection
      cache.clear(table)
    }
    return cache.find(table, name)
  }

  const decodeAndKeep = (name: unknown, entry: StoredEntry): Result.Result<A, string> => {
    const decoded = first(entry.value!)
    if (Result.isSuccess(decoded) && cache.admit(entry)) cache.add(table, name, entry, decoded.success)
    return Result.flatMap(decoded, second)
  }

  const decode = (entry: StoredEntry): Result.Result<A, string> => {
    const row = findRow(entry)
    return row === undefined ? decodeAndKeep(entry, entry) : second(copy(row.value as Cached))
  }

  const get = (key: K) => {
    const isName = hasPureKeys && typeof key !== "object"
    const row = isName ? findRow(key) : undefined
    if (row !== undefined) return accept(row.entry, second(copy(row.value as Cached)))
    return Effect.flatMapEager(encodeKey(key), (bytes) => {
      const entry = findStored(toLookupKey(bytes))
      if (entry === undefined) return Effect.succeedNone
      return accept(entry, isName ? decodeAndKeep(key, entry) : decode(entry))
    })
  }

  const getEntry = (key: K) =>
    Effect.flatMapEager(encodeKey(key), (bytes) => {
      const entry = findStored(toLookupKey(bytes))
      if (entry === undefined) return Effect.succeedNone
      const version = versionOf(entry, entry.replica!)
      // An entry outlives its time until the timer of its expiry fires.
      const timeToLive = Duration.millis(
        Math.max(1, Math.round((entry.lifetime?.expiresAt ?? Infinity) - collection.now()))
      )
      return Effect.mapEager(accept(entry, decode(entry)), Option.map((value) => ({ value, version, timeToLive })))
    })

  /** Returns the entries as they are now, although the read lets other fibers write. */
  const readList = (entries: Iterable<StoredEntry>) => {
    const snapshots: Array<Snapshot & { readonly entry: StoredEntry; readonly encodedValue: string }> = []
    for (const entry of entries) {
      const { encodedValue, key } = entry
      if (encodedValue !== undefined) {
        snapshots.push({ entry, encodedValue, key, version: versionOf(entry, entry.replica!) })
      }
    }
    return readAll(
      snapshots,
      ({ encodedValue, entry }) =>
        entry.encodedValue === encodedValue
          ? decode(entry)
          : Result.flatMap(first(fromBinaryString(encodedValue)), second)
    )
  }

  const readPrefix = (prefix: string): ReturnType<typeof readList> => {
    const found = handle.collection?.entries.withPrefix(prefix) ?? []
    // Yield instead of sleeping, because a timer would never fire under `TestClock`.
    return found === "Sorting" ? Effect.flatMap(Effect.yieldNow, () => readPrefix(prefix)) : readList(found)
  }

  return {
    get: (key) => synced.read(Effect.suspend(() => get(key))),
    getEntry: (key) => synced.read(Effect.suspend(() => getEntry(key))),
    entries: synced.read(Effect.suspend(() => readList(handle.collection?.entries.all() ?? []))),
    entriesWithPrefix: (prefix) =>
      synced.read(Effect.suspend((): ReturnType<ValueReads<K, A>["entriesWithPrefix"]> => {
        const encoded = encodePrefix(prefix)
        if (Result.isSuccess(encoded)) return readPrefix(encoded.success)
        return fail(new InvalidKey({ collection: id, problem: encoded.failure }))
      }))
  }
})

/** Returns the reads that decode with the map's schema. */
export const readsOfValues = <K, V>(options: Options<K, V>): Effect.Effect<ValueReads<K, V>, never, Scope.Scope> => {
  const { decode, fromPlain, toPlain } = options.parts.values
  return options.parts.hasPureValues
    ? makeReads(options, { first: decode, second: Result.succeed })
    : makeReads(options, { first: toPlain, second: fromPlain })
}

const decodeInner = (format: InnerFormat, bytes: unknown): Inner => {
  try {
    return { value: format.decode(bytes as Uint8Array) }
  } catch (error) {
    return { problem: describe(error) }
  }
}

/** Returns the reads that also decode with the provided `InnerFormat`, if there is one. */
export const readsOfInner = <K, V>(
  options: Options<K, V>
): Effect.Effect<ValueReads<K, Inner> | undefined, never, Scope.Scope> =>
  Effect.flatMap(InnerFormat, (format) =>
    format === undefined ? Effect.undefined : makeReads(options, {
      first: (bytes) => Result.map(options.parts.values.decode(bytes), (value) => decodeInner(format, value)),
      second: Result.succeed
    }))
