/** The cluster keys of a node, and the rules for giving a key to a peer that has only an older one. */
import * as Arr from "effect/Array"
import * as Effect from "effect/Effect"
import * as Hex from "effect/encoding/Hex"
import * as Option from "effect/Option"
import * as Redacted from "effect/Redacted"
import * as Schema from "effect/Schema"
import { InvalidOption } from "../base/transportError.ts"
import { hkdf } from "./hkdf.ts"

export const keySize = 32

/** Maximum number of installed keys, and of removed keys that a node remembers. */
export const maxKeys = 8

export interface Key {
  /** 8 hexadecimal digits, which reveal nothing about the key. */
  readonly id: string
  readonly secret: Redacted.Redacted<Uint8Array>
  readonly isLeaked: boolean
}

export const makeKey = (secret: Uint8Array, isLeaked = false): Key => ({
  id: Hex.encode(hkdf(secret, "effect-gossip key id").subarray(0, 4)),
  secret: Redacted.make(secret),
  isLeaked
})

export type KeyTexts = Redacted.Redacted<string> | ReadonlyArray<Redacted.Redacted<string>>

/**
 * This schema accepts any value, because a validation error would print the secret keys. {@link parseKeys} checks the
 * keys.
 */
export const KeyTexts = Schema.declare((_input: unknown): _input is KeyTexts => true)

const leaked = "leaked:"

/**
 * Reads keys in base64. Commas or white space separate them, and `#` begins a comment. Error messages never contain a
 * key.
 */
export const parseKeys = Effect.fnUntraced(function*(input: KeyTexts) {
  const invalid = (problem: string) => new InvalidOption({ option: "keys", problem })
  const texts: ReadonlyArray<unknown> = Arr.ensure(input)
  if (!texts.every(Schema.is(Schema.Redacted(Schema.String)))) {
    return yield* invalid("expected Redacted texts, for example from Config.Redacted")
  }
  const keys: Array<Key> = []
  for (const word of texts.flatMap((text) => Redacted.value(text).replace(/#.*/g, "").match(/[^\s,]+/g) ?? [])) {
    const secret = Option.getOrUndefined(Schema.decodeOption(Schema.Uint8ArrayFromBase64)(word.replace(leaked, "")))
    if (secret?.length !== keySize) {
      return yield* invalid(
        `key ${keys.length + 1} is not 32 bytes in base64. Make a key with: openssl rand -base64 32`
      )
    }
    keys.push(makeKey(secret, word.includes(leaked)))
  }
  if (Arr.isArrayNonEmpty(keys) && keys.length <= maxKeys) return keys
  return yield* invalid(`got ${keys.length} keys, expected 1 to ${maxKeys}`)
})

export class ClusterKeys {
  /** The node accepts messages sealed with any of these keys, and seals with the first one. */
  installed: Arr.NonEmptyReadonlyArray<Key>
  /** Removed keys. A peer that still uses one of them is sent the primary key, up to the time in `until`. */
  #removed: ReadonlyArray<{ readonly key: Key; readonly until: number }> = []
  readonly #retention: number
  readonly #now: () => number

  constructor(installed: Arr.NonEmptyReadonlyArray<Key>, retention: number, now: () => number) {
    this.installed = installed
    this.#retention = retention
    this.#now = now
  }

  get primary(): Key {
    return this.installed[0]
  }

  get hasLeak(): boolean {
    return this.installed.some(({ isLeaked }) => isLeaked)
  }

  /** Whether this node gives keys to peers, and takes keys from them. */
  get sharesKeys(): boolean {
    return this.#retention > 0 && !this.hasLeak
  }

  has(id: string): boolean {
    return this.installed.some((key) => key.id === id)
  }

  /** Returns the remaining retention of a removed key in milliseconds, and 0 for all other keys. */
  retentionOf(id: string): number {
    return Math.max(0, (this.#removed.find(({ key }) => key.id === id)?.until ?? -Infinity) - this.#now())
  }

  /** The installed keys, and the removed keys whose retention period has not ended. */
  get readable(): ReadonlyArray<Key> {
    if (this.#removed.length === 0) return this.installed
    return [...this.installed, ...this.#removed.map(({ key }) => key).filter(({ id }) => this.retentionOf(id) > 0)]
  }

  replace(keys: Arr.NonEmptyReadonlyArray<Key>, retention = this.#retention): void {
    const hadLeak = this.hasLeak
    const former = this.installed.map((key) => ({ key, until: this.#now() + retention }))
    this.installed = keys
    this.#removed = [...former, ...this.#removed].filter(({ key }) => !this.has(key.id)).slice(0, maxKeys)
    // an attacker with a leaked key may also know the other keys that were in use at the same time
    if (hadLeak || this.hasLeak) this.#removed = this.#removed.map(({ key }) => ({ key, until: -Infinity }))
  }

  /** Installs a key, unless the node already has {@link maxKeys} keys. */
  install(key: Key): void {
    if (!this.has(key.id) && this.installed.length < maxKeys) this.replace(Arr.append(this.installed, key))
  }

  /** Makes a key the primary key, if it is installed. */
  use(id: string): void {
    const key = this.installed.find((key) => key.id === id)
    if (key !== undefined) this.replace([key, ...this.installed.filter((other) => other !== key)])
  }

  /** Removes a key, unless it is the primary key. */
  remove(id: string, retention = this.#retention): void {
    this.replace([this.primary, ...this.installed.slice(1).filter((key) => key.id !== id)], retention)
  }

  /**
   * Installs the primary key that a peer has sent.
   *
   * @param previous the key with which the peer has sealed its message
   * @param retention the remaining retention of `previous` at the peer, or 0 if the peer has not removed that key
   */
  accept(key: Key, previous: Key, retention: number): void {
    if (!this.sharesKeys || !this.has(previous.id) || this.#removed.some((each) => each.key.id === key.id)) return
    this.install(key)
    if (retention === 0) return
    if (this.primary.id === previous.id) this.use(key.id)
    this.remove(previous.id, Math.min(retention, this.#retention))
  }
}
