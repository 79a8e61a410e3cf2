/**
 * A fast imitation of Ed25519 for simulations. Keys and signatures have their real sizes.
 *
 * **Gotchas**
 *
 * Never use this module in production. A signature is only a hash of the public key and the message, so it stops only
 * those attackers that sign through the `Signatures` service.
 *
 * @since 0.1.0
 */
import { Signatures } from "@effect-gossip/core/Signatures"
import * as Layer from "effect/Layer"

/** Expands a 64-bit hash of the parts to `size` bytes. */
const digest = (size: number, ...parts: ReadonlyArray<Uint8Array>): Uint8Array => {
  let low = 0x811c9dc5
  let high = 0x9e3779b9
  const absorb = (value: number) => {
    low = Math.imul(low ^ value, 0x85ebca6b)
    low ^= low >>> 15
    high = Math.imul(high ^ low, 0xc2b2ae35)
    high ^= high >>> 13
    return high
  }
  for (const part of parts) {
    absorb(part.length)
    for (const byte of part) absorb(byte)
  }
  return new Uint8Array(size).map((_, index) => absorb(index))
}

/**
 * Provides `Signatures` for `Identity.layer`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer: Layer.Layer<Signatures> = Layer.succeed(Signatures, {
  keyPair: (privateKey) => {
    const publicKey = digest(32, privateKey)
    return { publicKey, sign: (message) => digest(64, publicKey, message) }
  },
  verify: (publicKey, message, signature) =>
    signature.length === 64 && digest(64, publicKey, message).every((byte, index) => byte === signature[index])
})
