/**
 * A prefix for all seeds, with which this repository runs its own tests with other random numbers.
 *
 * Only the setup of those tests sets the prefix. The package does not export this module, and does not read the prefix
 * from the environment, so that the seed of a user always gives the same run.
 */
let prefix = ""

/** Sets the prefix for generators that are created later. `""` means no prefix. */
export const setSeedPrefix = (value: string): void => {
  prefix = value
}

/** Returns the seed that a generator should use: with the prefix `a`, the seed 7 becomes `a/7`. */
export const varySeed = <Seed extends string | number>(seed: Seed): Seed | string =>
  prefix === "" ? seed : `${prefix}/${seed}`
