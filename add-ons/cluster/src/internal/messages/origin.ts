/**
 * The **origin** of a fiber says on whose behalf the fiber runs. It is part of the fiber's context, and has three uses:
 *
 * - All handlers of a durable entity share one `state` object. That object uses `run` to find the uncommitted changes
 *   of the current handler.
 * - A client uses `run` to refuse a call from a handler of `Room/lobby` to `Room/lobby`, which would deadlock.
 * - A client takes the idempotency key of a call from `key`, or else lets `timer` choose one.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"

/** One run of a handler. Runs are compared by the identity of this object. */
export interface Run {
  /**
   * The key of the entity that this run blocks, such as `Room/lobby`. It is `undefined` if the run blocks no entity.
   * That holds for a timer, and for a call after its handler has ended.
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
  /** Present in the handler of a timer, and in that of a call without `Rpc.fork`. */
  readonly run?: Run
  /** Present in the handler of a timer. */
  readonly timer?: CallingTimer
  /** The idempotency key of `DurableEntity.withKey`. */
  readonly key?: string
}

/** The origin of a fiber outside of all durable handlers, and without an idempotency key. */
export const noOrigin: Origin = {}

/** The origin of the current fiber. The `State` of an entity and the clients of entities read it. */
export const CurrentOrigin = Context.Reference<Origin>("@effect-gossip/cluster/CurrentOrigin", {
  defaultValue: () => noOrigin
})

/** Dies for a call from a handler to its own entity. The call and the handler would wait for each other forever. */
export const selfCall = (entity: string): Effect.Effect<never> =>
  Effect.die(new Error(`a handler of ${entity} calls its own entity, and would wait forever: use a timer`))
