/** Tests that a node starts with each value in the range of an option, or that the error names the option. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Layer from "effect/Layer"
import { assertBlames, optionValues } from "./optionValues.ts"

interface Setup extends Pick<Simulation.Options, "gossip" | "parts"> {
  readonly layer?: Layer.Layer<never, { readonly message: string }, Simulation.Services>
}

/** Starts a node. Returns the error, or `undefined` if the node has started. */
export const startErrorOf = (setup: Setup): string | undefined => {
  const exit = Simulation.runSyncExit({ nodes: 1, ...setup }, () => Effect.void)
  return Exit.isFailure(exit) ? String(Cause.squash(exit.cause)) : undefined
}

export const check = (
  subject: string,
  schema: Parameters<typeof optionValues>[0],
  setupOf: (options: object) => Setup
) =>
  it(subject, () => {
    assert.isUndefined(startErrorOf(setupOf({})))
    const values = optionValues(schema)
    assert.isNotEmpty(values)
    for (const value of values) {
      const error = startErrorOf(setupOf(value.options))
      if (error !== undefined) assertBlames(error, value)
    }
  })
