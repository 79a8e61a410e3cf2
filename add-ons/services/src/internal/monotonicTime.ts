import { monotonicMillis } from "@effect-gossip/core/AddOn"
import * as Effect from "effect/Effect"

/** Returns a function that reads the time in whole milliseconds. A step of the wall clock does not change this time. */
export const monotonicTime = Effect.clockWith((clock) => Effect.succeed(() => Math.floor(monotonicMillis(clock))))
