/**
 * Leases in a `Simulation`: a store that all simulated nodes share, and an invariant. This module needs
 * `@effect-gossip/testkit`.
 *
 * **Example** (An application with `Lease.layer`, on three simulated nodes)
 *
 * ```ts import.meta.vitest check
 * import { Lease } from "@effect-gossip/lease"
 * import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
 * import { Layer } from "effect"
 *
 * const App = Lease.layer()
 * const options = { nodes: 3, layer: Layer.provide(App, LeaseTest.layerStore), invariants: [LeaseTest.oneHolder] }
 * ```
 *
 * @since 0.1.0
 */

import * as Invariant from "@effect-gossip/testkit/Invariant"
import * as SimulatedStore from "@effect-gossip/testkit/SimulatedStore"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Lease from "./Lease.ts"
import { LeaseStore, makeMemory } from "./LeaseStore.ts"

/** Gives one node its view of the shared store. Each call passes a simulated link, which a fault can break. */
const connect = Effect.gen(function*() {
  const records = yield* LeaseStore
  const link = yield* SimulatedStore.link("leases")
  const call = <A, E>(operation: Lease.LeaseStoreFailed["operation"], effect: Effect.Effect<A, E>) =>
    link(effect, (cause) => new Lease.LeaseError({ reason: new Lease.LeaseStoreFailed({ operation, cause }) }))

  return LeaseStore.of({
    read: (key) => call("read", records.read(key)),
    list: call("list", records.list),
    compareAndSet: (key, expected, value) => call("compareAndSet", records.compareAndSet(key, expected, value)),
    delete: (key, expected) => call("delete", records.delete(key, expected))
  })
})

/**
 * One store for all simulated nodes. For `Fault.storeOutage`, its name is `leases`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerStore: Layer.Layer<LeaseStore, never, SimulatedStore.Links | Simulation.SharedLayers> = Layer
  .effect(LeaseStore, connect).pipe(Layer.provide(Simulation.shared(Layer.effect(LeaseStore, makeMemory))))

/**
 * `Lease.layer` with {@link layerStore}.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer = (options?: Lease.Options) => Layer.provideMerge(Lease.layer(options), layerStore)

/**
 * No two nodes hold the same lease at the same time. Each node uses its own clock to decide whether it still holds a
 * lease. Each new holder has a higher fencing token than all holders before it.
 *
 * **Gotchas**
 *
 * The invariant does not hold if clock rates differ by more than 10 %.
 *
 * @category invariants
 * @since 0.1.0
 */
export const oneHolder: Invariant.Invariant<Lease.Lease> = Invariant.watching(
  "a lease has one holder",
  (simulation) => {
    const lastGrants = new Map<string, { readonly token: number; readonly holder: string }>()
    return Effect.succeed(Effect.gen(function*() {
      const holders = new Map<string, string>()
      for (const name of simulation.running()) {
        const holder = `process ${simulation.startCountOf(name)} of ${name}`
        const leases = yield* simulation.peek(name, Lease.Lease.use(({ held }) => held))
        for (const lease of leases) {
          const other = holders.get(lease.name)
          if (other !== undefined) return yield* Effect.fail(`${other} and ${holder} hold the lease ${lease.name}`)
          holders.set(lease.name, holder)
          const former = lastGrants.get(lease.name)
          const isNewHolder = former !== undefined && former.holder !== holder
          if (isNewHolder && former.token >= lease.token) {
            return yield* Effect.fail(
              `${holder} has the fencing token ${lease.token} for ${lease.name}, after ${former.holder} had ${former.token}`
            )
          }
          lastGrants.set(lease.name, { token: lease.token, holder })
        }
      }
    }))
  }
)
