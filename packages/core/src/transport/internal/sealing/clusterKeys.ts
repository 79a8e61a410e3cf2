/**
 * Parses and stores the cluster keys of a node. The keys come only from the node's configuration. A peer cannot change them.
 */
import { hkdf } from "@noble/hashes/hkdf.js"
import { sha256 } from "@noble/hashes/sha2.js"
import * as Arr from "effect/Array"
import * as Effect from "effect/Effect"
import * as Hex from "effect/encoding/Hex"
import * as Option from "effect/Option"
import * as Redacted from "effect/Redacted"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import { addUntilClosed } from "../../../internal/collections/addUntilClosed.ts"
import { toUtf8 } from "../../../internal/encoding/bytes.ts"
import { InvalidOption } from "../../../internal/errors/gossipError.ts"
import { isReference, splitList } from "../../../internal/options/textForms.ts"

export const keySize = 32

export const keyIdSize = 2

/** Maximum number of keys of a node. */
export const maxKeys = 8

export interface Key {
  /** Names the key on the wire and in the log. Two keys can have the same id. */
  readonly id: Uint8Array
  /** Identifies the key within this process. */
  readonly fingerprint: string
  readonly secret: Redacted.Redacted<Uint8Array>
}

/** Derives 32 bytes for one purpose from a secret, with HKDF (RFC 5869). */
export const derive = (secret: Key["secret"], purpose: string, salt?: Uint8Array): Uint8Array =>
  hkdf(sha256, Redacted.value(secret), salt, toUtf8(`effect-gossip 1 ${purpose}`), keySize)

export const makeKey = (bytes: Uint8Array): Key => {
  const secret = Redacted.make(bytes)
  const hash = derive(secret, "key id")
  // A sealed datagram begins with the key id. Clear the first bit of the id, so that such a datagram never begins with
  // 0xE6, the byte that marks an unencrypted datagram.
  return { id: Uint8Array.of(hash[0]! & 0x7f, hash[1]!), fingerprint: Hex.encode(hash.subarray(0, 16)), secret }
}

export const describeKey = (id: Uint8Array): string => `key ${Hex.encode(id)}`

/**
 * This schema accepts any value, because a validation error would print the secret keys. {@link parseKeys} checks the
 * keys.
 */
export const KeyTexts = Schema.declare((
  _input: unknown
): _input is Redacted.Redacted<string> | ReadonlyArray<Redacted.Redacted<string>> => true)

/** Reads keys in base64, from lists in the forms of {@link splitList}. Error messages never contain a key. */
export const parseKeys = Effect.fnUntraced(function*(input: typeof KeyTexts.Type) {
  const invalid = (problem: string) => new InvalidOption({ option: "keys", problem })
  const texts: ReadonlyArray<unknown> = Arr.ensure(input)
  if (!texts.every(Schema.is(Schema.Redacted(Schema.String)))) {
    return yield* invalid("expected Redacted texts, for example from Config.Redacted")
  }
  const keys: Array<Key> = []
  for (const word of texts.flatMap((text) => splitList(Redacted.value(text)))) {
    if (isReference(word)) return yield* invalid(`key ${keys.length + 1} is a reference that nothing has expanded`)
    const secret = Option.getOrUndefined(Schema.decodeOption(Schema.Uint8ArrayFromBase64)(word))
    if (secret?.length !== keySize) {
      return yield* invalid(
        `key ${keys.length + 1} is not 32 bytes in base64. Make a key with: openssl rand -base64 32`
      )
    }
    keys.push(makeKey(secret))
  }
  if (Arr.isArrayNonEmpty(keys) && keys.length <= maxKeys) return keys
  return yield* invalid(`got ${keys.length} keys, expected 1 to ${maxKeys}`)
})

export class ClusterKeys {
  #all: Arr.NonEmptyReadonlyArray<Key>
  readonly #watchers = new Set<Effect.Effect<void>>()

  constructor(keys: Arr.NonEmptyReadonlyArray<Key>) {
    this.#all = keys
  }

  /** The keys that the node accepts. */
  get all(): ReadonlyArray<Key> {
    return this.#all
  }

  /** The key with which the node seals datagrams and opens connections. */
  get primary(): Key {
    return this.#all[0]
  }

  withId(id: Uint8Array): ReadonlyArray<Key> {
    return this.#all.filter((key) => key.id[0] === id[0] && key.id[1] === id[1])
  }

  replace(keys: Arr.NonEmptyReadonlyArray<Key>): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.#all = keys
      return Effect.all([...this.#watchers], { discard: true })
    })
  }

  /** Runs an effect now, and after each change of the keys until the scope closes. The effect must not wait. */
  watch(watcher: Effect.Effect<void>): Effect.Effect<void, never, Scope.Scope> {
    return Effect.andThen(addUntilClosed(this.#watchers, watcher), watcher)
  }
}
