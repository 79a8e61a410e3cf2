/**
 * Applies the option `maxResidentEntities` in place of Effect Cluster.
 *
 * Effect counts all entities together, and frees idle ones only every 5 s. So calls to many ids of one durable type
 * would keep all other entities from starting. Here, the limit applies only to ordinary entities, which are not
 * durable. Each of them occupies one **place** while it runs. `../durable/residents.ts` limits the durable ones.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import { Membership } from "@effect-gossip/core/Membership"
import { Status } from "@effect-gossip/core/Status"
import { Clock } from "effect/Clock"
import { MailboxFull } from "effect/cluster/ClusterError"
import { CurrentAddress } from "effect/cluster/Entity"
import type { EntityAddress } from "effect/cluster/EntityAddress"
import * as MessageStorage from "effect/cluster/MessageStorage"
import { defaults, ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import { addressKey } from "./openCalls.ts"

/** After the limit was reached, the node reports the problem `TooManyEntities` for this many milliseconds. */
const problemTime = 60_000

interface Runner {
  readonly id: string
  readonly status: Status["Service"]
  readonly maxResidentEntities: number | "unbounded"
}

/**
 * Returns the limit, and the function `onReached`, which reports the problem `TooManyEntities`. `about` and
 * `consequence` are parts of its message.
 */
export const makeEntityLimit = Effect.fnUntraced(function*(
  { id, maxResidentEntities, status }: Runner,
  { about, consequence }: { readonly about: string; readonly consequence: string }
) {
  const clock = yield* Clock
  const limit = maxResidentEntities === "unbounded" ? Infinity : maxResidentEntities
  let reachedAt: number | undefined
  const wasReachedRecently = () => reachedAt !== undefined && monotonicMillis(clock) - reachedAt < problemTime
  const problem = {
    nodes: [id],
    about,
    message: `The runner has reached maxResidentEntities (${limit}) for ${about}, so ${consequence}.`,
    remedy:
      "If this lasts, raise `shardingConfig.maxResidentEntities` of `GossipCluster.layer`, lower `maxIdleTime` in " +
      "the entity's `toLayer`, or add runners."
  }
  yield* status.addProblems(
    { kind: "TooManyEntities", severity: "Warning" },
    () => wasReachedRecently() ? [problem] : []
  )
  const onReached = () => {
    reachedAt = monotonicMillis(clock)
  }
  return { limit, onReached }
})

export type EntityLimit = Effect.Success<ReturnType<typeof makeEntityLimit>>

/** The limit for runners without a gossip node, such as those of tests. It reports no problem. */
export const defaultEntityLimit: EntityLimit = {
  limit: Number(defaults.maxResidentEntities),
  onReached: () => undefined
}

/** Counts the places that ordinary entities occupy on this runner. */
export class EntityCapacity
  extends Context.Service<EntityCapacity>()("@effect-gossip/cluster/internal/entities/capacity/EntityCapacity", {
    make: Effect.gen(function*() {
      const membership = yield* Membership
      const { id } = yield* membership.self
      const { maxResidentEntities } = yield* ShardingConfig
      const status = yield* Status
      const { limit, onReached } = yield* makeEntityLimit(
        { id, maxResidentEntities, status },
        { about: "non-durable entities", consequence: "no more of them can start" }
      )
      const ordinaryTypes = new Set<string>()
      /** The occupied places. The holders of a place are its running entity, and the calls on their way to it. */
      const places = new Map<string, { readonly address: EntityAddress; holders: number }>()
      const shouldRead = Latch.makeUnsafe()

      /**
       * Takes the place of an entity, or shares that place if the same entity already has one. Returns the effect that
       * gives the place back.
       */
      const take = (address: EntityAddress) => {
        const key = addressKey(address)
        const place = places.getOrInsert(key, { address, holders: 0 })
        place.holders++
        return Effect.sync(() => {
          place.holders--
          if (place.holders > 0) return
          places.delete(key)
          shouldRead.openUnsafe()
        })
      }

      return {
        /** Marks a type as not durable. Returns the effect that holds the place of an entity until its scope closes. */
        register: (type: string) => {
          ordinaryTypes.add(type)
          return Effect.flatMap(Effect.context<never>(), (context) => {
            const takePlace = Effect.sync(() => take(Context.getUnsafe(context, CurrentAddress)))
            return Effect.acquireRelease(takePlace, (giveBack) => giveBack)
          })
        },

        /** Refuses a call that needs a place, if none is free. The call holds the place until its entity has started. */
        admit: <E>(address: EntityAddress, send: Effect.Effect<void, E>): Effect.Effect<void, E | MailboxFull> => {
          if (!ordinaryTypes.has(address.entityType)) return send
          const takeOrRefuse = Effect.suspend(() => {
            if (places.size < limit || places.has(addressKey(address))) return Effect.succeed(take(address))
            onReached()
            return Effect.fail(new MailboxFull({ address }))
          })
          return Effect.acquireUseRelease(takeOrRefuse, () => send, (giveBack) => giveBack)
        },

        /**
         * Wraps a message storage, so that a read returns no more messages than there are free places, because each
         * message can start one entity. If no place is free, it returns only messages for entities that have a place.
         */
        limitReads: (storage: MessageStorage.MessageStorage["Service"]): typeof storage => ({
          ...storage,
          unprocessedMessages: Effect.fnUntraced(function*(shards, options) {
            const free = limit - places.size
            if (free >= (options?.limit ?? Infinity)) return yield* storage.unprocessedMessages(shards, options)
            if (free <= 0) {
              onReached()
              const addresses = Array.from(places.values(), (place) => place.address)
              return yield* storage.unprocessedMessages(shards, { ...options, addresses })
            }
            const messages = yield* storage.unprocessedMessages(shards, { ...options, limit: free })
            const mayHaveMore = messages.length === free
            if (mayHaveMore) shouldRead.openUnsafe()
            return messages
          })
        }),

        /**
         * Waits until another read of the storage is worthwhile: a place has become free, or `limitReads` has cut a read
         * short.
         */
        awaitRoom: Effect.andThen(shouldRead.await, shouldRead.close)
      }
    })
  })
{
  static readonly layer = Layer.effect(EntityCapacity, EntityCapacity.make)
}

/** Turns off Effect's own limit, and applies `limitReads` to the storage. Provide this layer to `Sharding.layer`. */
export const layerUnbounded = Layer.effectContext(Effect.gen(function*() {
  let storage = yield* MessageStorage.MessageStorage
  // Do not wrap the no-op storage, because Effect Cluster recognizes it by its identity.
  if (storage !== MessageStorage.noop) {
    const capacity = yield* EntityCapacity
    storage = capacity.limitReads(storage)
  }
  const config = yield* ShardingConfig
  const unbounded = Context.make(ShardingConfig, { ...config, maxResidentEntities: "unbounded" })
  return Context.add(unbounded, MessageStorage.MessageStorage, storage)
}))
