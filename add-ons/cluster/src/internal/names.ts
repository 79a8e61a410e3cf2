/** Builds the keys of rows, such as `Room/lobby`, and unique ids. Both are texts that any database accepts. */
import * as SecureRandom from "effect/crypto/SecureRandom"
import * as Effect from "effect/Effect"
import * as Hex from "effect/encoding/Hex"
import * as Option from "effect/Option"

/** The maximum size of a key or an id in an `EntityStore`, in bytes. */
export const maxIdSize = 1024

const encoder = new TextEncoder()

export const sizeOf = (text: string): number => encoder.encode(text).length

/**
 * Whether a text has more than `limit` bytes in UTF-8. One unit of `length` takes at most 3 bytes, so most texts pass
 * without being encoded.
 */
export const exceeds = (text: string, limit: number): boolean => text.length * 3 > limit && sizeOf(text) > limit

/** Escapes a text as in JSON. This also escapes NUL and lone surrogates, which PostgreSQL refuses. */
export const escape = (text: string): string => JSON.stringify(text).slice(1, -1)

export const unescape = (text: string): string => String(JSON.parse(`"${text}"`))

/** Escapes an entity type, including its slashes. So the first slash of a key always ends the type. */
export const escapeType = (type: string): string => escape(type).replaceAll("/", "\\u002f")

export const keyOf = (type: string, id: string): string => `${escapeType(type)}/${escape(id)}`

const maxQuotedLength = 100

/** Cuts an id or a key for a message. The id of an entity that is not durable has no limit. */
export const startOf = (text: string): string =>
  text.length > maxQuotedLength ? `${text.slice(0, maxQuotedLength).toWellFormed()}…` : text

/** Returns the escaped type. */
export const typeOf = (key: string): string => key.slice(0, key.indexOf("/"))

export const idOf = (key: string): string => unescape(key.slice(key.indexOf("/") + 1))

const idPrefixBytes = 10

/**
 * Creates a function that returns a new id in each call: a random prefix, followed by a counter. The prefix comes from
 * the `SecureRandom` service if there is one, so that a simulation can make the ids repeatable.
 */
export const makeIds: Effect.Effect<() => string> = Effect.gen(function*() {
  const random = yield* Effect.serviceOption(SecureRandom.SecureRandom)
  const bytes = Option.isSome(random)
    ? yield* random.value.randomBytes(idPrefixBytes)
    : SecureRandom.randomBytesUnsafe(idPrefixBytes)
  const prefix = Hex.encode(bytes)
  let count = 0
  return () => {
    const id = `${prefix}${count.toString(36)}`
    count++
    return id
  }
})
