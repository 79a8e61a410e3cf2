/**
 * Gives each node one lease service, however many layers ask for it. For example, an application builds `Lease.layer`,
 * and `GossipCluster.layer` builds another one. The first layer starts the service, and the last one to close stops it.
 */
import { ownServices } from "@effect-gossip/core/AddOn"
import type { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import { LocalNode } from "@effect-gossip/core/LocalNode"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Latch from "effect/Latch"
import * as Scope from "effect/Scope"
import { fail, LeaseLayerConflict } from "../errors.ts"
import type { Lease } from "../service.ts"
import type { Settings } from "./store/storeClient.ts"

interface Shared {
  readonly settings: Settings
  readonly service: Effect.Effect<Lease["Service"], GossipError<InvalidOption>>
  readonly scope: Scope.Closeable
  readonly closed: Latch.Latch
  /** The number of layers that use the service. */
  users: number
  /** `Closing` begins when the last user leaves. A new user then waits for `closed`, and starts another service. */
  state: "Open" | "Closing"
}

const services = new WeakMap<LocalNode["Service"], Shared>()

const nodeOfService = new WeakMap<Lease["Service"], LocalNode["Service"]>()

/** Returns whether `Lease.layer` has made this service for another node of the same process, as can happen in a test. */
export const belongsToOtherNode = (lease: Lease["Service"], node: LocalNode["Service"]): boolean => {
  const owner = nodeOfService.get(lease)
  return owner !== undefined && owner !== node
}

/** Returns the settings of the service that a node already has. */
export const runningSettings = (node: LocalNode["Service"]): Settings | undefined => {
  const shared = services.get(node)
  return shared?.state === "Open" ? shared.settings : undefined
}

const describe = ({ duration, lastToken }: Settings, store: string): string =>
  `leases of ${duration} ms from ${store}` +
  (lastToken === 0 ? "" : ` with tokens above ${lastToken}`)

const isSameSettings = (a: Settings, b: Settings): boolean =>
  a.duration === b.duration && a.lastToken === b.lastToken && a.store === b.store

const conflictOf = (running: Settings, requested: Settings) => new LeaseLayerConflict({
  first: describe(running, "a store"),
  second: describe(requested, requested.store === running.store ? "a store" : "another LeaseStore layer")
})

/**
 * Returns the lease service of the node, and runs `make` if there is none yet. Fails with `LeaseLayerConflict` if the
 * existing service has other settings. The service closes when the scope of its last user closes.
 */
export const oneLeaseService = Effect.fnUntraced(function*<R>(
  settings: Settings,
  make: Effect.Effect<Lease["Service"], GossipError<InvalidOption>, R | Scope.Scope>
) {
  const node = yield* LocalNode
  const scope = yield* Scope.make()
  const asOwner = yield* ownServices<R>()
  // `make` does not run yet. If the node already has a service, `scope` and `service` stay unused.
  const service = yield* Effect.cached(Scope.provide(asOwner(make), scope))
  const enter: Effect.Effect<Shared> = Effect.suspend(() => {
    const existing = services.get(node)
    if (existing?.state === "Closing") return Effect.andThen(existing.closed.await, enter)
    const shared: Shared = existing ?? { settings, service, scope, closed: Latch.makeUnsafe(), users: 0, state: "Open" }
    services.set(node, shared)
    shared.users++
    return Effect.succeed(shared)
  })
  const leave = (shared: Shared) => {
    shared.users--
    if (shared.users > 0) return Effect.void
    shared.state = "Closing"
    return Effect.ensuring(
      Scope.close(shared.scope, Exit.void),
      Effect.andThen(Effect.sync(() => services.delete(node)), shared.closed.open)
    )
  }
  const shared = yield* Effect.acquireRelease(enter, leave)
  if (!isSameSettings(shared.settings, settings)) return yield* fail(conflictOf(shared.settings, settings))
  const lease = yield* shared.service
  nodeOfService.set(lease, node)
  return lease
})
