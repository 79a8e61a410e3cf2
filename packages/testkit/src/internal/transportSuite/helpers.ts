/**
 * Helpers for the tests of `TransportSuite`: test data and expected errors.
 */
import type { GossipError } from "@effect-gossip/core/Gossip"
import type { Packet } from "@effect-gossip/core/MemoryTransport"
import type { TransportError } from "@effect-gossip/core/Transport"
import type { NonEmptyReadonlyArray } from "effect/Array"
import * as Effect from "effect/Effect"
import type { Receiver } from "./peer.ts"
import { dutyOf, type Wait, waitFor } from "./waits.ts"

/** Returns pseudo-random bytes. */
export const pattern = (size: number, seed = 1): Uint8Array => {
  const bytes = new Uint8Array(size)
  let state = seed
  for (let i = 0; i < size; i++) {
    state = (Math.imul(state, 1664525) + 1013904223) | 0
    bytes[i] = state >>> 24
  }
  return bytes
}

export const bytes = (...values: ReadonlyArray<number>): Uint8Array => Uint8Array.from(values)

/** Returns the bytes as an array, so that a Buffer and a Uint8Array with the same bytes are equal. */
export const numbers = (bytes: Uint8Array): ReadonlyArray<number> => Array.from(bytes)

/** Waits for `count` packets. */
export const take = Effect.fnUntraced(function*(receiver: Receiver, count: number) {
  const packets: Array<Packet> = []
  while (packets.length < count) for (const packet of yield* waitFor("datagram", receiver.pull)) packets.push(packet)
  return packets as unknown as NonEmptyReadonlyArray<Packet>
})

/** Runs an effect that must fail, and returns the `reason` of its error. */
export const reasonOf = <A, R>(wait: Wait, effect: Effect.Effect<A, TransportError | GossipError, R>) =>
  waitFor(
    wait,
    Effect.matchEffect(effect, {
      onFailure: (error) => Effect.succeed(error.reason),
      onSuccess: () =>
        Effect.die(new Error(`The test expected a failure, but the operation succeeded. ${dutyOf(wait)}`))
    })
  )
