/**
 * Encrypts and decrypts the bytes of a connection after its Noise handshake. This file does no I/O.
 *
 * The bytes travel in records. A record is a length of 2 bytes and an encrypted Noise message. It contains either data
 * or key proofs. A key proof shows that its sender holds a certain cluster key, without revealing that key. When the
 * key of the handshake is removed, the connection can stay open if the proofs show that both sides share another key.
 *
 * See "Records" and "Key proofs" in `packages/core/spec/protocol.md`.
 */
import { timingSafeEqual } from "effect/crypto/Mac"
import { ByteQueue } from "../../../internal/collections/byteQueue.ts"
import { tagSize } from "../../Cipher.ts"
import { derive, type Key, keySize, maxKeys } from "./clusterKeys.ts"
import type { Established, Role } from "./noise.ts"

/** The types of records. The type is the first byte of the plaintext. */
const types = { data: 0, keyProofs: 1 }

const lengthSize = 2

/** The largest message that Noise allows, in bytes. */
const maxMessageSize = 65_535

const maxBodySize = maxMessageSize - tagSize - 1

/** Holds a record during one synchronous call of the cipher. All connections share it, to avoid an allocation. */
const scratch = new Uint8Array(maxMessageSize)

/** Moves bytes from the queue into `scratch`, from `start` to `end`. Returns the first `end` bytes of `scratch`. */
const fillScratch = (queue: ByteQueue, start: number, end: number): Uint8Array => {
  for (let at = start; at < end;) {
    const piece = queue.takeUpTo(end - at)
    scratch.set(piece, at)
    at += piece.length
  }
  return scratch.subarray(0, end)
}

/** Removes `count` bytes from the queue and returns them. The result is valid only until the next use of `scratch`. */
const borrow = (queue: ByteQueue, count: number): Uint8Array => {
  if (count === 0) return scratch.subarray(0, 0)
  const first = queue.takeUpTo(count)
  if (first.length === count) return first
  scratch.set(first)
  return fillScratch(queue, first.length, count)
}

export class Records {
  readonly #noise: Established
  readonly #peerRole: Role
  readonly #unsealed = new ByteQueue()
  /** The length of the next message, if that length has already been read. */
  #length: number | undefined
  /** The keys that this side has last proven to the peer. */
  #proven: ReadonlyArray<Key>
  #peerProofs: Uint8Array

  /** @param key the key that both sides have proven in the handshake */
  constructor(noise: Established, key: Key) {
    this.#noise = noise
    this.#peerRole = noise.role === "initiator" ? "responder" : "initiator"
    this.#proven = [key]
    this.#peerProofs = this.#proofOf(key, this.#peerRole)
  }

  /** Returns the bytes to send: new proofs if the keys of this node have changed, and then the data. */
  seal(keys: ReadonlyArray<Key>, data: ReadonlyArray<Uint8Array>): Array<Uint8Array> {
    const output: Array<Uint8Array> = []
    if (!keys.every(({ fingerprint }) => this.#proven.some((key) => key.fingerprint === fingerprint))) {
      this.#proven = keys
      this.#append(output, types.keyProofs, keys.map((key) => this.#proofOf(key, this.#noise.role)))
    }
    this.#append(output, types.data, data)
    return output
  }

  /** Removes all whole records from the queue, and returns their data. Returns `undefined` for an invalid record. */
  open(received: ByteQueue): Array<Uint8Array> | undefined {
    const data: Array<Uint8Array> = []
    while (received.size >= (this.#length ?? lengthSize)) {
      const bytes = borrow(received, this.#length ?? lengthSize)
      if (this.#length === undefined) {
        this.#length = bytes[0]! << 8 | bytes[1]!
        continue
      }
      this.#length = undefined
      const plaintext = bytes.length > tagSize ? this.#noise.receiving.decrypt(bytes) : undefined
      if (plaintext === undefined) return undefined
      const body = plaintext.subarray(1)
      if (plaintext[0] === types.data) data.push(body)
      else if (plaintext[0] === types.keyProofs && body.length <= maxKeys * keySize) this.#peerProofs = body
      else return undefined
    }
    return data
  }

  /** Returns whether the peer has proven that it holds a key. */
  peerHolds(key: Key): boolean {
    const expected = this.#proofOf(key, this.#peerRole)
    for (let at = 0; at < this.#peerProofs.length; at += keySize) {
      if (timingSafeEqual(expected, this.#peerProofs.subarray(at, at + keySize))) return true
    }
    return false
  }

  // Derives the proof of a key. The proof depends on the handshake hash, so a peer cannot reuse a proof from another
  // connection. It also depends on the role, so a peer cannot send this node's own proof back.
  #proofOf(key: Key, role: Role): Uint8Array {
    return derive(key.secret, `${role} proof`, this.#noise.hash)
  }

  #append(output: Array<Uint8Array>, type: number, chunks: ReadonlyArray<Uint8Array>): void {
    const queue = this.#unsealed
    for (const chunk of chunks) {
      queue.push(chunk)
      // End the record after a large chunk. Otherwise the next large chunk would begin in this record, and the peer
      // would have to join it from two records.
      if (chunk.length > maxBodySize / 2) this.#drain(output, type)
    }
    this.#drain(output, type)
  }

  #drain(output: Array<Uint8Array>, type: number): void {
    const queue = this.#unsealed
    while (queue.size > 0) {
      scratch[0] = type
      const plaintext = fillScratch(queue, 1, 1 + Math.min(queue.size, maxBodySize))
      const length = plaintext.length + tagSize
      output.push(Uint8Array.of(length >> 8, length & 0xff), ...this.#noise.sending.encrypt(plaintext))
    }
  }
}
