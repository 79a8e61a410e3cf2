/** Time limits for calls to the operating system, which does not follow the `Clock` of the program. */
import * as Effect from "effect/Effect"
import { setTimeout } from "node:timers/promises"

/** Sleeps in real time. Unlike `Effect.sleep`, it also ends if the program uses a `TestClock`. */
export const sleep = (millis: number) => Effect.promise((signal) => setTimeout(millis, undefined, { signal }))
