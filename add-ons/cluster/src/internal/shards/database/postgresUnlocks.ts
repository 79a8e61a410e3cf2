/**
 * Releases many of Effect's advisory shard locks in one statement.
 *
 * Effect sends two statements for each shard, one after the other. A deploy moves hundreds of shards, and their
 * entities would wait for all these round trips.
 *
 * An advisory lock has two integer keys, which this file computes as Effect does. Effect cannot change this
 * computation, because runners with different versions of Effect must use the same locks.
 */
import type { ShardId } from "effect/cluster/ShardId"
import { shardGroupConfig, ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as Request from "effect/Request"
import * as RequestResolver from "effect/RequestResolver"

/** The first key of Effect's shard locks, for the table prefix `cluster`. */
export const namespace = -1455371005

/**
 * Each group of shards has a range of this size for the second of a lock's two keys. For example, shard 17 of the first
 * group has the key 1,000,017.
 */
const keysPerGroup = 1_000_000

/** A function that returns the second key of a shard's lock. */
export const keys = Effect.map(ShardingConfig, (config) => {
  const groups = [...shardGroupConfig(config).available]
  return ({ group, id }: ShardId) => (groups.indexOf(group) + 1) * keysPerGroup + id
})

class Unlock extends Request.Class<{ readonly key: number }, boolean> {}

/**
 * Returns a function that releases a shard, and tells whether that has worked.
 *
 * @param execute runs a statement in the lock session
 */
export const make = Effect.fnUntraced(
  function*<E>(execute: (statement: string) => Effect.Effect<ReadonlyArray<ReadonlyArray<unknown>>, E>) {
    const keyOf = yield* keys
    const resolver = RequestResolver.make<Unlock>(Effect.fnUntraced(function*(entries) {
      const list = entries.map(({ request }) => request.key).join()
      const rows = yield* execute(
        `SELECT key FROM unnest(ARRAY[${list}]) AS key WHERE pg_advisory_unlock(${namespace}, key)`
      ).pipe(Effect.orElseSucceed(() => []))
      const released = new Set(rows.map(([key]) => Number(key)))
      for (const entry of entries) yield* Request.succeed(entry, released.has(entry.request.key))
    }))
    return (shard: ShardId) => Effect.request(new Unlock({ key: keyOf(shard) }), resolver)
  }
)
