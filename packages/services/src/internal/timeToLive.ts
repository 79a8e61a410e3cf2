import * as Duration from "effect/Duration"

/** Returns the nearest finite time to live that a `ReplicatedMap` accepts. */
export const timeToLiveOf = (duration: Duration.Duration): Duration.Duration =>
  Duration.clamp(duration, { minimum: Duration.millis(1), maximum: Duration.days(3650) })
