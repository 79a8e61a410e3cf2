/** Converts the stored bytes of a map's keys and values to the JSON of a line, and reads them from JSON or from typed text. */
import * as Effect from "effect/Effect"
import * as Base64 from "effect/encoding/Base64"
import * as Predicate from "effect/Predicate"
import * as Result from "effect/Result"
import { toBinaryString } from "../../../internal/encoding/bytes.ts"
import * as Cbor from "../../../internal/encoding/cbor.ts"
import { attempt, type Binary } from "../../../internal/encoding/valueCodec.ts"
import type { InnerFormat } from "../map/innerFormat.ts"
import { bytesOf, fromJson, toJson } from "./taggedJson.ts"

export type Bytes = Result.Result<Uint8Array, string>

export interface Form {
  readonly toJson: (stored: Uint8Array) => unknown
  readonly fromJson: (json: unknown) => Bytes
}

/** The tag for stored bytes that no other JSON would give back. */
const asStored = (stored: Uint8Array): object => ({ $stored: Base64.encode(stored) })

const isStored = (json: unknown): json is { readonly $stored: unknown } =>
  Predicate.hasProperty(json, "$stored") && Object.keys(json).length === 1

export const makeForm = (inner: InnerFormat | undefined): Form => {
  const read = (json: unknown): Bytes =>
    attempt(() => {
      if (isStored(json)) return Result.succeed(bytesOf(json.$stored))
      const value = fromJson(json)
      return Result.succeed(Cbor.encode(inner === undefined ? value : inner.encode(value)))
    })
  const write = (stored: Uint8Array): unknown => {
    const value = Cbor.decode(stored)
    if (inner === undefined) return toJson(value)
    // An inner format can have several encodings of one value.
    const json = toJson(inner.decode(value as Uint8Array))
    return toBinaryString(Result.getOrThrow(read(json))) === toBinaryString(stored) ? json : asStored(stored)
  }
  return {
    fromJson: read,
    toJson: (stored) => Result.getOrElse(Result.try(() => write(stored)), () => asStored(stored))
  }
}

/** Passes bytes through a schema, which gives the bytes that the application would store. */
export const normalize = <A>(codec: Binary<A>, bytes: Uint8Array): Bytes =>
  Result.flatMap(codec.decode(bytes), codec.encode)

/** Returns what typed text can mean, in this order: its JSON, and the text itself. */
export const readingsOf = (text: string): ReadonlyArray<unknown> =>
  Result.match(Result.try((): unknown => JSON.parse(text)), {
    onSuccess: (json) => [json, text],
    onFailure: () => [text]
  })

/** Returns the first reading that `accept` takes, or else the problem of the first reading. */
export const firstAccepted = Effect.fnUntraced(function*(
  readings: ReadonlyArray<unknown>,
  accept: (json: unknown) => Effect.Effect<Bytes>
) {
  const results = yield* Effect.forEach(readings, accept)
  return results.find(Result.isSuccess) ?? results[0]!
})
