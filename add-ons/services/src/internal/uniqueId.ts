import { Membership } from "@effect-gossip/core/Membership"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Hash from "effect/Hash"
import * as Random from "effect/Random"

/**
 * Returns a random integer for use as an id. It includes the node's name and the current time, so that ids differ even
 * if all processes have the same random seed.
 */
export const uniqueId = Effect.gen(function*() {
  const membership = yield* Membership
  const { id: name } = yield* membership.self
  const now = yield* Clock.currentTimeMillis
  const random = yield* Random.nextIntBetween(0, 2 ** 48)
  return Hash.string(name) + Math.floor(now) + random
})
