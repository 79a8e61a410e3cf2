/**
 * One run of an entity on this runner, from its first call until it stops. A restart after a defect only builds new handlers.
 *
 * An entity **retires** when its shard moves or its runner stops. It then takes no new call, and Effect Cluster waits up to
 * `entityTerminationTimeout` for its open calls.
 */
import { CurrentAddress } from "effect/cluster/Entity"
import type { EntityAddress } from "effect/cluster/EntityAddress"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"

/** Effect does not export this service. If a later version renames it, the tests of this folder fail. */
const Retired = Context.Reference<Latch.Latch>("effect/cluster/internal/CurrentRetirementLatch", {
  defaultValue: () => Latch.makeUnsafe()
})

export interface Activation {
  readonly address: EntityAddress
  readonly retired: Latch.Latch
  /** Whether a build of the handlers has succeeded. */
  hasStarted: boolean
  /** Whether a defect has ended the handlers, and no new ones are built yet. */
  isRestarting: boolean
  /** Whether the entity recognizes a repeated call, so that a repeat is always safe. */
  isDurable: boolean
}

const activations = new WeakMap<Latch.Latch, Activation>()

/** Returns the activation whose handlers are being built or restarted. */
export const current = Effect.gen(function*() {
  const address = Context.getUnsafe(yield* Effect.context(), CurrentAddress)
  const retired = yield* Retired
  if (!activations.has(retired)) {
    activations.set(retired, { address, retired, hasStarted: false, isRestarting: false, isDurable: false })
  }
  return activations.get(retired)!
})
