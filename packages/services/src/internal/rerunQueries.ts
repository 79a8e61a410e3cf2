/**
 * Reruns all queries of a `Reactivity`. Effect has no operation for this. A wrapper cannot list the queries either,
 * because SQL clients and atoms register them directly at Effect's instance.
 */
import * as Effect from "effect/Effect"
import type * as Reactivity from "effect/reactivity/Reactivity"

type Handlers = ReadonlyMap<unknown, ReadonlySet<() => void>>

/**
 * Finds the private table of the handlers, by observing which map deletes a key. `Map.prototype.delete` is replaced for
 * one synchronous call, in which no application code runs.
 */
const findHandlers = (reactivity: Reactivity.Reactivity): Handlers | undefined => {
  const marker = "@effect-gossip/services/marker"
  const unregister = reactivity.registerUnsafe([marker], () => {})
  const original = Map.prototype.delete
  const found: Array<Handlers> = []
  Reflect.set(Map.prototype, "delete", function(this: Handlers, key: unknown) {
    if (key === marker && this.get(key) instanceof Set) found.push(this)
    return original.call(this, key)
  })
  try {
    unregister()
  } finally {
    Reflect.set(Map.prototype, "delete", original)
  }
  return found[0]
}

export const rerunQueries = (reactivity: Reactivity.Reactivity): Effect.Effect<void> => {
  let handlers: Handlers | undefined
  return Effect.suspend(() => {
    handlers ??= findHandlers(reactivity)
    if (handlers === undefined) {
      return Effect.logError("live queries may show old data: this runtime or version of Effect hides their list")
    }
    const all = new Set([...handlers.values()].flatMap((set) => Array.from(set)))
    return Effect.forEach(all, (run) => Effect.ignoreCause(Effect.sync(run), { log: "Warn" }), { discard: true })
  })
}
