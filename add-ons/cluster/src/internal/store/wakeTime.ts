/**
 * When a runner must load an entity to run its earliest timer. Stores keep this value in one sorted column, so it is:
 *
 * - a time in milliseconds since 1970, by the runner's clock,
 * - -1 (`wakeAtOnce`), if a timer was set without a time, or
 * - `null`, if the entity has no timer.
 */
export type WakeTime = number | null

/** The wake time of a timer without a time. It comes before all other timers, and is due whatever the clock shows. */
export const wakeAtOnce = -1
