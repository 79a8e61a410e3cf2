/**
 * A small key-value store with compare-and-set, in which `Lease.layer` keeps leases.
 *
 * **When to use**
 *
 * Use `SqlLeaseStore` or `KubernetesLeaseStore` in an application. Implement this service to keep leases in another
 * system, and check the implementation with `LeaseStoreSuite`.
 *
 * @since 0.1.0
 */

import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import type { LeaseError, LeaseStoreFailed } from "./errors.ts"
import { maxRecordSize } from "./internal/store/leaseTable.ts"

/**
 * Maximum size of a value, in bytes of UTF-8. A value of this size fits into the annotations of a Kubernetes object.
 *
 * @category constants
 * @since 0.1.0
 */
export const maxValueSize = maxRecordSize

/**
 * A record in a store.
 *
 * @category models
 * @since 0.1.0
 */
export interface Entry {
  /** 1 to 40 characters: `a` to `z`, digits and inner hyphens. */
  readonly key: string
  /** A text of at most {@link maxValueSize} bytes. */
  readonly value: string
  /** Changes with each new value. A key never gets an earlier version again, not even after it was deleted. */
  readonly version: string
}

/**
 * The store that all nodes of one cluster share. It has up to two records for each process, and one for all leases.
 *
 * **Details**
 *
 * The operations on one key must be linearizable, so never read from a cache or from a replica. An operation makes one
 * attempt, and fails with the reason `LeaseStoreFailed`. The caller sets timeouts and retries. A write that has failed
 * or was interrupted may still take effect.
 *
 * @category services
 * @since 0.1.0
 */
export class LeaseStore extends Context.Service<LeaseStore, {
  /** Returns the record with the given key. */
  readonly read: (key: string) => Effect.Effect<Option.Option<Entry>, LeaseError<LeaseStoreFailed>>

  /** Returns all records in any order, including all writes that completed before the call. */
  readonly list: Effect.Effect<ReadonlyArray<Entry>, LeaseError<LeaseStoreFailed>>

  /**
   * Writes a record if it has the version `expected`. If `expected` is undefined, the record must not exist. Returns the
   * new version, or none if the condition was not met.
   */
  readonly compareAndSet: (
    key: string,
    expected: string | undefined,
    value: string
  ) => Effect.Effect<Option.Option<string>, LeaseError<LeaseStoreFailed>>

  /** Deletes a record if it has the version `expected`. Returns whether this call has deleted the record. */
  readonly delete: (key: string, expected: string) => Effect.Effect<boolean, LeaseError<LeaseStoreFailed>>
}>()("@effect-gossip/lease/LeaseStore") {}

/**
 * Makes an empty store in memory.
 *
 * @category constructors
 * @since 0.1.0
 */
export const makeMemory: Effect.Effect<LeaseStore["Service"]> = Effect.sync(() => {
  const entries = new Map<string, Entry>()
  let writes = 0
  return LeaseStore.of({
    read: (key) => Effect.sync(() => Option.fromUndefinedOr(entries.get(key))),
    list: Effect.sync(() => [...entries.values()]),
    compareAndSet: (key, expected, value) =>
      Effect.sync(() => {
        if (entries.get(key)?.version !== expected) return Option.none()
        writes++
        const version = String(writes)
        entries.set(key, { key, value, version })
        return Option.some(version)
      }),
    delete: (key, expected) =>
      Effect.sync(() => {
        if (entries.get(key)?.version !== expected) return false
        return entries.delete(key)
      })
  })
})

/**
 * A store in memory, for tests and for a single process.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerMemory: Layer.Layer<LeaseStore> =
  // Unlike the layers of the other stores, this layer never warns that no node uses it. A test provides it outside its
  // nodes, and may let any time pass before it starts them.
  Layer.effect(LeaseStore, makeMemory)
