/** One process of `pnpm add-ons bench services --only limiter`. */
import { Gossip, Readiness, Swim } from "@effect-gossip/core"
import { GossipRateLimiter } from "@effect-gossip/services"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { Config, Effect, Layer, ManagedRuntime } from "effect"
import { RateLimiter } from "effect/persistence"
import { layerRedis } from "./settings.ts"

export interface Order {
  readonly name: string
  readonly keys: number
  readonly callers: number
  readonly millis: number
}

export interface Report {
  readonly checks: number
  readonly perSecond: number
  /** The sum of the stored counts of all keys, after the run. */
  readonly counted: number
}

const env = Effect.runSync(Config.all({
  setup: Config.Literals(["gossip", "redis"], "SETUP"),
  redis: Config.String("REDIS_URL"),
  port: Config.Int("GOSSIP_PORT")
}))

const store: Layer.Layer<RateLimiter.RateLimiterStore, Error> = env.setup === "redis"
  ? Layer.provide(RateLimiter.layerStoreRedis(), layerRedis(env.redis))
  : Layer.effectDiscard(Readiness.Readiness.use((readiness) => readiness.await)).pipe(
    Layer.provideMerge(GossipRateLimiter.layerStore),
    Layer.provide(Gossip.layerFromEnv()),
    Layer.provide([Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: env.port })])
  )

const limit = 36_000_000

const run = Effect.fnUntraced(function*({ callers = 1, keys = 0, millis = 0, name }: Partial<Order>) {
  const limiter = yield* RateLimiter.RateLimiter
  const consume = (key: number, tokens: number) =>
    limiter.consume({ key: `${name} ${key}`, tokens, limit, window: "10 hours" })
  const startedAt = performance.now()
  let checks = 0
  const caller = Effect.gen(function*() {
    while (performance.now() < startedAt + millis) yield* consume(checks++ % keys, 1)
  })
  yield* Effect.replicateEffect(caller, callers, { concurrency: callers })
  const perSecond = Math.round(1000 * checks / (performance.now() - startedAt))
  const stored = yield* Effect.all(Array.from({ length: keys }, (_, key) => consume(key, 0)), { concurrency: callers })
  return {
    checks,
    perSecond,
    counted: stored.reduce((sum, { remaining }) => sum + limit - remaining, 0)
  } satisfies Report
})

const runtime = ManagedRuntime.make(Layer.provide(RateLimiter.layer, store))
process.on("message", async (order: Partial<Order>) => process.send!(await runtime.runPromise(run(order))))
process.on("disconnect", () => process.exit())
