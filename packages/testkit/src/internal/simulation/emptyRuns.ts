/**
 * Refuses a run whose invariants have held only because its options gave them nothing to find. The simulator can tell
 * this only afterwards, because it depends on what the program has done, and on how long that took.
 */
import * as Effect from "effect/Effect"
import type { Fault } from "../../Fault.ts"
import { durationOf, isPermanent } from "../faults/faultExtent.ts"
import { seconds } from "../timeline/text.ts"
import { InvalidFault, InvalidOption, SimulationError } from "./errors.ts"

/** What a run has done. Times are milliseconds since its start. */
export interface Run {
  readonly invariants: ReadonlyArray<{ readonly within: number }>
  /** The time between two checks. */
  readonly interval: number
  readonly hasStartedNode: boolean
  /** The option `faults` and the injected faults that the run had to heal, with the time at which each was due. */
  readonly faults: ReadonlyArray<{ readonly fault: Fault; readonly dueAt: number }>
  /** The time at which the program and all faults had ended, and the run healed the network. */
  readonly healedAt: number
  /** The time at which the operations had ended too. */
  readonly endedAt: number
}

/**
 * If the program and the faults end within this many milliseconds, the final check alone is enough. Otherwise a search
 * would fail whenever it draws a very short schedule.
 */
const maxUncheckedTime = 1000

/** A fault that has lasted for less than this many milliseconds has had no effect. */
const minFaultDuration = 0.5

export const refuseEmptyRun = (run: Run): Effect.Effect<void, SimulationError> => {
  const reason = findReason(run)
  return reason === undefined ? Effect.void : Effect.fail(new SimulationError({ reason }))
}

const findReason = ({ endedAt, faults, hasStartedNode, healedAt, interval, invariants }: Run) => {
  if (invariants.length === 0) return undefined

  if (!hasStartedNode) {
    const problem = "no node has started, so the invariants had nothing to check. Start a node with `sim.start`"
    return new InvalidOption({ option: "start", problem })
  }

  const mustAlwaysHold = invariants.some(({ within }) => within <= 0)
  if (mustAlwaysHold && endedAt > maxUncheckedTime && endedAt < interval) {
    const problem = `the program and the faults have ended after ${seconds(endedAt)}, before the first check at ` +
      `${seconds(interval)}. Choose a shorter time`
    return new InvalidOption({ option: "checkEvery", problem })
  }

  for (const { dueAt, fault } of faults) {
    const lastsUntilHealed = durationOf(fault) === Infinity && !isPermanent(fault)
    if (lastsUntilHealed && healedAt - dueAt < minFaultDuration) {
      const problem = `the ${fault._tag} at ${seconds(fault.at)} has ended at once, because a fault without \`for\` ` +
        "lasts only as long as the program and the other faults. Give it a duration with `for`, " +
        "or let time pass after it with `sim.advance`"
      return new InvalidFault({ problem })
    }
  }
  return undefined
}
