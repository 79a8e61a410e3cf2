/**
 * Time limits, and the only three things that a node does differently under Effect's `TestClock`.
 *
 * That clock advances only when the test adjusts it, and a test cannot do so while it waits for a layer to start or to
 * close. Without {@link withinAtStop} and {@link startingAge}, such a test would hang unless it uses the testkit.
 * {@link measuresWork} is the third exception. `docs/reference/testing.md` explains them to users.
 */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"
import { MixedScheduler, type Scheduler } from "effect/Scheduler"
import type { TestClock } from "effect/testing/TestClock"

/** Runs an effect with a timeout of `millis`, and returns `undefined` if the effect takes longer. */
export const within = <A, E>(millis: number, effect: Effect.Effect<A, E>): Effect.Effect<A | undefined, E> =>
  Effect.raceFirst(effect, Effect.as(Effect.sleep(millis), undefined))

/**
 * Like {@link within}, for a wait in a finalizer. Under `TestClock`, this function advances the clock until the effect
 * has ended, because the test cannot do so while it waits for the finalizer. The effect itself runs as in production,
 * with the same timers and the same limits.
 */
export const withinAtStop = <A, E>(millis: number, effect: Effect.Effect<A, E>): Effect.Effect<A | undefined, E> =>
  Effect.withFiber((fiber) => {
    const clock = fiber.getRef(Clock.Clock)
    const limited = within(millis, effect)
    if (!isTestClock(clock) || fiber.getRef(TestkitAdvancesClock)) return limited
    return Effect.raceFirst(limited, Effect.forever(advanceOneStep(clock)))
  })

/**
 * True in the fibers of a node that `TestNodes` has started. The testkit advances the clock while such a node stops, so
 * {@link withinAtStop} leaves the clock alone. Otherwise a background job that closes a map could move the clock in
 * the middle of a test.
 */
export const TestkitAdvancesClock = Context.Reference<boolean>(
  "@effect-gossip/core/internal/time/timeLimits/TestkitAdvancesClock",
  { defaultValue: () => false }
)

/** One step advances a `TestClock` by this many milliseconds. */
const stepMillis = 50

/** Before each step, the other fibers get this many chances to run. */
const turnsPerStep = 100

/**
 * Advances a `TestClock` by a short time. The other fibers run first, so that work which needs no timer can end while
 * the clock still stands.
 */
export const advanceOneStep = (clock: TestClock): Effect.Effect<void> =>
  Effect.andThen(
    Effect.repeat(Effect.yieldNow, { times: turnsPerStep }),
    clock.adjust(stepMillis)
  )

/** The age of a new process under `TestClock`, in microseconds. */
const testClockAge = 10_000

/**
 * Returns the age with which a new process starts, in microseconds. It is 0, except under `TestClock`.
 *
 * An encrypting (sealed) transport refuses each datagram that may have been sent before its process started, because an
 * earlier process may have accepted that datagram. While time stands still, no peer can prove that its first datagram
 * is newer. So under `TestClock`, the process pretends to have started 10 ms ago. With any other clock the age must be
 * 0, because an attacker could otherwise replay the datagrams from just before a restart.
 */
export const startingAge = (clock: Clock.Clock): number => isTestClock(clock) ? testClockAge : 0

/**
 * Returns whether time passes while code computes. It does not under `TestClock`, or with the scheduler of a simulation. A
 * node then takes no breaks (`breaks.ts`), because each jump of the clock would look like work, and change the test's course.
 */
export const measuresWork = (clock: Clock.Clock, scheduler: Scheduler): boolean =>
  !isTestClock(clock) && scheduler instanceof MixedScheduler

/**
 * Detects `TestClock`. Do not export this function, because any code that calls it can behave differently in a test
 * than in production, and the test then proves nothing.
 */
const isTestClock = (clock: Clock.Clock): clock is TestClock =>
  ["adjust", "setTime", "withLive"].every((method) => Predicate.hasProperty(clock, method))
