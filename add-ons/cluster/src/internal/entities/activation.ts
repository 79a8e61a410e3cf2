/**
 * An **activation** is one run of an entity on this runner, from its first call until it stops. A restart after a
 * defect only builds new handlers, and belongs to the same activation.
 *
 * An entity **retires** when its shard moves, its runner stops or its layer closes. It then takes no new call, and
 * Effect Cluster waits up to `entityTerminationTimeout` for its open calls. Effect has no event for this, so the runner
 * polls.
 */
import { CurrentAddress, KeepAliveLatch } from "effect/cluster/Entity"
import type { EntityAddress } from "effect/cluster/EntityAddress"
import type { ShardId } from "effect/cluster/ShardId"
import type { Sharding } from "effect/cluster/Sharding"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"

export interface Activation {
  readonly address: EntityAddress
  readonly isRetired: () => boolean
  readonly awaitRetirement: Effect.Effect<void>
  /** Whether the first build of the handlers has ended: it has succeeded, or the entity has retired before that. */
  hasStarted: boolean
  /** Whether a defect has ended the handlers, and no new ones are built yet. */
  isRestarting: boolean
  /** Whether the entity recognizes a repeated call, so that a repeat is always safe. */
  isDurable: boolean
}

/**
 * The activation whose handlers are being built. It is `undefined` without `GossipCluster`, for example in
 * `EntityTest`.
 */
export const CurrentActivation = Context.Reference<Activation | undefined>("@effect-gossip/cluster/CurrentActivation", {
  defaultValue: () => undefined
})

/** The activations of one layer of entities. */
export interface Activations {
  /** Returns the activation whose handlers Effect Cluster builds or restarts. */
  readonly current: Effect.Effect<Activation>
  /** Run this effect right before Effect Cluster closes the layer. */
  readonly retireAll: Effect.Effect<void>
}

/**
 * The time between two checks for shards that have left this runner. Polling misses no move, because a shard can only
 * return after its entities have stopped.
 */
const checkInterval = "50 millis"

/** Tells the entities of one layer when they retire. */
class Retirements {
  readonly #hasShard: (shard: ShardId) => boolean
  /**
   * A latch for each shard, which opens when the shard leaves this runner. The entities of a shard share it, so the
   * cost of a check does not grow with their number.
   */
  readonly #watched = new Map<string, { readonly shard: ShardId; readonly latch: Latch.Latch }>()
  #isClosed = false

  constructor(hasShard: (shard: ShardId) => boolean) {
    this.#hasShard = hasShard
  }

  isRetired(shard: ShardId): boolean {
    return this.#isClosed || !this.#hasShard(shard)
  }

  /** Returns a latch that `check` opens when the entities of the shard have retired. */
  watch(shard: ShardId): Latch.Latch {
    const entry = this.#watched.getOrInsertComputed(String(shard), () => ({ shard, latch: Latch.makeUnsafe() }))
    return entry.latch
  }

  check(): void {
    for (const [key, { latch, shard }] of this.#watched) {
      if (!this.isRetired(shard)) continue
      this.#watched.delete(key)
      latch.openUnsafe()
    }
  }

  retireAll(): void {
    this.#isClosed = true
    this.check()
  }
}

/**
 * Starts the one fiber that watches the shards of a runner. Returns a function that creates the `Activations` for one
 * layer of entities.
 */
export const watch = Effect.fnUntraced(function*({ hasShardId }: Sharding["Service"]) {
  const layers = new Set<Retirements>()
  /** The polling starts only when the first entity waits for its retirement. */
  const isNeeded = Latch.makeUnsafe()
  const checkAll = Effect.sync(() => layers.forEach((retirements) => retirements.check()))
  yield* Effect.forkScoped(Effect.forever(isNeeded.whenOpen(Effect.delay(checkAll, checkInterval))))

  return (): Activations => {
    /**
     * The activations by their `KeepAliveLatch`. Effect makes one such latch for each activation and keeps it through
     * restarts, so the latch identifies the activation.
     */
    const activations = new WeakMap<Latch.Latch, Activation>()
    const retirements = new Retirements(hasShardId)
    layers.add(retirements)

    const awaitRetirement = (shard: ShardId) =>
      Effect.suspend(() => {
        if (retirements.isRetired(shard)) return Effect.void
        const retired = retirements.watch(shard)
        isNeeded.openUnsafe()
        return retired.await
      })

    const make = (address: EntityAddress): Activation => ({
      address,
      isRetired: () => retirements.isRetired(address.shardId),
      awaitRetirement: awaitRetirement(address.shardId),
      hasStarted: false,
      isRestarting: false,
      isDurable: false
    })

    return {
      current: Effect.map(Effect.context<never>(), (context) => {
        const key = Context.getUnsafe(context, KeepAliveLatch)
        if (!activations.has(key)) activations.set(key, make(Context.getUnsafe(context, CurrentAddress)))
        return activations.get(key)!
      }),
      retireAll: Effect.sync(() => {
        layers.delete(retirements)
        retirements.retireAll()
      })
    }
  }
})
