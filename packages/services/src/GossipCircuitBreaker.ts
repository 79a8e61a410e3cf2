/**
 * Effect's `CircuitBreakerStore` for a cluster: when a circuit opens at one node, it opens at all nodes a few
 * milliseconds later. Each node counts only its own failures. When the open period ends, each node lets one trial call
 * through. A failed trial call opens the circuit everywhere again. If a node's clock is ahead, that node retries too
 * early on circuits that other nodes have opened.
 *
 * **Gotchas**
 *
 * A single node that cannot reach the dependency opens the circuit for all nodes.
 *
 * @since 0.1.0
 */
import type * as Gossip from "@effect-gossip/core/Gossip"
import type { GossipError } from "@effect-gossip/core/GossipError"
import * as ReplicaStore from "@effect-gossip/core/ReplicaStore"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Clock from "effect/Clock"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as CircuitBreaker from "effect/persistence/CircuitBreaker"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import { timeToLiveOf } from "./internal/timeToLive.ts"

/** The open circuits. An entry expires when the circuit's open period ends. */
class Openings extends ReplicatedMap.Service<Openings>()("@effect-gossip/services/CircuitBreaker", {
  // a call must not wait for the cluster
  waitForSync: false,
  key: Schema.String,
  value: Schema.Struct({ openedAt: Schema.Finite, openFor: Schema.Duration, consecutiveOpenings: Schema.Int })
}) {}

const make = Effect.gen(function*() {
  const local = yield* CircuitBreaker.CircuitBreakerStore
  const openings = yield* Openings

  /** Returns the state of a circuit if any node has opened it, and otherwise `undefined`. */
  const opening = Effect.fnUntraced(function*(key: string) {
    const found = Option.flatten(yield* Effect.option(openings.get(key)))
    if (Option.isNone(found)) return undefined
    const { consecutiveOpenings, openedAt, openFor } = found.value
    const left = Duration.toMillis(openFor) - Math.max(0, (yield* Clock.currentTimeMillis) - openedAt)
    return left > 0 ? { _tag: "Open", key, retryAfter: Duration.millis(left), consecutiveOpenings } as const : undefined
  })

  /**
   * Opens the local circuit if any node has opened it. This node then ignores the outcomes of calls in progress, and
   * makes a trial call when the open period ends.
   */
  const follow = Effect.fnUntraced(function*(key: string) {
    const open = yield* opening(key)
    if (open === undefined) return
    const { generation } = yield* local.admit(key)
    const tripPolicy = CircuitBreaker.consecutive(1)
    yield* local.record({ key, generation, outcome: "Failure", tripPolicy, openFor: open.retryAfter })
  }, Effect.scoped)

  yield* openings.changes({ withPresent: true }).pipe(
    // `follow` fails if the local circuit already refuses calls
    Stream.runForEach((change) => change._tag === "Set" ? Effect.ignore(follow(change.key)) : Effect.void),
    Effect.ignore,
    Effect.forkScoped
  )

  return CircuitBreaker.CircuitBreakerStore.of({
    admit: Effect.fnUntraced(function*(key) {
      const open = yield* opening(key)
      if (open === undefined) return yield* local.admit(key)
      const reason = new CircuitBreaker.CircuitOpen({ key, retryAfter: open.retryAfter })
      return yield* new CircuitBreaker.CircuitBreakerError({ reason })
    }),
    record: Effect.fnUntraced(function*(options) {
      const openedAt = yield* Clock.currentTimeMillis
      const transition = yield* local.record(options)
      if (transition?.to !== "Open") return transition
      const { consecutiveOpenings, key, retryAfter: openFor } = transition
      yield* openings.set(key, { openedAt, openFor, consecutiveOpenings }, { timeToLive: timeToLiveOf(openFor) }).pipe(
        Effect.catch(({ message }) => Effect.logWarning(`the circuit ${key} opens only at this node: ${message}`))
      )
      return transition
    }),
    state: Effect.fnUntraced(function*(key) {
      return (yield* opening(key)) ?? (yield* local.state(key))
    })
  })
})

/**
 * Use this layer in place of `CircuitBreaker.layerStoreMemory` or `CircuitBreaker.layerStoreRedis`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerStore: Layer.Layer<CircuitBreaker.CircuitBreakerStore, GossipError, Gossip.Services> = Layer.provide(
  Layer.effect(CircuitBreaker.CircuitBreakerStore, make),
  [CircuitBreaker.layerStoreMemory(), Layer.provide(Openings.layer, ReplicaStore.layerMemory)]
)
