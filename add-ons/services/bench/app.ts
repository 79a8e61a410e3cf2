/** One process of `pnpm add-ons bench services`: a rate limit, a cache and a live query. A file serves as the database. */
import { Gossip, Swim } from "@effect-gossip/core"
import { GossipPersistedCache, GossipPersistence, GossipRateLimiter, GossipReactivity } from "@effect-gossip/services"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Config, Effect, Layer, Schema, Stream } from "effect"
import { HttpRouter, HttpServerResponse } from "effect/http"
import { Persistable, PersistedCache, Persistence, RateLimiter } from "effect/persistence"
import { Reactivity } from "effect/reactivity"
import { readFileSync } from "node:fs"
import { createServer } from "node:http"
import { cpuMillis } from "../../../lab/src/shared/usage.ts"
import { layerRedis } from "./settings.ts"

const env = Effect.runSync(Config.all({
  setup: Config.Literals(["memory", "gossip", "redis"], "SETUP"),
  limit: Config.Int("LIMIT"),
  database: Config.String("DATABASE"),
  redis: Config.String("REDIS_URL"),
  port: Config.Int("GOSSIP_PORT")
}))

/** The layers that the bench compares. */
export type Setup = typeof env.setup

class Price extends Persistable.Class()("Price", { primaryKey: () => "price", success: Schema.Int }) {}

const read = Effect.sync(() => Number(readFileSync(env.database, "utf8")))
const cacheArguments = [(_: Price) => read, { storeId: "prices", timeToLive: () => "1 hour" as const }] as const

const route = <E>(name: string, handle: (key: string) => Effect.Effect<unknown, E>) =>
  HttpRouter.add(
    "GET",
    `/${name}/:key`,
    Effect.flatMap(
      HttpRouter.params,
      ({ key = "" }) => Effect.flatMap(Effect.orDie(handle(key)), HttpServerResponse.json)
    )
  )

const application = <R>(makeCache: Effect.Effect<PersistedCache.PersistedCache<Price>, never, R>) =>
  Layer.unwrap(Effect.gen(function*() {
    const limiter = yield* RateLimiter.RateLimiter
    const reactivity = yield* Reactivity.Reactivity
    const cache = yield* makeCache
    let live = 0
    yield* Effect.forkScoped(
      Stream.runForEach(reactivity.stream(["price"], read), (price) => Effect.sync(() => live = price))
    )

    /** Returns 1 if the request is admitted, and otherwise 0. */
    const consume = (key: string) =>
      limiter.consume({ key, limit: env.limit, window: "1 hour" }).pipe(
        Effect.timeout("10 seconds"),
        Effect.match({ onSuccess: () => 1, onFailure: () => 0 })
      )

    const routes = Layer.mergeAll(
      route("consume", consume),
      // returns the mean time of 1000 calls of the limiter, in milliseconds
      route(
        "latency",
        Effect.fnUntraced(function*() {
          const startedAt = performance.now()
          for (let index = 0; index < 1000; index++) yield* consume(crypto.randomUUID())
          return (performance.now() - startedAt) / 1000
        })
      ),
      route("cpu", () => Effect.sync(() => 1000 * cpuMillis())),
      route("cache", () => cache.get(new Price())),
      route("query", () => Effect.sync(() => live)),
      route("invalidate", () => Effect.as(reactivity.mutation(["price"], cache.invalidate(new Price())), 0))
    )
    return HttpRouter.serve(routes, { disableLogger: true })
  })).pipe(Layer.provide([RateLimiter.layer, NodeHttpServer.layer(createServer, { host: "127.0.0.1", port: 0 })]))

const setups: Record<Setup, Layer.Layer<never, Error>> = {
  memory: application(PersistedCache.make(...cacheArguments)).pipe(
    Layer.provide([Reactivity.layer, RateLimiter.layerStoreMemory, Persistence.layerMemory])
  ),
  redis: application(PersistedCache.make(...cacheArguments)).pipe(
    Layer.provide([Reactivity.layer, RateLimiter.layerStoreRedis(), Persistence.layerRedis]),
    Layer.provide(layerRedis(env.redis))
  ),
  gossip: application(GossipPersistedCache.make(...cacheArguments)).pipe(
    Layer.provide([GossipReactivity.layer, GossipRateLimiter.layerStore, GossipPersistence.layer]),
    Gossip.provideNode(Gossip.layerFromEnv()),
    Layer.provide([Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: env.port })])
  )
}

NodeRuntime.runMain(Layer.launch(setups[env.setup]))
