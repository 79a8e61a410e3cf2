/** HKDF with SHA-256 (RFC 5869). Effect's `Kdf` is asynchronous, but a datagram must be decrypted synchronously. */
import * as Bytes from "effect/Bytes"
import { toUtf8 } from "../base/bytes.ts"
import { sha256 } from "../base/sha256.ts"

const blockSize = 64

/** Pads the key to one block, and hashes it together with the message. */
const hashWithKey = (key: Uint8Array, padding: number, message: Uint8Array): Uint8Array => {
  const block = new Uint8Array(blockSize).fill(padding)
  key.forEach((byte, index) => block[index] = byte ^ padding)
  const words = sha256(Bytes.concat([block, message]))
  return new Uint8Array(32).map((_, index) => words[index >> 2]! >>> (24 - 8 * (index & 3)))
}

const hmac = (key: Uint8Array, message: Uint8Array) => hashWithKey(key, 0x5c, hashWithKey(key, 0x36, message))

/** Derives 32 bytes from a secret. `salt` has at most 64 bytes. */
export const hkdf = (secret: Uint8Array, info: string, salt: Uint8Array = new Uint8Array(0)): Uint8Array =>
  hmac(hmac(salt, secret), toUtf8(`${info}\x01`))
