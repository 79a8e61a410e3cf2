/**
 * ChaCha20-Poly1305 (RFC 8439) as synchronous functions, for `SealedTransport`.
 *
 * **When to use**
 *
 * Most applications do not need this module. `UdpTransport.layer` provides the runtime's native cipher. Without this
 * service, a node uses {@link portable}.
 *
 * @since 0.1.0
 */
import * as Context from "effect/Context"
import { chacha20Poly1305 } from "effect/crypto/Aead"

/**
 * A cipher that is bound to a key. A nonce has 12 bytes. The tag also authenticates `aad`, the additional data.
 *
 * @category models
 * @since 0.1.0
 */
export interface Keyed {
  /** Returns the ciphertext, followed by a 16-byte authentication tag. */
  readonly seal: (nonce: Uint8Array, plaintext: Uint8Array, aad: Uint8Array) => Uint8Array
  /** Returns the plaintext, or `undefined` if the tag is wrong. `sealed` has at least 16 bytes. */
  readonly open: (nonce: Uint8Array, sealed: Uint8Array, aad: Uint8Array) => Uint8Array | undefined
}

/**
 * An implementation of ChaCha20-Poly1305.
 *
 * @category services
 * @since 0.1.0
 */
export class Cipher extends Context.Service<Cipher, {
  /** Returns a cipher for a 32-byte key. */
  readonly withKey: (key: Uint8Array) => Keyed
}>()("@effect-gossip/core/Cipher") {}

/**
 * Effect's implementation in TypeScript, which runs everywhere.
 *
 * @category constructors
 * @since 0.1.0
 */
export const portable: Cipher["Service"] = {
  withKey: (key) => {
    const { decrypt, encrypt } = chacha20Poly1305.implementation!
    return {
      seal: (nonce, plaintext, aad) => encrypt(key, nonce, plaintext, aad),
      open: (nonce, sealed, aad) => decrypt(key, nonce, sealed, aad)
    }
  }
}
