/**
 * Whether a deploy may go on: the application has built its layers, and this node has joined the cluster and has the
 * data of its collections.
 *
 * `Gossip.layer` provides the service, and `GossipHttp` serves it as `GET /ready`. The node waits for the layers of the
 * application only if `Gossip.provideNode` provides it.
 *
 * **Example** (A node that is not ready until its cache is warm)
 *
 * ```ts import.meta.vitest check
 * import { Readiness } from "@effect-gossip/core"
 * import { Effect, Layer } from "effect"
 *
 * declare const warmUp: Effect.Effect<void>
 *
 * const WarmCache = Layer.effectDiscard(Effect.gen(function*() {
 *   const readiness = yield* Readiness.Readiness
 *   const condition = yield* readiness.add("cache", "the cache is still cold")
 *   yield* Effect.forkScoped(Effect.andThen(warmUp, condition.met))
 * }))
 * ```
 *
 * @since 0.1.0
 */

import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import type { StartPhase } from "../internal/application/startPhase.ts"
import type { Ended, GossipError } from "../internal/errors/gossipError.ts"
import type { Builds } from "./internal/readiness/builds.ts"
import type { ListenerWaits } from "./internal/readiness/listenerWaits.ts"

/**
 * A condition that is not met. `reason` is a sentence for operators.
 *
 * @category models
 * @since 0.1.0
 */
export const Missing = Schema.Struct({ name: Schema.String, reason: Schema.String })

/**
 * @category models
 * @since 0.1.0
 */
export interface Missing extends Schema.Schema.Type<typeof Missing> {}

/**
 * A condition that a layer has added. The layer can change its state at any time.
 *
 * @category models
 * @since 0.1.0
 */
export interface Condition {
  /** Marks the condition as met. */
  readonly met: Effect.Effect<void>
  /** Marks the condition as missing, or changes its reason. */
  readonly missing: (reason: string) => Effect.Effect<void>
  /** Changes the state from synchronous code. `undefined` means that the condition is met. */
  readonly setUnsafe: (reason: string | undefined) => void
}

// This interface needs a name. The build does not remove hidden members from a type literal in an `extends` clause.
/**
 * The operations of the service {@link Readiness}.
 *
 * @category models
 * @since 0.3.0
 */
export interface Operations {
  /** Returns the missing conditions. The node is ready if the list is empty. */
  readonly check: Effect.Effect<ReadonlyArray<Missing>>

  /** Whether no condition is missing. */
  readonly isReady: Effect.Effect<boolean>

  /** Like `isReady`, for synchronous code. */
  readonly isReadyUnsafe: () => boolean

  /** Whether the node is ready, or has been ready at some time. */
  readonly hasBeenReadyUnsafe: () => boolean

  /**
   * Waits until the node is ready. Fails with `PermanentFailure` or `Stopped` if the node ends first. This effect
   * ignores the condition `started`, which is met only when all layers are built. So a layer can use it without waiting
   * for itself.
   *
   * Until it has returned for the first time after the layers are built, it also waits for the listeners that the
   * program has started on a node that is ready already.
   */
  readonly await: Effect.Effect<void, GossipError<Ended>>

  /** Adds a condition until the scope closes. The condition is missing at first, for the given reason. */
  readonly add: (name: string, reason: string) => Effect.Effect<Condition, never, Scope.Scope>

  /**
   * Like `add`, for the first sync of a collection.
   *
   * @internal
   */
  readonly addSync: Operations["add"]

  /**
   * Like `isReadyUnsafe`, but ignores the first sync of each collection that has opened after the node became ready.
   *
   * @internal
   */
  readonly isReadyButForLateSyncs: () => boolean

  /** @internal */
  readonly phase: () => StartPhase

  /** @internal */
  readonly endJoin: (joined: Condition) => void

  /** @internal */
  readonly resumeStart: Effect.Effect<Effect.Effect<ReadonlyArray<Missing>>>

  /** @internal */
  readonly builds: Builds

  /** @internal */
  readonly listeners: ListenerWaits

  /**
   * Calls a function after each change of a condition, and when an application begins to stop, until the scope closes.
   *
   * @internal
   */
  readonly observe: (observer: () => void) => Effect.Effect<void, never, Scope.Scope>
}

/**
 * The conditions under which this node is ready. The node gossips and syncs whether or not it is ready.
 *
 * @category services
 * @since 0.1.0
 */
export class Readiness extends Context.Service<Readiness, Operations>()("@effect-gossip/core/lifecycle/Readiness") {}
