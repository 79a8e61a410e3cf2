/**
 * The types that the tests of `TransportSuite` share: the argument of a test, and the function that registers a test.
 */
import type { Address } from "@effect-gossip/core/Address"
import type { GossipError } from "@effect-gossip/core/Gossip"
import type { TransportError } from "@effect-gossip/core/Transport"
import type * as Cause from "effect/Cause"
import type * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { SocketError } from "effect/socket/Socket"
import type { Peer } from "./peer.ts"

/** Options for a transport in a test. The transport may choose any value for an omitted option. */
export interface OpenOptions {
  /** Number of the transport in the test, from 0. Transports with different numbers need different addresses. */
  readonly index: number
  /** The address to open. A test sets this option to reuse the address of another transport, open or closed. */
  readonly address?: Address | undefined
  readonly maxDatagramSize?: number | undefined
}

/** Services for the tests. */
export interface Fixture {
  /** Opens a transport until the scope closes, at a new address unless the options contain one. */
  readonly open: (
    options?: Omit<OpenOptions, "index">
  ) => Effect.Effect<Peer, TransportError | GossipError, Scope.Scope>
  /** Opens a transport that connects without the handshake of the transport under test. */
  readonly openStranger: Effect.Effect<Peer, TransportError | GossipError, Scope.Scope> | undefined
  /** Starts a peer that never answers, and returns its address. */
  readonly openUnresponsive: Effect.Effect<Address, never, Scope.Scope>
  readonly unreachable: Address
  /** Waits until no message is in transit. */
  readonly settle: Effect.Effect<void>
  /** The time that `settle` waits, in milliseconds. */
  readonly settleTime: number
}

/** Registers a test. */
export type Register = (
  name: string,
  test: (
    fixture: Fixture
  ) => Effect.Effect<void, TransportError | GossipError | SocketError | Cause.TimeoutError, Scope.Scope>
) => void
