/** Wraps a `Transport` so that a test can send datagrams as effects, and read received datagrams from a queue. */
import type { Packet } from "@effect-gossip/core/MemoryTransport"
import { type Transport, TransportError } from "@effect-gossip/core/Transport"
import type { NonEmptyReadonlyArray } from "effect/Array"
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import type * as Scope from "effect/Scope"

/** Datagrams that a {@link Peer} has received. */
export interface Receiver {
  /** Returns all datagrams since the last call, or waits for the next one. */
  readonly pull: Effect.Effect<NonEmptyReadonlyArray<Packet>>
}

/** A transport for tests. Sending is an effect, and received datagrams wait in a queue. */
export interface Peer extends Omit<Transport["Service"], "send" | "listen"> {
  readonly send: (to: Packet["from"], datagram: Uint8Array) => Effect.Effect<void, TransportError>
  readonly datagrams: Effect.Effect<Receiver, TransportError, Scope.Scope>
}

/** Wraps a transport for a test. */
export const peer = (transport: Transport["Service"]): Peer => ({
  ...transport,
  send: (to, datagram) =>
    Effect.suspend(() => {
      const reason = transport.send(to, datagram)
      return reason === undefined ? Effect.void : Effect.fail(new TransportError({ reason }))
    }),
  datagrams: Effect.gen(function*() {
    const queue = yield* Queue.unbounded<Packet>()
    yield* transport.listen((from, payload) => Queue.offerUnsafe(queue, { from, payload }))
    return { pull: Queue.takeAll(queue) }
  })
})
