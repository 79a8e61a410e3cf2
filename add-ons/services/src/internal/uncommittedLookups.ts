/**
 * The reads of a cache in SQL transactions.
 *
 * A lookup in a transaction can see changes that are later rolled back. So its result first goes into a private cache
 * of that transaction. After the commit, it goes into the memory and the store that all callers share, unless it has
 * expired, or its key has been invalidated since the lookup began.
 *
 * Effect reports no rollback, so nothing here needs a cleanup: a private cache is collected with its transaction.
 */
import * as Cache from "effect/Cache"
import { Clock } from "effect/Clock"
import type * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Persistable from "effect/persistence/Persistable"
import * as PrimaryKey from "effect/PrimaryKey"
import type { SqlClient } from "effect/sql/SqlClient"
import { type CacheStore, isAnswer, type Selection } from "./cacheStore.ts"
import { afterEachCommit, findTransactions, type Transaction } from "./transactions.ts"

/** Maximum number of keys whose invalidations are watched. Beyond it, the lookups of the oldest key count as stale. */
const maxKeys = 10_000

interface Loaded<A, E> {
  readonly result: Exit.Exit<A, E>
  readonly isStored: boolean
}

export const make = <K extends Persistable.Any, A, E, R>({ inMemory, lookup, services, sql, store, storedTTL }: {
  readonly inMemory: Cache.Cache<K, A, E, R>
  readonly store: CacheStore
  /** The services of the cache. As in Effect's cache, those of the caller come first. */
  readonly services: Context.Context<never>
  readonly sql: SqlClient | undefined
  readonly lookup: (key: K) => Effect.Effect<A, E, R>
  readonly storedTTL: (result: Exit.Exit<A, E>, key: K) => number
}) => {
  /** An invalidation removes its key. So a lookup is fresh while the version under which it has begun is still here. */
  const versions = new Map<string, symbol>()
  /** The private caches of each transaction level, one for each version of a primary key. */
  const privateCaches = new WeakMap<object, Map<symbol, Cache.Cache<K, Loaded<A, E>, E, R>>>()
  const committed = new Map<K, { readonly result: Exit.Exit<A, E>; readonly isFresh: () => boolean }>()

  const watch = (id: string): symbol => {
    const version = versions.getOrInsertComputed(id, () => Symbol())
    if (versions.size > maxKeys) versions.delete(versions.keys().next().value!)
    return version
  }

  /** Moves a result into the memory, and returns whether the store needs it too. */
  const share = Effect.fnUntraced(function*(key: K, { isStored, result }: Loaded<A, E>, isFresh: () => boolean) {
    if (!isFresh() || !isAnswer(result) || (yield* Cache.has(inMemory, key))) return false
    // `Cache.set` takes no typed error. So let the cache look the key up, which then finds `committedResult`.
    committed.set(key, { result, isFresh })
    yield* Effect.exit(Cache.get(inMemory, key))
    committed.delete(key)
    // Writing a stored value again would renew its time to live.
    return !isStored
  })

  const load = Effect.fnUntraced(function*(key: K, transactions: ReadonlyArray<Transaction>, isFresh: () => boolean) {
    const stored = yield* store.read<A, E>(key)
    const loaded: Loaded<A, E> = {
      result: stored ?? (yield* Effect.exit(Effect.suspend(() => lookup(key)))),
      isStored: stored !== undefined
    }
    const clock = yield* Clock
    const expiresAt = clock.currentTimeMillisUnsafe() + timeToLive(Exit.succeed(loaded), key)
    let commits = 0
    yield* afterEachCommit(transactions, {
      inMemory: Effect.suspend(() => {
        commits++
        const isDue = commits === transactions.length && clock.currentTimeMillisUnsafe() < expiresAt
        return isDue ? share(key, loaded, isFresh) : Effect.succeed(false)
      }),
      inStore: Effect.suspend(() => store.write(key, loaded.result, isFresh))
    })
    return loaded
  })

  /** A private cache stands in for both the memory and the store. */
  const timeToLive = (exit: Exit.Exit<Loaded<A, E>, unknown>, key: K): number => {
    if (exit._tag === "Failure" || !isAnswer(exit.value.result)) return 0
    const { isStored, result } = exit.value
    return Math.max(Duration.toMillis(inMemory.timeToLive(result, key)), isStored ? 0 : storedTTL(result, key))
  }

  return {
    /** Returns whether the transaction of a caller has a private cache for the key. */
    has: (key: K, ofCaller: Context.Context<never>): boolean => {
      const version = versions.size === 0 ? undefined : versions.get(PrimaryKey.value(key))
      if (version === undefined) return false
      return findTransactions(ofCaller, sql).some(({ level }) => privateCaches.get(level)?.has(version))
    },

    /**
     * Reads a key in at least one open transaction. It joins no lookup of another caller, because that lookup may be
     * waiting for the transaction's connection or locks.
     */
    get: Effect.fnUntraced(function*(key: K, transactions: ReadonlyArray<Transaction>) {
      const id = PrimaryKey.value(key)
      // Either of two transactions can roll back while the other one goes on, so no later call may reuse this lookup.
      const level = transactions.length === 1 ? transactions[0]!.level : {}
      const caches = privateCaches.getOrInsertComputed(level, () => new Map())
      const version = watch(id)
      const loadOwn = (request: K) => load(request, transactions, () => versions.get(id) === version)
      const makeCache = Cache.makeWith(loadOwn, {
        capacity: inMemory.capacity,
        timeToLive,
        requireServicesAt: "lookup"
      })
      const unused = yield* Effect.setContext(makeCache, services)
      const { result } = yield* Cache.get(caches.getOrInsert(version, unused as never), key)
      return yield* result
    }),

    /** Returns the result that is just moving into the memory, if it is still fresh. */
    committedResult: (key: K): Exit.Exit<A, E> | undefined => {
      const lookup = committed.size === 0 ? undefined : committed.get(key)
      return lookup?.isFresh() ? lookup.result : undefined
    },

    markStale: (selection: Selection): void => {
      if (selection === "All") versions.clear()
      else for (const id of selection) versions.delete(id)
    }
  }
}
