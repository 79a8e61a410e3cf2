/**
 * Effect's `CircuitBreakerStore` for a cluster. Each node counts its own failures, and opens its own circuit. While a
 * majority of the nodes have opened a circuit, it is open at all nodes. A single node with a bad network is no
 * majority, so it stops only its own calls.
 *
 * **Details**
 *
 * A node "votes" for a circuit when it opens the circuit because of its own failures. The vote ends when the circuit's
 * open period ends at that node, or when its process ends. When too few votes remain, each node that has only followed
 * the votes lets one trial call through. No call waits for the cluster.
 *
 * @stability unstable
 * @since 0.1.0
 */
import { OptionSchema } from "@effect-gossip/core/internal"
import type { LocalNode } from "@effect-gossip/core/node/LocalNode"
import type * as Presence from "@effect-gossip/core/presence/Presence"
import type { PresenceLists } from "@effect-gossip/core/presence/Presence"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as CircuitBreaker from "effect/persistence/CircuitBreaker"
import * as Schema from "effect/Schema"
import * as CircuitVotes from "./internal/circuitVotes.ts"

/**
 * The options of the store.
 *
 * @category options
 * @since 0.1.0
 */
export const Options = Schema.Struct({
  /**
   * Number of nodes that must open a circuit before this node follows, 2 to 10,000. Default: a majority of the live
   * nodes that have this store, and at least 2. Choose more nodes than one bad host or zone can contain.
   */
  quorum: Schema.optional(OptionSchema.requiredInteger({ minimum: 2, maximum: 10_000 }))
})

/**
 * @category options
 * @since 0.1.0
 */
export type Options = typeof Options.Encoded

const make = Effect.fnUntraced(function*(options: Options) {
  const { quorum } = yield* OptionSchema.decode(Options, options)
  const local = yield* CircuitBreaker.CircuitBreakerStore

  /**
   * Runs when enough nodes have voted to open a circuit. If this node's circuit is closed, the function opens it for a
   * duration of zero.
   *
   * The duration can be zero because calls are refused anyway while the votes last. The circuit is opened for two other
   * effects: this node ignores the outcomes of its running calls, and it begins with a trial call when the votes have
   * ended.
   */
  const follow = Effect.fnUntraced(
    function*(key: string) {
      if ((yield* local.state(key))._tag !== "Closed") return
      const { generation } = yield* local.admit(key)
      const tripPolicy = CircuitBreaker.consecutive(1)
      yield* local.record({ key, generation, outcome: "Failure", tripPolicy, openFor: Duration.zero })
    },
    Effect.scoped,
    Effect.ignore()
  )
  const votes = yield* CircuitVotes.make(quorum, follow)

  const state = (key: string) =>
    Effect.map(local.state(key), (own): CircuitBreaker.State => {
      const shared = Duration.millis(votes.openFor(key))
      if (Duration.isZero(shared)) return own
      const retryAfter = own._tag === "Open" ? Duration.max(own.retryAfter, shared) : shared
      return { _tag: "Open", key, retryAfter, consecutiveOpenings: own._tag === "Closed" ? 1 : own.consecutiveOpenings }
    })

  return CircuitBreaker.CircuitBreakerStore.of({
    state,
    admit: (key) =>
      Effect.flatMap(state(key), (current) => {
        if (current._tag !== "Open" || Duration.isZero(current.retryAfter)) return local.admit(key)
        const reason = new CircuitBreaker.CircuitOpen({ key, retryAfter: current.retryAfter })
        return Effect.fail(new CircuitBreaker.CircuitBreakerError({ reason }))
      }),
    record: (options) =>
      Effect.tap(
        local.record(options),
        (transition) => transition?.to === "Open" ? votes.cast(options.key, transition.retryAfter) : Effect.void
      )
  })
})

/**
 * Like {@link layerStore}, with options. Fails with `InvalidOption`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerStoreWith = (
  options: Options
): Layer.Layer<CircuitBreaker.CircuitBreakerStore, Presence.OpenError | Presence.SetError, LocalNode | PresenceLists> =>
  Layer.provide(
    Layer.effect(CircuitBreaker.CircuitBreakerStore, make(options)),
    [CircuitBreaker.layerStoreMemory(), CircuitVotes.layer]
  )

/**
 * Use this layer in place of `CircuitBreaker.layerStoreMemory` or `CircuitBreaker.layerStoreRedis`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerStore: Layer.Layer<
  CircuitBreaker.CircuitBreakerStore,
  Presence.OpenError | Presence.SetError,
  LocalNode | PresenceLists
> = layerStoreWith(
  {}
)
