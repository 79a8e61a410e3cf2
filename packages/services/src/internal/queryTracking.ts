/**
 * Lets a `Reactivity` rerun all its queries. Effect has no operation for this, so this file adds the key `everyQuery`
 * to each query.
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Reactivity from "effect/reactivity/Reactivity"

export type Keys = Parameters<Reactivity.Reactivity["invalidate"]>[0]

/** An invalidation of this key reruns all tracked queries. */
export const everyQuery = "@effect-gossip/services/everyQuery"

const tracked = (keys: Keys): Keys => Array.isArray(keys) ? [...keys, everyQuery] : { ...keys, [everyQuery]: [] }

const track = (reactivity: Reactivity.Reactivity) => {
  const { query, registerUnsafe, stream } = reactivity
  const tracking: Partial<Reactivity.Reactivity> = {
    query: (keys, effect) => query(tracked(keys), effect),
    registerUnsafe: (keys, handler) => registerUnsafe(tracked(keys), handler),
    stream: (keys, effect) => stream(tracked(keys), effect)
  }
  return Effect.acquireRelease(
    Effect.sync(() => Object.assign(reactivity, tracking)),
    () => Effect.sync(() => Object.assign(reactivity, { query, registerUnsafe, stream }))
  )
}

/**
 * Provides `Reactivity.layer`, and patches its instance in place. A wrapper would not work, because SQL clients and
 * atoms always use the instance of `Reactivity.layer` in their graph of layers.
 */
export const layer = Layer.provideMerge(Layer.effectDiscard(Reactivity.Reactivity.use(track)), Reactivity.layer)
