/** The assertion for `// =>` in an example: see `doctest.ts`. */
import * as Equal from "effect/Equal"
import { assert } from "vitest"

/** Compares Effect's data types, arrays and plain objects by value. */
export const assertEqual = (actual: unknown, expected: unknown): void => {
  if (!Equal.equals(actual, expected)) assert.deepStrictEqual(actual, expected)
}
