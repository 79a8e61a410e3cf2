/**
 * The entity store of a simulated process. All nodes share one store in memory, and reach it through a simulated link
 * that adds latency and outages.
 */
import * as SimulatedStore from "@effect-gossip/testkit/SimulatedStore"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { EntityStore, EntityStoreError, makeMemory } from "../../EntityStore.ts"

/** Connects to the store in the context. */
export const connect = Effect.gen(function*() {
  const server = yield* EntityStore
  const link = yield* SimulatedStore.link("entities")
  const call = <A>(operation: EntityStoreError["operation"], effect: Effect.Effect<A, EntityStoreError>) =>
    link(effect, (cause) => new EntityStoreError({ operation, cause }))

  return EntityStore.of({
    claim: (claims, owner) => call("claim", server.claim(claims, owner)),
    write: (writes) => call("write", server.write(writes)),
    receipts: (queries) => call("receipts", server.receipts(queries)),
    events: (query) => call("events", server.events(query)),
    due: (query) => call("due", server.due(query)),
    list: (query) => call("list", server.list(query)),
    collect: (limit) => call("collect", server.collect(limit)),
    inspect: (key) => call("inspect", server.inspect(key))
  })
})

export const layer = Layer.effect(EntityStore, connect).pipe(
  Layer.provide(Simulation.shared(Layer.effect(EntityStore, makeMemory)))
)
