/**
 * Ends calls that find no runner. If the shard locks are in the same database as the entities, an outage leaves all
 * shards without a runner, and Effect Cluster would repeat each call forever.
 */
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Effect from "effect/Effect"
import { maxIdSize, startOf } from "../names.ts"
import { fail } from "./answers.ts"
import { StoreUnavailable } from "./errors.ts"

/**
 * The option `timeout` in milliseconds, for each `Entity` that this process has declared as durable.
 * `DurableEntity.make` sets it, and the clients read it. An invalid option gives `undefined`, and so no deadline.
 */
export const timeouts = new WeakMap<object, number | undefined>()

/** Time between two checks whether a call past its timeout still has a runner, in milliseconds. */
const checkInterval = 250

/**
 * Fails a call with `StoreUnavailable` if it has no runner after `timeout` milliseconds, or at any later check. A call
 * that has a runner goes on, because the runner applies the timeout itself, and a handler may take longer.
 */
export const withDeadline = <A, E>(
  call: Effect.Effect<A, E>,
  entity: string,
  timeout: number,
  hasRunner: () => boolean
) => {
  const check = (delay: number): Effect.Effect<never, PersistenceError> =>
    Effect.flatMap(
      Effect.sleep(delay),
      () =>
        hasRunner()
          ? check(checkInterval)
          : fail(new StoreUnavailable({ entity: entity.length > maxIdSize ? startOf(entity) : entity }))
    )
  return Effect.raceFirst(call, check(timeout))
}
