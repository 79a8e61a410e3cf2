/**
 * Converts between the entries of a map and lines. Both have the stored form. A pass through the schema would drop the fields of a
 * newer release, so the schemas only check the entries.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import type * as Schema from "effect/Schema"
import { binaryKeys } from "../../../internal/encoding/keyCodec.ts"
import { monotonicMillis } from "../../../internal/time/monotonicTime.ts"
import { toLookupKey } from "../collection/lookupKey.ts"
import { findProblemOf, InnerFormat } from "../map/innerFormat.ts"
import type { makeReader, MapParts } from "../map/reader.ts"
import { refuse, type Refused } from "./dataServer.ts"
import { type Bytes, firstAccepted, makeForm, normalize, readingsOf } from "./entryForms.ts"
import type { MapLine } from "./requests.ts"
import { dateOf } from "./taggedJson.ts"

export interface Parts<K, V> extends MapParts<K, V> {
  readonly reader: ReturnType<typeof makeReader<K, V>>
  readonly schemas: { readonly key: Schema.Codec<K, unknown>; readonly value: Schema.Codec<V, unknown> }
}

/** What a line says of an entry. `expiresAt` is a monotonic time. */
export interface Listed {
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly expiresAt?: number | undefined
}

export const orRefuseBytes = (part: string, bytes: Bytes): Effect.Effect<Uint8Array, Refused> =>
  Result.isSuccess(bytes) ? Effect.succeed(bytes.success) : refuse(`the ${part} is invalid: ${bytes.failure}`)

export type MapLines = Effect.Success<ReturnType<typeof makeMapLines>>

export const makeMapLines = Effect.fnUntraced(function*<K, V>({ id, keys, reader, schemas, values }: Parts<K, V>) {
  const clock = yield* Clock.Clock
  const inner = yield* InnerFormat
  const keyForm = makeForm(undefined)
  const valueForm = makeForm(inner)
  const exactKeys = binaryKeys(schemas.key, { onExcessProperty: "error" })

  const findValueProblem = (bytes: Uint8Array): Effect.Effect<string | undefined> =>
    findProblemOf(inner, values.decode(bytes))

  const isUnreadable = ({ key, value }: Listed): Effect.Effect<boolean> =>
    Effect.mapEager(findValueProblem(value), (problem) => problem !== undefined || Result.isFailure(keys.decode(key)))

  /** A key that the schema rejects can still exist, because another release has written it. */
  const checkKey = (bytes: Uint8Array): Bytes =>
    reader.findStored(toLookupKey(bytes)) ? Result.succeed(bytes) : normalize(exactKeys, bytes)

  const parseKey = (text: string): Effect.Effect<Uint8Array, Refused> =>
    Effect.flatMap(
      firstAccepted(readingsOf(text), (json) => Effect.succeed(Result.flatMap(keyForm.fromJson(json), checkKey))),
      (bytes) => orRefuseBytes("key", bytes)
    )

  const lineOf = (entry: Listed): Effect.Effect<MapLine> =>
    Effect.mapEager(isUnreadable(entry), (unreadable) => {
      const { expiresAt = Infinity } = entry
      const expiry = clock.currentTimeMillisUnsafe() + expiresAt - monotonicMillis(clock)
      const line = {
        map: id,
        key: keyForm.toJson(entry.key),
        value: valueForm.toJson(entry.value),
        expiresAt: expiry === Infinity ? null : dateOf(Math.round(expiry)).toISOString()
      }
      return unreadable ? { ...line, unreadable } : line
    })

  return { checkKey, findValueProblem, isUnreadable, keyForm, lineOf, parseKey, valueForm }
})
