/** A defect for tests to throw, and a way to find it in the result of a simulation. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert } from "@effect/vitest"
import { Cause, Exit } from "effect"

export const bug = new Error("my bug")
export const throwBug = (): never => {
  throw bug
}

/** Returns the defect that has ended a run. */
export const defectOf = (exit: Exit.Exit<unknown, unknown>): Simulation.Defect => {
  const error = Exit.isFailure(exit) ? Cause.squash(exit.cause) : "the run has passed"
  if (error instanceof Simulation.SimulationError && error.reason._tag === "Defect") return error.reason
  return assert.fail(`expected a defect, but: ${String(error)}`)
}
