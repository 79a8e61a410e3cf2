/** Builds the service `Lifecycle` from its two halves: `startup.ts` for the join, and `leaving.ts` for the leave. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { Membership } from "../../membership/Membership.ts"
import { Readiness } from "../../node/Readiness.ts"
import { Lifecycle } from "../Lifecycle.ts"
import type * as JoinCheck from "./joinCheck.ts"
import * as Leaving from "./leaving.ts"
import * as Startup from "./startup.ts"

/** The effect that hands off the node's data to other members and then leaves the cluster, within `leaveTimeout`. */
class Departure extends Context.Service<Departure, Effect.Effect<void>>()(
  "@effect-gossip/core/lifecycle/internal/layers/Departure"
) {}

/**
 * Provides `Lifecycle` and `Readiness`. Also replaces `Membership` with a service whose `leave` first hands off the
 * node's data.
 */
export const layer = (options: JoinCheck.Options & Leaving.Options) =>
  Layer.effectContext(Effect.gen(function*() {
    const startup = yield* Startup.make(options)
    const leaving = yield* Leaving.make(options, startup)
    return Context.make(Lifecycle, { ...startup.service, ...leaving.service }).pipe(
      Context.add(Readiness, startup.readiness),
      Context.add(Membership, leaving.membership),
      Context.add(Departure, leaving.depart)
    )
  }))

/** Leaves the cluster before the other parts of the node close, so that the node can still send its last messages. */
export const layerLeave = Layer.effectDiscard(Departure.use((depart) => Effect.addFinalizer(() => depart)))
