/**
 * Synchronous Ed25519 signatures, as a service that `Identity.layer` requires.
 *
 * State machines cannot wait for the asynchronous functions of `effect/crypto`. `NodeSignatures.layer` from
 * `@effect-gossip/transport-udp` provides this service on Node, Bun and Deno. `SimulatedSignatures.layer` from the
 * testkit provides it in simulations.
 *
 * @since 0.1.0
 */
import * as Context from "effect/Context"

/**
 * A public key, and a function that signs with its private key.
 *
 * @category models
 * @since 0.1.0
 */
export interface KeyPair {
  /** The 32-byte public key. */
  readonly publicKey: Uint8Array
  /** Returns a signature of 64 bytes. The same message always has the same signature. */
  readonly sign: (message: Uint8Array) => Uint8Array
}

/**
 * Creates and verifies signatures.
 *
 * @category services
 * @since 0.1.0
 */
export class Signatures extends Context.Service<Signatures, {
  /** Derives a key pair from a private key of 32 bytes (RFC 8032). */
  readonly keyPair: (privateKey: Uint8Array) => KeyPair
  /** Returns whether a signature is valid. Returns false for a malformed key or signature, and never throws. */
  readonly verify: (publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array) => boolean
}>()("@effect-gossip/core/Signatures") {}
