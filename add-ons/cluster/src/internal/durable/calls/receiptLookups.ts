/**
 * Searches for the receipts of one entity. `../README.md` defines the terms _receipt_ and _store batch_.
 *
 * A search starts before its call has the entity's mutex, so that the queries of all waiting calls can share one store
 * batch. The store's answer can therefore be outdated when the handler starts. So if the entity commits a receipt with
 * the same id meanwhile, that receipt replaces the answer.
 *
 * For example, two calls with the key `abc` arrive together, and neither query finds a receipt. The first call runs,
 * and commits its receipt. The second call must see this receipt, because it would otherwise run too.
 */
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { Receipt } from "../../../EntityStore.ts"
import { fail } from "../../messages/answers.ts"
import { StoreUnavailable } from "../../messages/errors.ts"
import type { StoreClient } from "../storeClient.ts"
import type { UnstoredChanges } from "../unstoredChanges.ts"

/** The search for the receipt of one call. Run `end` when the call no longer needs the result. */
export interface Lookup {
  /** The receipt, if there is one. Hold the mutex while you run this effect, so that no new receipt can appear. */
  readonly value: Effect.Effect<string | undefined, PersistenceError>
  readonly end: Effect.Effect<unknown>
}

/**
 * `key` names the entity, and `timeout` limits each query, in milliseconds. `unstored` has the receipts that the entity
 * has committed in memory, but that a query may not find yet.
 */
export const make = (store: StoreClient, key: string, timeout: number, unstored: UnstoredChanges) => {
  const lookups = new Set<{ readonly id: string; value: Lookup["value"] }>()

  const start = (id: string): Lookup => {
    const inMemory = unstored.receipts().findLast((receipt) => receipt.id === id)
    const answer = Deferred.makeUnsafe<string | undefined, PersistenceError>()
    const lookup = { id, value: inMemory === undefined ? Deferred.await(answer) : Effect.succeed(inMemory.value) }
    lookups.add(lookup)
    // The input `undefined` cancels the query.
    const needsQuery = () => inMemory === undefined && lookups.has(lookup)
    store.receipts.submit({
      key,
      timeout,
      input: () => needsQuery() ? { key, id } : undefined,
      onResult: (value) => Deferred.doneUnsafe(answer, Effect.succeed(value)),
      onGiveUp: () => Deferred.doneUnsafe(answer, fail(new StoreUnavailable({ entity: key })))
    })
    return { value: Effect.suspend(() => lookup.value), end: Effect.sync(() => lookups.delete(lookup)) }
  }

  const onCommit = ({ id, value }: Omit<Receipt, "expires">): void => {
    for (const lookup of lookups) if (lookup.id === id) lookup.value = Effect.succeed(value)
  }

  return { start, onCommit }
}
