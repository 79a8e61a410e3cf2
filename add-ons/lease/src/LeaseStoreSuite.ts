/**
 * Conformance suite for implementations of `LeaseStore`. It checks the operations of the store, and then runs discovery
 * and leases on it with three nodes. The tests use real time, so that the store can use a real server.
 *
 * **Gotchas**
 *
 * This module needs `@effect-gossip/testkit`, `vitest` and `@effect/vitest`, which are optional peer dependencies.
 * For that reason the index of `@effect-gossip/lease` does not export it. Import it by its full path.
 *
 * **Example** (Testing a store)
 *
 * ```ts
 * import * as LeaseStoreSuite from "@effect-gossip/lease/LeaseStoreSuite"
 * import { Effect } from "effect"
 * import { layerStore, makeDatabase } from "./MyStore.ts"
 *
 * LeaseStoreSuite.suite("MyStore", { storage: Effect.map(makeDatabase, layerStore) })
 * ```
 *
 * @since 0.1.0
 */

import { MemoryTransport } from "@effect-gossip/core"
import { describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as References from "effect/References"
import type * as Scope from "effect/Scope"
import { leaseCases } from "./internal/suite/leaseCases.ts"
import * as Nodes from "./internal/suite/leaseNodes.ts"
import { recordCases } from "./internal/suite/recordCases.ts"
import { LeaseStore } from "./LeaseStore.ts"

/**
 * Options of the suite.
 *
 * @category options
 * @since 0.1.0
 */
export interface Options<E = never, E2 = never> {
  /**
   * Creates empty storage and returns a layer for a store that uses it. Each build of the layer acts as a new process.
   * The processes of a test start at the same time.
   */
  readonly storage: Effect.Effect<Layer.Layer<LeaseStore, E2>, E, Scope.Scope>
  /** Time limit for one test, in milliseconds. Default: 60,000. */
  readonly timeout?: number | undefined
}

const together = { concurrency: "unbounded" } as const

const open = <E>(layer: Layer.Layer<LeaseStore, E>) =>
  Effect.map(Layer.build(Layer.fresh(layer)), Context.get(LeaseStore))

const Network = Layer.merge(MemoryTransport.layerNetwork, Layer.succeed(References.MinimumLogLevel, "Error"))

/**
 * Registers the tests with vitest.
 *
 * @category suites
 * @since 0.1.0
 */
export const suite = <E, E2>(
  name: string,
  { storage, timeout = 60_000 }: Options<E, E2>
): void => {
  describe(name, { timeout }, () => {
    for (const [title, run] of Object.entries(recordCases)) {
      it.live(title, () =>
        Effect.gen(function*() {
          const layer = yield* storage
          const stores = yield* Effect.all([open(layer), open(layer)], together)
          yield* Effect.fnUntraced(run)(...stores)
        }))
    }
    for (const [title, run] of Object.entries(leaseCases)) {
      it.live(title, () =>
        Effect.gen(function*() {
          const layer = yield* storage
          const start = (index: 0 | 1 | 2) => Effect.flatMap(open(layer), (store) => Nodes.start(index, store))
          const nodes = yield* Effect.all([start(0), start(1), start(2)], together)
          yield* Effect.fnUntraced(run)(...nodes)
        }).pipe(Effect.scoped, Effect.provide(Network)))
    }
  })
}
