/**
 * A lease store with latency and outages.
 *
 * **When to use**
 *
 * Each simulation has one such store, and provides a connection to it as the `LeaseStore` service of every process. So
 * in a simulation, `Lease.layer` needs no layer for a store. Inject outages with `Fault.storeOutage`. Faults of the
 * network do not affect the store.
 *
 * The store of durable entities has the same latency and outages: see {@link EntityStoreLink}.
 *
 * @stability unstable
 * @since 0.1.0
 */
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"

/**
 * The behaviour of the store during an outage.
 *
 * - `stall`: calls wait until the outage ends. They then take effect, even if the caller has given up or crashed.
 * - `refuse`: calls fail without an effect.
 * - `mute`: calls take effect, but never get an answer.
 * - `slow`: each call and each answer takes up to 400 ms instead of 2 ms.
 * - `late`: calls take effect at once, and each answer is late by a given time. It can arrive after the outage has ended,
 *   and after the answers to later calls.
 *
 * @category schemas
 * @since 0.1.0
 */
export const OutageMode = Schema.Literals(["stall", "refuse", "mute", "slow", "late"])

/**
 * @category schemas
 * @since 0.1.0
 */
export type OutageMode = typeof OutageMode.Type

/**
 * The stores that an outage can affect: that of the leases, and that of durable entities.
 *
 * @category schemas
 * @since 0.1.0
 */
export const Store = Schema.Literals(["leases", "entities"])

/**
 * @category schemas
 * @since 0.1.0
 */
export type Store = typeof Store.Type

/**
 * The connection of a simulated process to the store of durable entities. `ClusterTest`, the test helper for Effect
 * Cluster, sends its store operations through this service.
 *
 * @category services
 * @since 0.1.0
 */
export class EntityStoreLink extends Context.Service<EntityStoreLink, {
  /** Runs an operation outside the process, with latency and outages. `toError` makes the error of a refused call. */
  readonly call: <A, E>(operation: Effect.Effect<A, E>, toError: (problem: string) => E) => Effect.Effect<A, E>
}>()("@effect-gossip/testkit/SimulatedLeaseStore/EntityStoreLink") {}
