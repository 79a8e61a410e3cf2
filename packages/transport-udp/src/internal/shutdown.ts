/**
 * Notifies the fibers that use a transport when it closes.
 */
import type { Closed, TransportError } from "@effect-gossip/core/Transport"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as errors from "./errors.ts"

export interface Shutdown {
  readonly begun: () => boolean
  readonly begin: Effect.Effect<void>
  /**
   * Runs an effect until the transport closes. The effect is then interrupted, and the result is the error `Closed`.
   */
  readonly orClosed: <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.Effect<A, E | TransportError<Closed>, R>
}

export const make = (): Shutdown => {
  const signal = Deferred.makeUnsafe<never, TransportError<Closed>>()
  let begun = false
  return {
    begun: () => begun,
    begin: Effect.suspend(() => {
      begun = true
      return Deferred.fail(signal, errors.closed())
    }),
    orClosed: (effect) =>
      Effect.suspend(() => begun ? Effect.fail(errors.closed()) : Effect.raceFirst(effect, Deferred.await(signal)))
  }
}
