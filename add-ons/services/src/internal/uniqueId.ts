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
  const { id } = yield* (yield* Membership).self
  return Hash.string(id) + Math.floor(yield* Clock.currentTimeMillis) + (yield* Random.nextIntBetween(0, 2 ** 48))
})
