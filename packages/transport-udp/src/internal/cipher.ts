/** ChaCha20-Poly1305 of `node:crypto`. */
import { type Cipher, type Keyed, portable } from "@effect-gossip/core/Cipher"
import { Buffer } from "node:buffer"
import { createCipheriv, createDecipheriv, createSecretKey, getCiphers } from "node:crypto"

const algorithm = "chacha20-poly1305"
const options = { authTagLength: 16 }

const withKey = (bytes: Uint8Array): Keyed => {
  const key = createSecretKey(bytes)
  return {
    seal: (nonce, plaintext, aad) => {
      const cipher = createCipheriv(algorithm, key, nonce, options)
      if (aad.length > 0) cipher.setAAD(aad, { plaintextLength: plaintext.length })
      return Buffer.concat([cipher.update(plaintext), cipher.final(), cipher.getAuthTag()])
    },
    open: (nonce, sealed, aad) => {
      const plaintextLength = sealed.length - options.authTagLength
      const decipher = createDecipheriv(algorithm, key, nonce, options)
      if (aad.length > 0) decipher.setAAD(aad, { plaintextLength })
      decipher.setAuthTag(sealed.subarray(plaintextLength))
      const start = decipher.update(sealed.subarray(0, plaintextLength))
      try {
        const rest = decipher.final()
        const plaintext = rest.length === 0 ? start : Buffer.concat([start, rest])
        // return no Buffer, because its `slice` does not copy
        return new Uint8Array(plaintext.buffer, plaintext.byteOffset, plaintext.length)
      } catch {
        return undefined
      }
    }
  }
}

/** The cipher of the runtime. Some versions of Bun and Deno lack the algorithm, and get the portable cipher. */
export const nativeCipher: Cipher["Service"] = getCiphers().includes(algorithm) ? { withKey } : portable
