/** A cache of prices whose entries last longer than any test. */
import { GossipPersistedCache } from "@effect-gossip/services"
import { Simulation } from "@effect-gossip/testkit"
import { Context, Effect, Layer, Schema } from "effect"
import { Persistable } from "effect/persistence"

/** The user is no part of the primary key. */
export class Price extends Persistable.Class<{ payload: { readonly id: string; readonly user?: unknown } }>()("Price", {
  primaryKey: ({ id }) => id.toLowerCase(),
  success: Schema.Int
}) {}

export class Database
  extends Context.Service<Database, { price: number; reads: number }>()("@effect-gossip/services/test/prices/Database")
{}

export const SharedDatabase = Simulation.shared(Layer.sync(Database, () => ({ price: 1, reads: 0 })))

/** Reads the price at once, and returns it after 50 ms. */
const lookup = (_: Price) =>
  Database.use((database) => {
    database.reads++
    return Effect.as(Effect.sleep(50), database.price)
  })

export class Prices extends Context.Service<Prices>()("@effect-gossip/services/test/prices", {
  make: (options: GossipPersistedCache.Options) =>
    GossipPersistedCache.make(lookup, {
      ...options,
      storeId: "p",
      timeToLive: () => "1 day",
      inMemoryTTL: () => "1 day"
    })
}) {}

export const get = (id: string = "tea", user?: unknown) => Prices.use((prices) => prices.get(new Price({ id, user })))
