/** Gives each node one lease service, however many layers ask for it. */
import type { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import { LocalNode } from "@effect-gossip/core/LocalNode"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Latch from "effect/Latch"
import * as Scope from "effect/Scope"
import { fail, LeaseLayerConflict } from "../errors.ts"
import type { Lease } from "../Lease.ts"
import type { Settings } from "./store/storeClient.ts"

interface Shared {
  readonly settings: Settings
  readonly service: Effect.Effect<Lease["Service"], GossipError<InvalidOption>>
  readonly scope: Scope.Closeable
  readonly closed: Latch.Latch
  /** The number of layers that use the service. If it is 0, the service is closing. */
  users: number
}

const services = new WeakMap<LocalNode["Service"], Shared>()

const nodeOfService = new WeakMap<Lease["Service"], LocalNode["Service"]>()

/** Returns whether `Lease.layer` has made this service for another node of the same process, as can happen in a test. */
export const belongsToOtherNode = (lease: Lease["Service"], node: LocalNode["Service"]): boolean =>
  (nodeOfService.get(lease) ?? node) !== node

/** Returns the settings of the service that a node already has. */
export const runningSettings = (node: LocalNode["Service"]): Settings | undefined => {
  const shared = services.get(node)
  return shared?.users === 0 ? undefined : shared?.settings
}

const describe = ({ duration, lastToken }: Settings, store: string): string =>
  `leases of ${duration} ms from ${store}` +
  (lastToken === 0 ? "" : ` with tokens above ${lastToken}`)

/**
 * Returns the lease service of the node, and runs `make` if there is none yet. Fails with `LeaseLayerConflict` if the
 * existing service has other settings. The service closes when the scope of its last user closes.
 */
export const oneLeaseService = Effect.fnUntraced(function*<R>(
  settings: Settings,
  make: Effect.Effect<Lease["Service"], GossipError<InvalidOption>, R>
) {
  const node = yield* LocalNode
  const scope = yield* Scope.make()
  const service = yield* Effect.cached(
    Effect.provideContext(Scope.provide(make, scope), yield* Effect.context<Exclude<R, Scope.Scope>>())
  )
  const enter: Effect.Effect<Shared> = Effect.suspend(() => {
    const existing = services.get(node)
    if (existing?.users === 0) return Effect.andThen(existing.closed.await, enter)
    const shared = existing ?? { settings, service, scope, closed: Latch.makeUnsafe(), users: 0 }
    services.set(node, shared)
    shared.users++
    return Effect.succeed(shared)
  })
  const close = ({ closed, scope }: Shared) =>
    Effect.ensuring(
      Scope.close(scope, Exit.void),
      Effect.andThen(Effect.sync(() => services.delete(node)), closed.open)
    )
  const shared = yield* Effect.acquireRelease(enter, (shared) => --shared.users > 0 ? Effect.void : close(shared))
  const first = describe(shared.settings, "a store")
  const second = describe(settings, settings.store === shared.settings.store ? "a store" : "another LeaseStore layer")
  if (first !== second) return yield* fail(new LeaseLayerConflict({ first, second }))
  const lease = yield* shared.service
  nodeOfService.set(lease, node)
  return lease
})
