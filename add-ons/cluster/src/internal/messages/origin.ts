/**
 * The origin of a fiber says on whose behalf it runs: for which run of a handler, for which timer, and with which
 * idempotency key.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"

/** One run of a handler. Runs are compared by the identity of this object. */
export interface Run {
  /**
   * The key of the entity that this run blocks. It is set while the handler of a call runs, and is `undefined` for a
   * timer.
   */
  occupies: string | undefined
}

/** The attempt of a timer, through which all calls of that attempt pass. */
export interface CallingTimer {
  /** Makes a call that already has an idempotency key. */
  run<A, E>(call: Effect.Effect<A, E>): Effect.Effect<A, E>
  /** Makes a call with an idempotency key that the timer chooses. */
  runWithKey<A, E>(entity: string, tag: string, send: (key: string) => Effect.Effect<A, E>): Effect.Effect<A, E>
}

export interface Origin {
  readonly run?: Run
  readonly timer?: CallingTimer
  /** The idempotency key of `withKey`. */
  readonly key?: string
}

export const noOrigin: Origin = {}

/** The origin of the current fiber. The `State` of an entity and the clients of entities read it. */
export const CurrentOrigin = Context.Reference<Origin>("@effect-gossip/cluster/CurrentOrigin", {
  defaultValue: () => noOrigin
})

/** Dies for a call from a handler to its own entity. The call and the handler would wait for each other forever. */
export const selfCall = (entity: string): Effect.Effect<never> =>
  Effect.die(new Error(`a handler of ${entity} calls its own entity, and would wait forever: use a timer`))
