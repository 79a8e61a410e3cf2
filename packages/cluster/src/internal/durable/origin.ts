import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type { TimerCalls } from "./timerCalls.ts"

/** One run of a handler. The object is also its identity. */
export interface Run {
  /** The key of the entity, while this run is a call that holds the turn. */
  occupies: string | undefined
}

export interface Origin {
  readonly run?: Run
  readonly timer?: TimerCalls
  /** The idempotency key of `withKey`. */
  readonly key?: string
}

export const noOrigin: Origin = {}

/** Tells the state and the clients of entities on whose behalf a fiber runs. */
export const CurrentOrigin = Context.Reference<Origin>("@effect-gossip/cluster/CurrentOrigin", {
  defaultValue: () => noOrigin
})

/** Ends a call that would wait for the turn of its own caller. */
export const selfCall = (entity: string): Effect.Effect<never> =>
  Effect.die(new Error(`a handler of ${entity} calls its own entity, and would wait forever: use a timer`))
