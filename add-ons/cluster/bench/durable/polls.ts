/** Observes the operations with which a runner polls its store. */
import { EntityStore } from "@effect-gossip/cluster"
import { Context, Effect, Layer } from "effect"

export class Polls extends Context.Service<Polls, {
  /** Number of polls so far. */
  readonly count: () => number
  /** Runs the last poll for timers and the last one for expired rows again. */
  readonly repeat: Effect.Effect<void, EntityStore.EntityStoreError>
}>()("@effect-gossip/cluster/bench/durable/polls") {}

/** Wraps the store in the context. */
export const layer = Layer.effectContext(Effect.gen(function*() {
  const store = yield* EntityStore.EntityStore
  const last = new Map<string, Effect.Effect<unknown, EntityStore.EntityStoreError>>()
  let count = 0
  const observe = <A>(name: string, poll: Effect.Effect<A, EntityStore.EntityStoreError>) => {
    count++
    last.set(name, poll)
    return poll
  }
  // a runner rarely collects, so this operation needs a default
  last.set("collect", store.collect(1000))
  return Context.make(EntityStore.EntityStore, {
    ...store,
    due: (query) => observe("due", store.due(query)),
    collect: (limit) => observe("collect", store.collect(limit))
  }).pipe(Context.add(Polls, {
    count: () => count,
    repeat: Effect.suspend(() => Effect.all(last.values(), { discard: true }))
  }))
}))
