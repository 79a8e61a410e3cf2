/**
 * Applies the option `startTime` of a run.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { format } from "effect/Formatter"
import * as Predicate from "effect/Predicate"
import * as TestClock from "effect/testing/TestClock"
import { InvalidOption, SimulationError } from "./errors.ts"

/** Returns the Unix time of the option, or `undefined` if the option is absent or invalid. */
export const epochOf = (startTime: Date | undefined): number | undefined =>
  Predicate.isDate(startTime) && !Number.isNaN(startTime.getTime()) ? startTime.getTime() : undefined

/** Sets the clock of a run. `Simulation.runSyncExit` creates its clock at that time, which can lie before the default. */
export const setStartTime = Effect.fnUntraced(
  function*(startTime: Date | undefined): Effect.fn.Return<void, SimulationError> {
    if (startTime === undefined) return
    const epoch = epochOf(startTime)
    if (epoch === undefined) {
      const problem = `expected a valid Date, received ${format(startTime)}`
      return yield* new SimulationError({ reason: new InvalidOption({ option: "startTime", problem }) })
    }
    if (epoch !== (yield* Clock.currentTimeMillis)) yield* TestClock.setTime(epoch)
  }
)
