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
  /** Whether a build of the handlers has succeeded. */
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

/**
 * Starts the one fiber that watches the shards of a runner. Returns a function that creates the `Activations` for one
 * layer of entities.
 */
export const watch = Effect.fnUntraced(function*({ hasShardId }: Sharding["Service"]) {
  const checks = new Set<() => void>()
  const isNeeded = Latch.makeUnsafe()
  const checkAll = Effect.sync(() => checks.forEach((check) => check()))
  yield* Effect.forkScoped(Effect.forever(isNeeded.whenOpen(Effect.delay(checkAll, checkInterval))))

  return (): Activations => {
    /**
     * The activations by their `KeepAliveLatch`. Effect makes one such latch for each activation and keeps it through
     * restarts, so the latch identifies the activation.
     */
    const activations = new WeakMap<Latch.Latch, Activation>()
    /**
     * A latch for each shard, which opens when the shard leaves this runner. The entities of a shard share it, so the
     * cost of a check does not grow with their number.
     */
    const moves = new Map<string, { readonly shard: ShardId; readonly latch: Latch.Latch }>()
    let isClosed = false
    const hasLeft = (shard: ShardId) => isClosed || !hasShardId(shard)

    const check = () => {
      for (const [key, { latch, shard }] of moves) {
        if (!hasLeft(shard)) continue
        moves.delete(key)
        latch.openUnsafe()
      }
    }
    checks.add(check)

    const awaitMove = (shard: ShardId) =>
      Effect.suspend(() => {
        if (hasLeft(shard)) return Effect.void
        const move = moves.get(String(shard)) ?? { shard, latch: Latch.makeUnsafe() }
        moves.set(String(shard), move)
        isNeeded.openUnsafe()
        return move.latch.await
      })

    const make = (address: EntityAddress): Activation => ({
      address,
      isRetired: () => hasLeft(address.shardId),
      awaitRetirement: awaitMove(address.shardId),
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
        isClosed = true
        checks.delete(check)
        check()
      })
    }
  }
})
