/**
 * Effect's `PersistedCache` for a cluster: `invalidate` clears the key at all nodes. Other nodes can return the old
 * value for a few more milliseconds. After a partition, a node catches up on the invalidations from the last 10
 * minutes. As in Effect's own cache, a lookup that began before the invalidation can still store an old value.
 *
 * **Details**
 *
 * Each node also removes the key from its `Persistence`, so the nodes do not have to share a store. A joining node also
 * removes the keys that were invalidated in the last 10 minutes. A primary key can have up to 4096 characters.
 *
 * @since 0.1.0
 */
import type * as Gossip from "@effect-gossip/core/Gossip"
import * as Cache from "effect/Cache"
import * as Effect from "effect/Effect"
import type * as Persistable from "effect/persistence/Persistable"
import * as PersistedCache from "effect/persistence/PersistedCache"
import { Persistence, PersistenceError } from "effect/persistence/Persistence"
import * as PrimaryKey from "effect/PrimaryKey"
import * as Schedule from "effect/Schedule"
import type * as Scope from "effect/Scope"
import * as Invalidations from "./internal/invalidations.ts"

/**
 * Use this function in place of `PersistedCache.make`. Caches with the same `storeId` invalidate each other.
 *
 * @category constructors
 * @since 0.1.0
 */
export const make = <K extends Persistable.Any, R = never, ServiceMode extends "lookup" | "construction" = never>(
  lookup: (key: K) => Effect.Effect<Persistable.Success<K>, Persistable.Error<K>, R>,
  options: Parameters<typeof PersistedCache.make<K, R, ServiceMode>>[1]
): Effect.Effect<
  PersistedCache.PersistedCache<K, "lookup" extends ServiceMode ? R : never>,
  never,
  ("lookup" extends ServiceMode ? never : R) | Persistence | Scope.Scope | Gossip.Services
> =>
  Effect.gen(function*() {
    const cache = yield* PersistedCache.make(lookup, options)
    const store = yield* (yield* Persistence).make({ storeId: options.storeId })

    // the store reads only the primary key of a request
    const removeStored = (id: string) =>
      store.remove({ [PrimaryKey.symbol]: () => id } as Persistable.Any).pipe(
        Effect.retry({ times: 5, schedule: Schedule.exponential("50 millis") }),
        Effect.catch(({ message }) =>
          Effect.logWarning(`the store ${options.storeId} keeps an invalidated value: ${message}`)
        )
      )
    const clearMemory = Effect.fnUntraced(function*(ids: ReadonlySet<string>) {
      for (const key of Array.from(yield* Cache.keys(cache.inMemory))) {
        if (ids.has(PrimaryKey.value(key))) yield* Cache.invalidate(cache.inMemory, key)
      }
    })

    const send = yield* Effect.orDie(Invalidations.make({
      channel: `PersistedCache ${options.storeId}`,
      retention: "10 minutes",
      onRemote: (ids) =>
        Effect.ensuring(Effect.forEach(ids, removeStored, { concurrency: 16 }), clearMemory(new Set(ids)))
    }))

    return {
      ...cache,
      invalidate: (key) =>
        // tell the other nodes even after an error or an interruption
        Effect.onExit(
          cache.invalidate(key),
          () =>
            Effect.mapError(
              send([PrimaryKey.value(key)]),
              (cause) => new PersistenceError({ message: cause.message, cause })
            )
        )
    }
  })
