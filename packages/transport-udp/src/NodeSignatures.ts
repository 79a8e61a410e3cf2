/**
 * Ed25519 signatures from `node:crypto`, for `Identity.layer`. This module works on Node, Bun and Deno.
 *
 * @since 0.1.0
 */
import { type KeyPair, Signatures } from "@effect-gossip/core/Signatures"
import * as Layer from "effect/Layer"
import { Buffer } from "node:buffer"
import * as Crypto from "node:crypto"

/** The bytes that come before an Ed25519 private key in PKCS #8 (RFC 8410). */
const privateKeyPrefix = Buffer.from("302e020100300506032b657004220420", "hex")

const keyPair = (privateKey: Uint8Array): KeyPair => {
  const der = Buffer.concat([privateKeyPrefix, privateKey])
  const key = Crypto.createPrivateKey({ key: der, format: "der", type: "pkcs8" })
  return {
    publicKey: new Uint8Array(Buffer.from(key.export({ format: "jwk" }).x!, "base64url")),
    sign: (message) => new Uint8Array(Crypto.sign(null, message, key))
  }
}

/** Maximum number of cached public keys. Importing a key takes more than half as long as verifying a signature. */
const maxKeys = 1024

const makeVerify = (): Signatures["Service"]["verify"] => {
  const keys = new Map<string, Crypto.KeyObject>()
  return (publicKey, message, signature) => {
    const x = Buffer.from(publicKey).toString("base64url")
    try {
      if (!keys.has(x)) {
        if (keys.size === maxKeys) keys.clear()
        // OpenSSL imports a key faster from JWK than from DER
        keys.set(x, Crypto.createPublicKey({ key: { kty: "OKP", crv: "Ed25519", x }, format: "jwk" }))
      }
      return Crypto.verify(null, message, keys.get(x)!, signature)
    } catch {
      return false
    }
  }
}

/**
 * Provides `Signatures`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer: Layer.Layer<Signatures> = Layer.sync(Signatures, () => ({ keyPair, verify: makeVerify() }))
