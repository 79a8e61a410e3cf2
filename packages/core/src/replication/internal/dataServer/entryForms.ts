/** Converts the stored bytes of a map's keys and values to the JSON of a line, and reads them from JSON or from typed text. */
import * as Effect from "effect/Effect"
import * as Base64 from "effect/encoding/Base64"
import * as Predicate from "effect/Predicate"
import * as Result from "effect/Result"
import { toBinaryString } from "../../../internal/encoding/bytes.ts"
import * as Cbor from "../../../internal/encoding/cbor.ts"
import { attempt, type Binary } from "../../../internal/encoding/valueCodec.ts"
import type { InnerFormat } from "../map/innerFormat.ts"
import { bytesOf, digitsOf, findLoss, fromJson, isInexactNumber, isInexactTime, toJson } from "./taggedJson.ts"

export type Bytes = Result.Result<Uint8Array, string>

export interface Form {
  readonly toJson: (stored: Uint8Array) => unknown
  readonly fromJson: (json: unknown) => Bytes
}

/** The tag for stored bytes that no other JSON would give back. */
const asStored = (stored: Uint8Array): object => ({ $stored: Base64.encode(stored) })

const isStored = (json: unknown): json is { readonly $stored: unknown } =>
  Predicate.hasProperty(json, "$stored") && Object.keys(json).length === 1

/** A leaf of a plain value, or the name of a field. `text` is empty for a leaf that is neither a string nor a `bigint`. */
interface Text {
  /** The elements of an array share a path, because a schema or an edit can move them. */
  readonly path: string
  readonly text: string
  readonly isName: boolean
}

const textsIn = (value: unknown, path = ""): ReadonlyArray<Text> => {
  if (typeof value === "string" || typeof value === "bigint") return [{ path, text: `${value}`, isName: false }]
  if (Array.isArray(value)) return value.flatMap((element) => textsIn(element, `${path}[]`))
  if (!Predicate.isObject(value) || Predicate.isUint8Array(value) || Predicate.isDate(value)) {
    return [{ path, text: "", isName: false }]
  }
  return Object.entries(value).flatMap(([name, field]) => [
    { path, text: name, isName: true },
    ...textsIn(field, `${path}["${name}"]`)
  ])
}

/** Returns nothing for malformed bytes, which `$stored` can give. */
export const textsOf = (stored: Uint8Array): ReadonlyArray<Text> =>
  Result.getOrElse(Result.try(() => textsIn(Cbor.decode(stored))), () => [])

export const makeForm = (inner: InnerFormat | undefined): Form => {
  const read = (json: unknown): Bytes =>
    attempt(() => {
      if (isStored(json)) return Result.succeed(bytesOf(json.$stored))
      const value = fromJson(json)
      if (inner !== undefined) return Result.succeed(Cbor.encode(inner.encode(value)))
      const bytes = Cbor.encode(value)
      return textsIn(value).some(({ text }) => !text.isWellFormed())
        ? Result.fail("a string has half of a surrogate pair, which UTF-8 cannot hold. Write whole characters")
        : Result.succeed(bytes)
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

/** Is the same for two spellings of a long number, such as `01234567890123456789` and `1234567890123456789`. */
const identityOf = ({ path, text }: Text): string => `${path} ${isInexactNumber(text) ? digitsOf(text) : text}`

/**
 * Finds a string that the schema would read as another time or number. For `Schema.DateFromString`, `2030-02-31` is 3 March,
 * and `Schema.FiniteFromString` rounds a long ID. A field that the schema does not know is not read, and so does not change.
 */
export const findChange = <A>(codec: Binary<A>, bytes: Uint8Array): string | undefined => {
  const given = textsOf(bytes).filter(({ text }) => isInexactTime(text) || isInexactNumber(text))
  if (given.length === 0) return undefined
  const stored = Result.match(Result.flatMap(codec.decode(bytes), codec.encode), {
    onSuccess: textsOf,
    onFailure: () => given
  })
  const knownPaths = new Set(stored.map(({ path }) => path))
  const kept = new Set(stored.map(identityOf))
  const changed = given.find((one) => knownPaths.has(one.path) && !kept.has(identityOf(one)))?.text
  if (changed === undefined) return undefined
  const remedy = isInexactTime(changed) ? "Write a time that exists, with at most milliseconds" : "Round it"
  return `the schema would change ${changed.slice(0, 40)}. ${remedy}`
}

/** Passes bytes through a schema, which gives the bytes that the application would store. */
export const normalize = <A>(codec: Binary<A>, bytes: Uint8Array): Bytes =>
  Result.flatMap(Result.flatMap(codec.decode(bytes), codec.encode), (stored) => {
    const problem = findChange(codec, bytes)
    return problem === undefined ? Result.succeed(stored) : Result.fail(problem)
  })

export const looksLikeJson = (text: string): boolean => /^\s*["[{]/.test(text)

/** One meaning of typed text. `loss` says why `json` is not exactly what was typed. */
export interface Reading {
  readonly json: unknown
  readonly loss?: string | undefined
}

/** Returns what typed text can mean, in this order: its JSON, and the text itself. */
export const readingsOf = (text: string): ReadonlyArray<Reading> =>
  Result.match(Result.try((): Reading => ({ json: JSON.parse(text), loss: findLoss(text) })), {
    onSuccess: (reading) => [reading, { json: text }],
    onFailure: () => [{ json: text }]
  })

/**
 * Returns the first reading that `accept` takes, or else the problem of the first reading. It fails if that reading has a
 * loss, so that a long number does not become a string where the schema takes both.
 */
export const firstAccepted = Effect.fnUntraced(function*(
  readings: ReadonlyArray<Reading>,
  accept: (json: unknown) => Effect.Effect<Bytes>
): Effect.fn.Return<Bytes> {
  const results = yield* Effect.forEach(readings, ({ json }) => accept(json))
  const index = Math.max(results.findIndex(Result.isSuccess), 0)
  const { loss } = readings[index]!
  return loss === undefined ? results[index]! : Result.fail(loss)
})
