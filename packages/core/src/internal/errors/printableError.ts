import { NodeInspectSymbol } from "effect/Inspectable"

/**
 * Returns a subclass of an error class of Effect, whose errors `console.error` prints like any other `Error`: with the
 * message and the stack, and then the fields. Effect would print only the fields, such as
 * `{ reason: { _tag: "Stopped" } }`. The JSON and the schema of an error stay the same.
 *
 * Call this function in the `extends` clause of a class, so that a bundler can still drop that class if it is unused.
 */
export const printableError = <
  // oxlint-disable-next-line typescript/no-explicit-any -- TypeScript lets a class extend only a parameter of this type
  Base extends new(...args: Array<any>) => Error
>(base: Base): Base =>
  class extends base {
    /** Hides the method with which Effect replaces the default output. */
    get [NodeInspectSymbol]() {
      return undefined
    }
  }
