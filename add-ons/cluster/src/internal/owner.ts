/** The owners of long-lived parts: the cluster's layer for the parts that callers share, and an entity's layer for its handlers. */
import { ownServices } from "@effect-gossip/core/AddOn"
import type { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"

type AsOwner = Effect.Success<ReturnType<typeof ownServices<never>>>

/** The owner is a property of the service, so that it survives the wrappers which copy that service. */
const owner: unique symbol = Symbol("owner")

type Owned = Sharding["Service"] & { readonly [owner]?: AsOwner }

export const withOwner = (sharding: Sharding["Service"], asOwner: AsOwner): Owned => ({ ...sharding, [owner]: asOwner })

/** Returns the services of the cluster's layer. Effect's own runners do not tell theirs, so the caller stands in. */
export const ownerOf = ({ [owner]: asOwner }: Owned): Effect.Effect<AsOwner> =>
  asOwner === undefined ? ownServices() : Effect.succeed(asOwner)

/** Runs a registration without the span and the transactions of its layer, which its handlers would keep. */
export const asNewOwner = <A, E, R>(register: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.flatMap(ownServices<R>(), (asOwner) => asOwner(register))
