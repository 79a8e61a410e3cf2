/**
 * Encodes application values according to their schemas, using the mode of `SchemaBinary` that lets a schema gain and
 * lose fields (the evolvable mode).
 */
import { encoder, toCodec } from "effect/encoding/SchemaBinary"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import type * as SchemaAST from "effect/SchemaAST"
import { errorToString } from "../errors/describeCause.ts"

/**
 * Maximum length of a schema error message, in characters. Without a limit, the message could contain the whole
 * rejected value.
 */
const maxProblemSize = 200

/** Shortens a string and removes its line breaks. */
export const shorten = (text: string, size = maxProblemSize): string => {
  // Match each run of white space, and then look for a line break in it. A pattern with the line break in its middle
  // would take quadratic time for a long run of spaces.
  const line = text.replaceAll(/\s+/gu, (space) => space.includes("\n") ? " " : space)
  return line.length > size ? `${line.slice(0, size)}…` : line
}

export interface Binary<A> {
  /** Encodes a value. Fails with the reason if the schema rejects it, and never throws. */
  readonly encode: (value: A) => Result.Result<Uint8Array, string>
  /**
   * Like `encode`, but faster. The result can be a view of a larger buffer, which it keeps in memory. So use this
   * function only for bytes that you copy or drop soon.
   */
  readonly encodeView: (value: A) => Result.Result<Uint8Array, string>
  /** Decodes bytes. Fails with the reason if the schema rejects them, and never throws. */
  readonly decode: (bytes: Uint8Array) => Result.Result<A, string>
}

/** Turns an exception into a failure, because functions in a schema can throw for malformed values. */
export const attempt = <A>(run: () => Result.Result<A, string>): Result.Result<A, string> => {
  try {
    return run()
  } catch (error) {
    return Result.fail(shorten(errorToString(error)))
  }
}

export const binary = <A>(
  schema: Schema.Codec<A, unknown, never, never>,
  options?: SchemaAST.ParseOptions
): Binary<A> => {
  const codec = toCodec(schema) as unknown as Schema.Codec<A, Uint8Array>
  const encode = Schema.encodeResult(codec, options)
  const decode = Schema.decodeUnknownResult(codec, options)
  const writer = encoder(schema, options)
  // Copy the bytes, because they are a view of a larger buffer, which they would keep in memory.
  const encodeCopy = (value: A) =>
    attempt(() =>
      Result.mapBoth(encode(value), { onFailure: ({ message }) => message, onSuccess: (bytes) => bytes.slice() })
    )
  return {
    encode: encodeCopy,
    encodeView: (value) => {
      try {
        return Result.succeed(writer.encode(value))
      } catch {
        // encode the value again, so that both functions describe an invalid value in the same words
        return encodeCopy(value)
      }
    },
    decode: (bytes) => attempt(() => Result.mapError(decode(bytes), ({ message }) => shorten(message)))
  }
}
