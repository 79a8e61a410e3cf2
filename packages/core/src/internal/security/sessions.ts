/**
 * Seals and opens envelopes, and decides whether an envelope is fresh.
 *
 * ```text
 *  0            8           14
 *  +------------+-----------+--------------+----------------+
 *  | session id | timestamp | ciphertext … | tag (16 bytes) |
 *  +------------+-----------+--------------+----------------+
 * ```
 *
 * A process has one session for each cluster key. HKDF derives the key of the session from the cluster key and the
 * random id. The timestamp is Unix time in microseconds, modulo 2^48. The timestamp grows with each envelope, so it
 * serves as the nonce. An odd timestamp marks a control message.
 */
import type { Clock } from "effect/Clock"
import * as Redacted from "effect/Redacted"
import type { Cipher, Keyed } from "../../Cipher.ts"
import { toText } from "../base/bytes.ts"
import { magic } from "../base/frame.ts"
import type { ClusterKeys, Key } from "./clusterKeys.ts"
import { hkdf } from "./hkdf.ts"
import { ReplayWindow } from "./replayWindow.ts"

const idSize = 8
const headerSize = 14

/** The number of bytes that an envelope adds. */
export const overhead = headerSize + 16

export const cookieSize = 8

/** The purpose is part of the nonce, so an envelope cannot be used for another purpose. */
const purposes = { datagram: 0, preamble: 1, request: 2, response: 3 }

export type Purpose = keyof typeof purposes

/** Largest accepted difference between a timestamp and the expected time, in microseconds. */
const tolerance = 30_000_000

/** Time within which a peer must answer a challenge, in microseconds. */
const challengeTimeout = 10_000_000

const timestamps = 2 ** 48

const maxSessions = 20_000

const noBytes = new Uint8Array(0)

interface OwnSession {
  readonly id: Uint8Array
  readonly cipher: Keyed
  /** The timestamp at time 0 of the monotonic clock. */
  readonly offset: number
  timestamp: number
}

/** The state of a peer's session. */
export interface Session {
  readonly key: Key
  readonly cipher: Keyed
  readonly windows: { [P in Purpose]?: ReplayWindow }
  /** The timestamp of the session at time 0 of this node's monotonic clock. Undefined until the session is accepted. */
  offset: number | undefined
  /** Envelopes older than this timestamp are refused, because this node may have received them before it restarted. */
  notBefore: number
  challenge: { readonly cookie: Uint8Array; readonly at: number } | undefined
}

/** An authentic envelope, which can still be a replay. */
export interface Opened {
  readonly session: Session
  readonly timestamp: number
  readonly isControl: boolean
  readonly plaintext: Uint8Array
}

/** `Unproven` and `StaleClock` mean that the sender must first answer a challenge. */
export type Freshness = "Fresh" | "Replay" | "Unproven" | "StaleClock"

export class Sessions {
  readonly #keys: ClusterKeys
  readonly #cipher: Cipher["Service"]
  readonly #clock: Clock
  readonly #seed: Uint8Array
  #draws = 0
  readonly #own = new WeakMap<Key, OwnSession>()
  readonly #peers = new Map<string, Session>()
  readonly #nonce = new Uint8Array(12)
  /** The replay windows cover all envelopes that have arrived since this time. */
  #completeSince: number

  /** @param seed secret random bytes, from which session ids and cookies are derived */
  constructor(keys: ClusterKeys, cipher: Cipher["Service"], clock: Clock, seed: Uint8Array) {
    this.#keys = keys
    this.#cipher = cipher
    this.#clock = clock
    this.#seed = seed
    this.#completeSince = this.#now()
  }

  #now(): number {
    return Math.floor(Number(this.#clock.monotonicTimeNanosUnsafe()) / 1000)
  }

  #wallClock(): number {
    return (Math.floor(this.#clock.currentTimeMillisUnsafe() * 1000) % timestamps + timestamps) % timestamps
  }

  #random(size: number): Uint8Array {
    return hkdf(this.#seed, `draw ${this.#draws++}`).subarray(0, size)
  }

  #cipherOf({ secret }: Key, id: Uint8Array): Keyed {
    return this.#cipher.withKey(hkdf(Redacted.value(secret), "effect-gossip session 1", id))
  }

  #nonceOf(purpose: Purpose, timestamp: number): Uint8Array {
    this.#nonce[0] = purposes[purpose]
    writeTimestamp(this.#nonce, 6, timestamp)
    return this.#nonce
  }

  // ---------------------------------------------------------------------------
  // sealing
  // ---------------------------------------------------------------------------

  seal(key: Key, purpose: Purpose, plaintext: Uint8Array, aad: Uint8Array = noBytes, isControl = false): Uint8Array {
    const session = this.#advance(key)
    const timestamp = session.timestamp + (isControl ? 1 : 0)
    const envelope = new Uint8Array(overhead + plaintext.length)
    envelope.set(session.id)
    writeTimestamp(envelope, idSize, timestamp)
    envelope.set(session.cipher.seal(this.#nonceOf(purpose, timestamp), plaintext, aad), headerSize)
    return envelope
  }

  /** Returns the session for a key, with a new even timestamp. Starts a new session if the wall clock has jumped. */
  #advance(key: Key): OwnSession {
    const now = this.#now()
    const wallClock = this.#wallClock()
    const session = this.#own.get(key)
    if (session !== undefined) {
      session.timestamp = Math.max(session.timestamp + 2, even(session.offset + now))
      if (session.timestamp < timestamps && Math.abs(session.timestamp - wallClock) < tolerance / 2) return session
    }
    let id = this.#random(idSize)
    // the id must not begin with the magic byte, which marks a datagram as unsealed
    while (id[0] === magic) id = this.#random(idSize)
    const started = { id, cipher: this.#cipherOf(key, id), offset: wallClock - now, timestamp: even(wallClock) }
    this.#own.set(key, started)
    return started
  }

  // ---------------------------------------------------------------------------
  // opening
  // ---------------------------------------------------------------------------

  /**
   * Returns `undefined` unless the envelope is authentic. A forged envelope changes no state.
   *
   * @param key the cluster key of the envelope. Default: the function tries all readable keys
   */
  open(purpose: Purpose, envelope: Uint8Array, aad: Uint8Array = noBytes, key?: Key): Opened | undefined {
    if (envelope.length < overhead) return undefined
    const id = envelope.subarray(0, idSize)
    const timestamp = readTimestamp(envelope, idSize)
    const nonce = this.#nonceOf(purpose, timestamp)
    // the name contains the key, so that the owner of a removed key cannot occupy the id of another session
    const nameFor = (key: Key) => key.id + toText(id)
    const keys = key === undefined ? this.#keys.readable : [key]
    // try a known session first, because each other attempt derives a key
    const rank = (key: Key) => this.#peers.has(nameFor(key)) ? 0 : 1
    for (const candidate of keys.length === 1 ? keys : keys.toSorted((a, b) => rank(a) - rank(b))) {
      const name = nameFor(candidate)
      const known = this.#peers.get(name)
      const cipher = known?.cipher ?? this.#cipherOf(candidate, id)
      const plaintext = cipher.open(nonce, envelope.subarray(headerSize), aad)
      if (plaintext === undefined) continue
      const session = known ?? this.#add(name, candidate, cipher)
      return { session, timestamp, isControl: timestamp % 2 === 1, plaintext }
    }
    return undefined
  }

  #add(name: string, key: Key, cipher: Keyed): Session {
    if (this.#peers.size >= maxSessions) {
      // too many sessions: forget them all, as if this node had restarted
      this.#peers.clear()
      this.#completeSince = this.#now()
    }
    const session = { key, cipher, windows: {}, offset: undefined, notBefore: Infinity, challenge: undefined }
    this.#peers.set(name, session)
    return session
  }

  // ---------------------------------------------------------------------------
  // freshness
  // ---------------------------------------------------------------------------

  /** Checks an envelope, and records it if it is fresh. */
  admit(purpose: Purpose, { session, timestamp }: Opened): Freshness {
    const now = this.#now()
    const offset = session.offset ?? this.#wallClock() - now
    if (Math.abs(timestamp - offset - now) > tolerance) return "StaleClock"
    if (session.offset === undefined) {
      // the clock of the peer may be ahead, so envelopes up to this timestamp may have been sent before this node began
      // to track replays
      const notBefore = offset + this.#completeSince + tolerance
      if (timestamp < notBefore || now < this.#completeSince + tolerance) return "Unproven"
      session.offset = offset
      session.notBefore = notBefore
    }
    const window = session.windows[purpose] ??= new ReplayWindow()
    return timestamp >= session.notBefore && window.accept(timestamp) ? "Fresh" : "Replay"
  }

  /** Returns the cookie that the peer must send back to prove that it is running now. */
  challenge(session: Session): Uint8Array {
    const now = this.#now()
    if (session.challenge === undefined || now - session.challenge.at > challengeTimeout) {
      session.challenge = { cookie: this.#random(cookieSize), at: now }
    }
    return session.challenge.cookie
  }

  /** Checks the answer to a challenge. A correct answer tells this node the clock offset of the peer's session. */
  prove({ session, timestamp }: Opened, cookie: Uint8Array): void {
    const now = this.#now()
    const { challenge } = session
    if (challenge === undefined || now - challenge.at > challengeTimeout) return
    if (toText(challenge.cookie) !== toText(cookie)) return
    // the peer sealed its answer after `challenge.at`, so envelopes from `notBefore` onwards were sealed after
    // `completeSince`
    if (session.offset === undefined) session.notBefore = timestamp - (challenge.at - this.#completeSince)
    session.offset = timestamp - now
    session.challenge = undefined
  }
}

const even = (value: number): number => value - value % 2

const writeTimestamp = (bytes: Uint8Array, at: number, timestamp: number): void => {
  for (let i = at + 5, rest = timestamp; i >= at; i--, rest = Math.floor(rest / 256)) bytes[i] = rest % 256
}

const readTimestamp = (bytes: Uint8Array, at: number): number => {
  let timestamp = 0
  for (let i = at; i < at + 6; i++) timestamp = timestamp * 256 + bytes[i]!
  return timestamp
}
