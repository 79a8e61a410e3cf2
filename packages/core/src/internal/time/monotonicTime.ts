import type { Clock } from "effect/Clock"

/** Returns the time of the monotonic clock in milliseconds. `ProtocolContext.now` is such a time. */
export const monotonicMillis = (clock: Clock): number => Number(clock.monotonicTimeNanosUnsafe()) / 1_000_000
