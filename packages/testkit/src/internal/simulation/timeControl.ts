/**
 * The ways in which a simulation advances time. They work with both clocks, because the clock of virtual time also
 * implements `TestClock`.
 *
 * A run has a time limit, so that a program that waits forever fails early. Time that the test advances on purpose, with
 * `advance` or `until`, does not count towards that limit. The time of `advanceUntilDone` does count.
 */
import { Durations } from "@effect-gossip/core/internal"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as TestClock from "effect/testing/TestClock"
import type * as VirtualTime from "../../VirtualTime.ts"
import { millis } from "../faults/faultFields.ts"
import type * as Timing from "../virtualTime/timing.ts"
import { InvalidOption, NotReached, type SimulationError } from "./errors.ts"
import * as Nodes from "./nodes.ts"
import { checkOptions } from "./unknownOptions.ts"

/** Smallest step of time, in milliseconds. */
const clockStep = 0.001

/** How long after `atMost` the condition of `until` may still run, in milliseconds. Its last poll begins at `atMost`. */
const lastPollTimeout = 100

/** Default limit of the virtual time that passes outside `advance` and `until`, in milliseconds. */
export const maxWaiting = 20 * 60_000

/** Converts an option to milliseconds. Fails with `InvalidOption` unless it is above 0. */
export const positiveMillis = (option: string, input: Duration.Input): Effect.Effect<number, SimulationError> => {
  const read = Durations.read(input)
  if (Result.isFailure(read)) return Nodes.fail(new InvalidOption({ option, problem: read.failure }))
  const duration = Duration.toMillis(read.success)
  return duration > 0
    ? Effect.succeed(duration)
    : Nodes.fail(new InvalidOption({ option, problem: `expected a duration above 0, received ${String(input)}` }))
}

export const makeTimeControl = (timing: Timing.Timing, virtualTime: VirtualTime.VirtualTime["Service"] | undefined) => {
  let timeLimit = maxWaiting

  /** Advances time, and extends the limit of the run by the same duration. */
  const advance = (duration: Duration.Input) =>
    Effect.suspend(() => {
      timeLimit += millis(duration)
      return TestClock.adjust(duration)
    })

  /** Advances time while waiting for a fiber. */
  const advanceUntilDone = Effect.fnUntraced(function*<A, E>(fiber: Fiber.Fiber<A, E>) {
    if (virtualTime === undefined) yield* Effect.yieldNow
    while (fiber.pollUnsafe() === undefined) {
      if (virtualTime === undefined) {
        // `TestClock` runs one `adjust` at a time. Without the race, a check would wait until the program's has ended.
        yield* Effect.raceFirst(Fiber.await(fiber), TestClock.adjust("10 millis"))
      } else {
        // Race with `Fiber.await`, which returns as soon as the fiber ends. `runUntil` alone would return only after
        // all other work at the same virtual time has run.
        const moving = virtualTime.runUntil(() => fiber.pollUnsafe() !== undefined, { atMost: "1 day" })
        yield* Effect.raceFirst(Fiber.await(fiber), Effect.ignore(moving))
      }
    }
    return yield* fiber.pollUnsafe()!
  })

  const until = Effect.fnUntraced(function*<E, R2>(
    condition: Effect.Effect<boolean, E, R2>,
    options: { readonly atMost: Duration.Input; readonly every?: Duration.Input }
  ) {
    yield* checkOptions(options, { atMost: true, every: true })
    const { atMost, every = "10 millis" } = options
    const limit = millis(atMost)
    const step = yield* positiveMillis("every", every)
    const start = timing.now()
    const timeLeft = () => start + limit - timing.now()
    while (true) {
      // Treat less than one clock step as no time left, because the time may be slightly too small after rounding.
      const isLastPoll = timeLeft() < clockStep
      const result = yield* Effect.timeoutOption(condition, timeLeft() + lastPollTimeout)
      // A condition that cannot be interrupted can end after its timeout.
      const isInTime = Option.isSome(result) && timeLeft() + lastPollTimeout >= 0
      if (isInTime && result.value) return Duration.millis(timing.now() - start)
      if (isLastPoll || !isInTime) {
        return yield* Nodes.fail(new NotReached({ atMost: Duration.format(Duration.millis(limit)) }))
      }
      yield* advance(Math.max(0, Math.min(step, timeLeft())))
    }
  })

  return { advance, advanceUntilDone, until, limit: () => timeLimit }
}
