/** Checks the values of flags. */
import * as Flag from "effect/cli/Flag"

/** Refuses a number outside of a range. `Flag.withSchema` would do the same, but with a long, technical message. */
export const between = (minimum: number, maximum: number) =>
  Flag.filter<number>(
    (value) => value >= minimum && value <= maximum,
    () => `Expected a number from ${minimum} to ${maximum}.`
  )

/** A flag without a value, which is off by default. */
export const switchFlag = (name: string, description: string): Flag.Flag<boolean> =>
  Flag.Boolean(name).pipe(Flag.withDescription(description), Flag.withDefault(false))
