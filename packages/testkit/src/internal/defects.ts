/**
 * Turns the defects that a node reports into the failure of a test. `internal/errors/reportDefect.ts` of `core` has the
 * other half.
 */
import type { ReportDefect } from "@effect-gossip/core/internal/testing"
import * as Cause from "effect/Cause"
import { Defect, SimulationError } from "./simulation/errors.ts"

/**
 * Returns the `ReportDefect` for one node.
 *
 * @param locate returns the name of the node, and the present virtual time in milliseconds
 * @param onDefect gets the error for each defect. Typed errors and interruptions do not reach it
 */
export const makeReporter =
  (
    locate: () => { readonly node: string | undefined; readonly at: number },
    onDefect: (error: SimulationError) => void
  ): ReportDefect =>
  (source, cause) => {
    const die = cause.reasons.find(Cause.isDieReason)
    if (die === undefined) return
    onDefect(new SimulationError({ reason: new Defect({ ...locate(), source, cause: die.defect }) }))
  }
