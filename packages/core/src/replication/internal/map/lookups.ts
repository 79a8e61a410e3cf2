/**
 * The reads of a map by one key, through the node's `ReadCache`. No result differs from that of a read without the cache:
 *
 * | schema           | of the value                                    | of the key                      |
 * | ---------------- | ----------------------------------------------- | ------------------------------- |
 * | pure             | A row holds the decoded value.                  | A primitive key names its row.  |
 * | any other schema | A row holds the schema's input, which it reads. | Each read encodes the key anew. |
 *
 * `isPure` in `plainData.ts` says which schemas are pure.
 */
import * as Effect from "effect/Effect"
import type * as Option from "effect/Option"
import * as Result from "effect/Result"
import type * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import { toBinaryString } from "../../../internal/encoding/bytes.ts"
import { copy, isPure } from "../../../internal/encoding/plainData.ts"
import { describe } from "../../../internal/errors/describeCause.ts"
import type { InvalidKey, ReplicationError, UnreadableEntry } from "../../errors.ts"
import { InnerFormat } from "../access/access.ts"
import type { StoredEntry } from "../collection/entries.ts"
import type { ReadCache, Table } from "./readCache.ts"
import type { makeReader, MapParts } from "./reader.ts"

type Lookup<K, A> = (key: K) => Effect.Effect<Option.Option<A>, ReplicationError<InvalidKey | UnreadableEntry>>

/** Each function reads when it is called, and not when its effect runs. So call it inside `Effect.suspend`. */
export interface Lookups<K, V> {
  readonly get: Lookup<K, V>
  readonly getInner: Lookup<K, { readonly value: unknown } | { readonly problem: string }>
  readonly has: (key: K) => Effect.Effect<boolean, ReplicationError<InvalidKey>>
}

/** A decoding in two steps. The cache keeps the result of the first one, and the second one runs in each read. */
interface Steps<Cached, A> {
  readonly first: (bytes: Uint8Array) => Result.Result<Cached, string>
  readonly second: (cached: Cached) => Result.Result<A, string>
}

const decodeInner = (inner: InnerFormat | undefined, bytes: unknown) => {
  try {
    return { value: inner === undefined ? bytes : inner.decode(bytes as Uint8Array) }
  } catch (error) {
    return { problem: describe(error) }
  }
}

export const makeLookups: <K, V>(
  parts: MapParts<K, V>,
  reader: ReturnType<typeof makeReader<K, V>>,
  schemas: { readonly key: Schema.Top; readonly value: Schema.Top },
  cache: ReadCache
) => Effect.Effect<Lookups<K, V>, never, Scope.Scope> = Effect.fnUntraced(function*<K, V>(
  { collection: { handle }, values }: MapParts<K, V>,
  { accept, encodeKey }: ReturnType<typeof makeReader<K, V>>,
  schemas: { readonly key: Schema.Top; readonly value: Schema.Top },
  cache: ReadCache
) {
  const inner = yield* InnerFormat
  const hasPureKeys = isPure(schemas.key.ast)
  const tables: Array<Table> = []
  const clear = (): void => {
    for (const table of tables) cache.clear(table)
  }
  yield* Effect.addFinalizer(() => Effect.sync(clear))

  let cachedCollection = handle.collection
  /** A restart of the protocol replaces the collection. The entries of the former one would never change again. */
  const followRestart = (): void => {
    if (cachedCollection === handle.collection) return
    cachedCollection = handle.collection
    clear()
  }

  const findEntry = (key: Uint8Array): StoredEntry | undefined => {
    const entry = handle.collection?.entries.get(toBinaryString(key))
    return entry?.isTombstone === false ? entry : undefined
  }

  const makeLookup = <Cached, A>({ first, second }: Steps<Cached, A>): Lookup<K, A> => {
    const table: Table = new Map()
    tables.push(table)

    const fromRow = (name: unknown) => {
      const row = cache.find(table, name)
      return row && accept(row.entry, second(copy(row.value as Cached)))
    }

    const fromBytes = (name: unknown, entry: StoredEntry) => {
      const decoded = first(entry.value!)
      if (Result.isSuccess(decoded) && cache.admit(entry)) cache.add(table, name, entry, decoded.success)
      return accept(entry, Result.flatMap(decoded, second))
    }

    return (key) => {
      followRestart()
      const isName = hasPureKeys && typeof key !== "object"
      const cached = isName ? fromRow(key) : undefined
      return cached ?? Effect.flatMapEager(encodeKey(key), (bytes) => {
        const entry = findEntry(bytes)
        if (entry === undefined) return Effect.succeedNone
        return isName ? fromBytes(key, entry) : fromRow(entry) ?? fromBytes(entry, entry)
      })
    }
  }

  return {
    get: isPure(schemas.value.ast)
      ? makeLookup({ first: values.decode, second: Result.succeed })
      : makeLookup({ first: values.toPlain, second: values.fromPlain }),
    getInner: makeLookup({
      first: (bytes) => Result.map(values.decode(bytes), (value) => decodeInner(inner, value)),
      second: Result.succeed
    }),
    has: (key: K) => Effect.mapEager(encodeKey(key), (bytes) => findEntry(bytes) !== undefined)
  }
})
