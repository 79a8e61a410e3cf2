// The types of this module name `node:net`. Since TypeScript 6, a project loads the types of Node only on request.
/// <reference types="node" preserve="true" />
/**
 * The TCP half of `UdpTransport`: a server, and connections that follow the rules of `Transport.Connection`.
 *
 * **When to use**
 *
 * Use it to build a transport that runs its own protocol over TCP, as `TlsTransport` does.
 *
 * **Details**
 *
 * An accepted socket counts as an unfinished handshake until you call `admit` or `open`, so run your handshake first.
 * The TCP endpoint resets the socket and interrupts its handler after 10 seconds, or earlier if there are too many
 * unfinished handshakes (`Transport.HandshakeLimit`).
 *
 * @stability unstable
 * @since 0.1.0
 */

import type { Address } from "@effect-gossip/core/Address"
import { Cipher } from "@effect-gossip/core/Cipher"
import type {
  Closed,
  Connection,
  HandshakeLimit,
  NotBound,
  NotConnected,
  Transport,
  TransportError,
  UnknownHost,
  Unreachable
} from "@effect-gossip/core/Transport"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Result from "effect/Result"
import type * as Scope from "effect/Scope"
import type * as Net from "node:net"
import * as Bind from "./internal/bind.ts"
import { nativeCipher } from "./internal/cipher.ts"
import * as Endpoint from "./internal/endpoint.ts"
import type { Options } from "./UdpTransport.ts"

/**
 * The decoded options of `UdpTransport` that apply to TCP.
 *
 * @category options
 * @since 0.1.0
 */
export type Settings = Pick<typeof Options.Type, "host" | "port" | "advertise" | "maxInboundConnections">

/**
 * A connected socket from which nothing has been read.
 *
 * @category models
 * @since 0.1.0
 */
export interface TcpSocket {
  readonly raw: Net.Socket
  /** Declares that all bytes now pass through `stream`, which runs over `raw`. */
  wrap(stream: Net.Socket): void
  /** Declares that the peer has finished the handshake. */
  admit(): void
  /** Whether the endpoint has reset the socket, because the peer had not finished the handshake. */
  readonly isHandshakeAborted: boolean
  /** Calls `admit`, begins to read, and returns the connection. Call it at most once. */
  open(): Connection
  /** Sends a TCP reset, and discards the unsent bytes. */
  reset(): void
}

/**
 * The operations have the same rules and errors as those of a `Transport`.
 *
 * @category models
 * @since 0.1.0
 */
export interface TcpEndpoint extends Pick<Transport["Service"], "address" | "reach" | "resolve"> {
  readonly connect: (to: Address) => Effect.Effect<TcpSocket, TransportError<NotConnected>, Scope.Scope>
  readonly accept: (
    handler: (from: Address, socket: TcpSocket) => Effect.Effect<void>
  ) => Effect.Effect<void, TransportError<Closed>, Scope.Scope>
  /**
   * Limits the number and the duration of unfinished handshakes. `open` ends the endpoint's own supervision of a
   * socket, so if your handshake takes place after `open`, run it with `handshakes.run`.
   */
  readonly handshakes: HandshakeLimit
  /** Returns the reason why the endpoint can never connect to an address, or `undefined`. */
  readonly checkRoute: (to: Address) => Unreachable | undefined
  readonly isClosed: () => boolean
  /** Runs an effect, but fails with `Closed` as soon as the endpoint closes. */
  readonly orClosed: <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.Effect<A, E | TransportError<Closed>, R>
}

/**
 * Opens a TCP server until the scope closes. Fails like `UdpTransport.make`.
 *
 * @category constructors
 * @since 0.1.0
 */
export const make = (
  settings: Settings
): Effect.Effect<TcpEndpoint, TransportError<NotBound | UnknownHost>, Scope.Scope> =>
  Effect.map(Endpoint.make(settings, Bind.bindTcp), ({ endpoint, routing, shutdown }) => ({
    ...endpoint,
    checkRoute: (to) => Result.getOrUndefined(Result.flip(routing.route(to))),
    isClosed: shutdown.begun,
    orClosed: shutdown.orClosed
  }))

/**
 * Provides the fast `Cipher` of the runtime. A node also uses it to hash messages.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerCipher: Layer.Layer<Cipher> = Layer.succeed(Cipher, nativeCipher)
