/**
 * The application's values in a CRDT. A replica stores each value together with its original encoding, and compares,
 * sorts and sends only the encodings. This preserves fields that were added by a newer version of the application.
 */
import * as Result from "effect/Result"
import type * as Schema from "effect/Schema"
import { type Binary, binary } from "../../internal/binary.ts"
import { fromText, Malformed, toText } from "../../internal/bytes.ts"
import { Unreadable } from "./codec.ts"
import { invalidArgument } from "./crdtError.ts"
import type { Keys } from "./dotStore.ts"

/** A value with its original encoding. `text` is the encoding as a string, with one character for each byte. */
export interface Held<A> {
  readonly value: A | Unreadable
  readonly text: string
}

export const isReadable = <A>(value: A | Unreadable): value is A => !(value instanceof Unreadable)

export interface Values<A> extends Keys<A> {
  /** Encodes a value. Throws `CrdtError` if the schema rejects it. */
  readonly text: (value: A) => string
}

/**
 * Returns the binary codec of a schema. If the schema has no binary encoding, returns a codec that rejects all values.
 */
const binaryOrNone = <A>(schema: Schema.Codec<A, unknown, never, never>): Binary<A> => {
  try {
    return binary(schema)
  } catch (error) {
    const problem = Result.fail(String(error))
    return { encode: () => problem, encodeView: () => problem, decode: () => problem }
  }
}

/** Returns the codec for values that may have several encodings. */
export const values = <S extends Schema.Codec<unknown, unknown>>(schema: S): Values<S["Type"]> => {
  const { decode, encode } = binaryOrNone<S["Type"]>(schema)
  return {
    text: (value) => {
      const encoded = encode(value)
      if (Result.isFailure(encoded)) throw invalidArgument(encoded.failure)
      return toText(encoded.success)
    },
    read: (text) => {
      const value = decode(fromText(text))
      if (Result.isFailure(value)) throw new Malformed(`values of the schema: ${value.failure}`)
      return value.success
    }
  }
}

export interface Identities<A> extends Values<A> {
  /** Like `text`, but also throws if the value does not always have the same encoding. */
  readonly checkedText: (value: A) => string
  /** Like `text`, but returns undefined if the schema rejects the value. */
  readonly textOrNone: (value: A) => string | undefined
}

/**
 * Returns the codec for keys of maps and elements of sets. Two keys or elements are equal if their encodings are equal.
 * The schema must therefore always give equal values the same encoding.
 */
export const identities = <S extends Schema.Codec<unknown, unknown>>(schema: S): Identities<S["Type"]> => {
  const { read, text } = values(schema)
  const readUnique = (encoded: string): S["Type"] => {
    const value = read(encoded)
    if (textOrNone(value) !== encoded) throw new Malformed("values in their only encoding")
    return value
  }
  // Encoding can fail even for a value that was just decoded, because some schemas decode values that they cannot
  // encode.
  const textOrNone = (value: S["Type"]): string | undefined => {
    try {
      return text(value)
    } catch {
      return undefined
    }
  }
  return {
    text,
    textOrNone,
    checkedText: (value) => {
      const encoded = text(value)
      try {
        readUnique(encoded)
      } catch {
        throw invalidArgument("a key or an element needs a schema that encodes each value in exactly one way")
      }
      return encoded
    },
    read: readUnique
  }
}
