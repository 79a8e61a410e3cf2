/** Implements the `Cipher` service (AES-256-GCM, X25519 and SHA-256) with `node:crypto`. */
import { type Cipher, type Keyed, type KeyPair, tagSize } from "@effect-gossip/core/Cipher"
import { Buffer } from "node:buffer"
import * as Crypto from "node:crypto"

const algorithm = "aes-256-gcm"

/** The bytes that precede the 32 bytes of an X25519 key in its DER encoding (RFC 8410). */
const privatePrefix = Buffer.from("302e020100300506032b656e04220420", "hex")
const publicPrefix = Buffer.from("302a300506032b656e032100", "hex")

/**
 * Returns the same memory as a plain `Uint8Array`. Callers expect `slice` to copy, but `slice` on a `Buffer` shares the
 * memory.
 */
const toBytes = (buffer: Buffer): Uint8Array => new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length)

// The result of `final` is ignored below, because GCM is a stream mode, in which `update` returns all bytes.
const withKey = (bytes: Uint8Array): Keyed => {
  const key = Crypto.createSecretKey(bytes)
  return {
    seal: (nonce, plaintext, aad) => {
      const cipher = Crypto.createCipheriv(algorithm, key, nonce)
      if (aad !== undefined) cipher.setAAD(aad)
      const ciphertext = cipher.update(plaintext)
      cipher.final()
      return [ciphertext, cipher.getAuthTag()]
    },
    open: (nonce, sealed, aad) => {
      const decipher = Crypto.createDecipheriv(algorithm, key, nonce, { authTagLength: tagSize })
      if (aad !== undefined) decipher.setAAD(aad)
      try {
        decipher.setAuthTag(sealed.subarray(-tagSize))
        const plaintext = decipher.update(sealed.subarray(0, -tagSize))
        decipher.final()
        return toBytes(plaintext)
      } catch {
        return undefined
      }
    }
  }
}

const keyPair = (bytes: Uint8Array): KeyPair => {
  const privateKey = Crypto.createPrivateKey({
    key: Buffer.concat([privatePrefix, bytes]),
    format: "der",
    type: "pkcs8"
  })
  const encoded = Crypto.createPublicKey(privateKey).export({ format: "der", type: "spki" })
  return {
    publicKey: toBytes(encoded).subarray(publicPrefix.length),
    sharedSecret: (peer) => {
      const publicKey = Crypto.createPublicKey({
        key: Buffer.concat([publicPrefix, peer]),
        format: "der",
        type: "spki"
      })
      try {
        const secret = toBytes(Crypto.diffieHellman({ privateKey, publicKey }))
        // Refuse a public key of low order, with which the shared secret would be known to everyone. Some runtimes
        // throw for such a key, and others return a secret of zeros.
        return Crypto.timingSafeEqual(secret, new Uint8Array(secret.length)) ? undefined : secret
      } catch {
        return undefined
      }
    }
  }
}

export const nativeCipher: Cipher["Service"] = {
  withKey,
  keyPair,
  sha256: (bytes) => toBytes(Crypto.createHash("sha256").update(bytes).digest())
}
