/**
 * Effect's `RateLimiterStore` for a cluster: one limit for all nodes. One node owns each key, and the others ask that
 * node, so the limit is exact while all nodes reach the owner. When a node joins or fails, some keys get a new owner.
 * The new owner continues from the last count that it has seen, or from zero. During a partition, each side can use up
 * the limit. Do not use this store for quotas that customers pay for.
 *
 * **Details**
 *
 * The owner uses Effect's memory store, so fixed windows, token buckets and adaptive limits behave as in one process. A
 * request never fails because of the network: a node that reaches no owner decides with its own counts. Adaptive limits
 * start from scratch when the owner changes.
 *
 * @since 0.1.0
 */
import type * as Gossip from "@effect-gossip/core/Gossip"
import type { GossipError } from "@effect-gossip/core/GossipError"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import * as Presence from "@effect-gossip/core/Presence"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { layerStoreMemory, RateLimiterStore } from "effect/persistence/RateLimiter"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import * as KeyOwners from "./internal/keyOwners.ts"

const endpoint = "@effect-gossip/services/RateLimiter"

/**
 * How long a node waits for the owner of a key before probing it, in milliseconds. If the probe fails, the node asks
 * the next owner.
 */
const ownerTimeout = 2000

/** The nodes that have this store. Reads do not wait for the first sync, so they cannot fail. */
class Stores extends Presence.Service<Stores>()(endpoint, {
  key: Schema.Literal("store"),
  value: Schema.Struct({}),
  waitForSync: false
}) {}

// Effect accepts infinite limits and windows
const Count = Schema.Number
const request = { key: Schema.String, tokens: Count }
const Pair = Schema.Tuple([Count, Count])

class Requests extends RpcGroup.make(
  Rpc.make("fixedWindow", {
    payload: { ...request, refillRate: Schema.Duration, limit: Schema.UndefinedOr(Count) },
    success: Pair
  }),
  Rpc.make("tokenBucket", {
    payload: { ...request, refillRate: Schema.Duration, limit: Count, allowOverflow: Schema.Boolean },
    success: Pair
  }),
  Rpc.make("adaptiveConsume", {
    payload: { ...request, fallbackLimit: Count, fallbackWindow: Schema.Duration },
    success: Schema.Struct({
      delay: Schema.Duration,
      epoch: Schema.Int,
      phase: Schema.Literals(["inactive", "cooldown", "learning", "learned"])
    })
  }),
  Rpc.make("adaptiveFeedback", {
    payload: { ...request, epoch: Schema.Int, status: Schema.Int, retryAfter: Schema.UndefinedOr(Schema.Duration) }
  })
) {}

const make = Effect.gen(function*() {
  const store = yield* RateLimiterStore
  yield* Layer.build(Layer.provide(
    MemberRpc.layerServer(Requests, { endpoint }),
    Requests.toLayer({
      fixedWindow: (options) => Effect.orDie(store.fixedWindow(options)),
      tokenBucket: (options) => Effect.orDie(store.tokenBucket(options)),
      adaptiveConsume: (options) => Effect.orDie(store.adaptiveConsume(options)),
      adaptiveFeedback: (options) => Effect.orDie(store.adaptiveFeedback(options))
    })
  ))
  const { to } = yield* MemberRpc.client(Requests, { endpoint })
  const stores = yield* Stores
  yield* stores.set("store", {})
  const names = Effect.map(Effect.orDie(stores.entries), (entries) => entries.map(({ owner }) => owner))
  const atOwner = yield* KeyOwners.make(names, ownerTimeout)

  // Each answer from the owner also updates the local count. A request for 0 tokens reads the local count.
  return RateLimiterStore.of({
    fixedWindow: (options) =>
      atOwner(
        options.key,
        store.fixedWindow(options),
        Effect.fnUntraced(function*(owner) {
          const { key, limit, tokens } = options
          const [count, ttl] = yield* to(owner).fixedWindow(options)
          const [ownCount, ownTtl] = yield* store.fixedWindow({ ...options, tokens: 0 })
          const missing = (count > (limit ?? Infinity) ? count - tokens : count) - ownCount
          // choose the rate so that the local window ends at the same time as the owner's window
          const refillRate = Duration.millis(Math.max(0, ttl - ownTtl) / (limit ?? Math.max(1, missing)))
          if (missing > 0) yield* store.fixedWindow({ key, limit, refillRate, tokens: missing })
          return [count, ttl] as const
        })
      ),
    tokenBucket: (options) =>
      atOwner(
        options.key,
        store.tokenBucket(options),
        Effect.fnUntraced(function*(owner) {
          const [remaining, elapsed] = yield* to(owner).tokenBucket(options)
          const [ownRemaining] = yield* store.tokenBucket({ ...options, tokens: 0 })
          const missing = ownRemaining -
            (remaining < 0 && !options.allowOverflow ? remaining + options.tokens : remaining)
          if (missing > 0) yield* store.tokenBucket({ ...options, tokens: missing, allowOverflow: true })
          return [remaining, elapsed] as const
        })
      ),
    adaptiveConsume: (options) =>
      atOwner(options.key, store.adaptiveConsume(options), (owner) => to(owner).adaptiveConsume(options)),
    adaptiveFeedback: (options) =>
      atOwner(options.key, store.adaptiveFeedback(options), (owner) => to(owner).adaptiveFeedback(options))
  })
})

/**
 * Use this layer in place of `RateLimiter.layerStoreMemory` or `RateLimiter.layerStoreRedis`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerStore: Layer.Layer<RateLimiterStore, GossipError, Gossip.Services> = Layer.provide(
  Layer.effect(RateLimiterStore, make),
  [Stores.layer, Layer.fresh(layerStoreMemory)]
)
