/** The parts of both nodes: the shared data, its listeners, the cache and a live query. */
import { Crdt, Presence, ReplicatedCrdt, ReplicatedMap, Topic } from "@effect-gossip/core"
import { LocalNode } from "@effect-gossip/core/LocalNode"
import { GossipPersistedCache, GossipPersistence, GossipRateLimiter } from "@effect-gossip/services"
import { Context, Effect, Layer, LayerMap, Schema, Stream } from "effect"
import { Persistable, RateLimiter } from "effect/persistence"
import { SqlClient } from "effect/sql"
import { report } from "./witness.ts"

const entry = { key: Schema.String, value: Schema.String }

export class News extends Topic.Service<News>()("shop/News", { payload: Schema.String }) {}
export class Chat extends Topic.Service<Chat>()("shop/Chat", { payload: Schema.String }) {}
export class Themes extends ReplicatedMap.Service<Themes>()("shop/Themes", entry) {}
export class Hits extends ReplicatedCrdt.Service<Hits>()("shop/Hits", { crdt: Crdt.GCounter }) {}
export class Online extends Presence.Service<Online>()("shop/Online", entry) {}
export class Wishes extends ReplicatedMap.Service<Wishes>()("shop/Wishes", entry) {}

/** Opens `Wishes` at its first use, as an application does that has a map for each tenant. */
export class OnDemand extends LayerMap.Service<OnDemand>()("shop/OnDemand", {
  lookup: (_: "wishes") => Wishes.layer,
  idleTimeToLive: "1 hour"
}) {}

export class PriceOf extends Persistable.Class<{ payload: { readonly product: string } }>()("PriceOf", {
  primaryKey: ({ product }) => product,
  success: Schema.Int
}) {}

const loadPrice = Effect.fnUntraced(function*({ product }: PriceOf) {
  const sql = yield* SqlClient.SqlClient
  const [row] = yield* sql<{ price: number }>`SELECT price FROM prices WHERE product = ${product}`
  return row!.price
}, Effect.orDie)

export class Prices extends Context.Service<Prices>()("@effect-gossip/add-ons/tests/webApplication/shared/Prices", {
  make: GossipPersistedCache.make(loadPrice, {
    storeId: "prices",
    inMemoryTTL: () => "1 hour",
    timeToLive: () => "1 hour"
  })
}) {}

const Listeners = Layer.effectDiscard(Effect.gen(function*() {
  const { id } = yield* LocalNode
  const hear = (event: string) => report(`${event} at ${id}`)

  yield* (yield* News).listen({ onMessage: ({ payload }) => hear(`news of ${payload}`), onGap: () => Effect.void })
  yield* (yield* Themes).listen((change) => change._tag === "Set" ? hear(`theme of ${change.key}`) : Effect.void)
  yield* (yield* Hits).listen((hits) => hear(`${hits} hits`))
  yield* (yield* Online).listen((change) => change._tag === "Joined" ? hear(`${change.key} online`) : Effect.void)

  const sql = yield* SqlClient.SqlClient
  const orders = sql<{ customer: string }>`SELECT customer FROM orders ORDER BY customer`
  // The query itself reports, because a mutation could run it in the fiber of its request.
  const query = Effect.tap(orders, (rows) => hear(`orders of [${rows.map(({ customer }) => customer)}]`))
  yield* Effect.forkScoped(Stream.runDrain(sql.reactive(["orders"], query)))
}))

export const Shared = Layer.provideMerge(Listeners, [
  Layer.mergeAll(News.layer, Chat.layer, Themes.layer, Hits.layer, Online.layer, OnDemand.layer),
  Layer.provide(Layer.effect(Prices, Prices.make), GossipPersistence.layer),
  Layer.provide(RateLimiter.layer, GossipRateLimiter.layerStore)
])
