/**
 * When a runner must load an entity to run its earliest timer or task. Stores keep this value in one sorted column, so it is:
 *
 * - a time in milliseconds since 1970, by the runner's clock,
 * - -1 (`wakeAtOnce`), if a task has not had its first attempt, or
 * - `null`, if the entity has neither.
 */
export type WakeTime = number | null

/** The wake time of a new task. It comes before all timers, and is due whatever the clock shows. */
export const wakeAtOnce = -1
