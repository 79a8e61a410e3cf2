import type { Clock } from "effect/Clock"

/** Returns the time of the monotonic clock in milliseconds. Only differences have a meaning. */
export const monotonicNow = (clock: Clock): number => Number(clock.monotonicTimeNanosUnsafe()) / 1_000_000
