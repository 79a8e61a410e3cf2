import { GossipError, type InvalidOption } from "@effect-gossip/core/Gossip"
import * as Effect from "effect/Effect"

/** Fails with a `GossipError` that has this reason. */
export const fail = (reason: InvalidOption) => Effect.fail(new GossipError({ reason }))
