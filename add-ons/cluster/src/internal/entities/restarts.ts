/**
 * Makes sure that each call ends, even if its entity keeps having defects.
 *
 * After a defect in a handler, Effect Cluster **restarts** the entity: it pauses, builds new handlers, and gives them
 * the open calls again. It does so without a limit, so a call whose handler always throws would never end. This module
 * fails such a call once its defects have gone on for `retryTime`.
 *
 * An entity can also retire during the pause, for example because its shard moves. Effect Cluster would keep the shard
 * until the end of the pause, and then drop the calls without a reply. This module ends the pause early, and makes the
 * callers repeat the dropped calls.
 *
 * `activation.ts` defines the terms _activation_ and _retire_. The flag `hasStarted` of an activation is false during
 * the first build of the handlers.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import * as Cause from "effect/Cause"
import { Clock } from "effect/Clock"
import * as Envelope from "effect/cluster/Envelope"
import * as Message from "effect/cluster/Message"
import type { Sharding } from "effect/cluster/Sharding"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import * as Option from "effect/Option"
import * as Schedule from "effect/Schedule"
import { repeatMark } from "../messages/repeats.ts"
import type { Activation, Activations } from "./activation.ts"
import type { IncomingCall, OpenCalls } from "./openCalls.ts"

type Policy = Schedule.Schedule<unknown, unknown>

/** A call fails if it meets another defect this many milliseconds after its first one. */
const retryTime = 30_000

/** A copy of Effect's default policy for restarts, which Effect does not export. */
const defaultPolicy = Schedule.min([Schedule.exponential(500, 1.5), Schedule.spaced("10 seconds")])

/**
 * The longest time for which a closing layer waits for the running restarts (see `finish` below). Without a limit, the
 * wait could be a deadlock: a restart waits for the former handlers, and an uninterruptible stream among them ends only
 * after the layer has closed.
 */
const finishTimeout = "1 second"

/** Returns the functions for one type of entity. `ownPolicy` is its option `defectRetryPolicy`. */
export const make = Effect.fnUntraced(function*(
  sharding: Sharding["Service"],
  calls: OpenCalls["Service"],
  activations: Activations,
  ownPolicy: Policy | undefined
) {
  const clock = yield* Clock
  const policy: Policy = ownPolicy ? Schedule.concat(ownPolicy, defaultPolicy) : defaultPolicy
  const isClosing = Latch.makeUnsafe()
  const restarts = new Set<Fiber.Fiber<unknown, unknown>>()

  const recordDefect = (call: IncomingCall, cause: Cause.Cause<unknown>) =>
    call.recordDefect(Cause.die(Cause.squash(cause)), monotonicMillis(clock))

  const failCallsAfterRetryTime = Effect.fnUntraced(function*({ address, hasStarted }: Activation) {
    for (const call of calls.callsTo(address)) {
      const { defect } = call
      const hasFailedTooLong = defect !== undefined && defect.lastAt - defect.firstAt >= retryTime
      if (!hasFailedTooLong) continue
      yield* call.end(defect.cause)
      if (!hasStarted) continue
      // Remove the call from the mailbox, so that the next handlers do not get it.
      const envelope = new Envelope.Interrupt({ id: yield* sharding.getSnowflake, address, requestId: call.requestId })
      yield* Effect.ignoreCause(sharding.send(new Message.IncomingEnvelope({ envelope })))
    }
  })

  /** Ends the open calls of a retired entity with `repeatMark`, which makes their callers send them again. */
  const repeatDroppedCalls = (activation: Activation) =>
    Effect.suspend(() => {
      if (!activation.isRetired()) return Effect.void
      const dropped = calls.callsTo(activation.address).filter((call) => call.isDeliveredTo(activation))
      return Effect.forEach(dropped, (call) => call.end(Cause.interrupt(repeatMark)))
    })

  /**
   * Waits until the entity retires. During a restart, the wait also ends when the layer starts to close. The restart
   * and the layer would otherwise wait for each other, because a closing layer waits for all restarts (in `finish`)
   * before its entities retire.
   */
  const awaitMove = ({ awaitRetirement, hasStarted }: Activation) =>
    hasStarted ? Effect.raceFirst(awaitRetirement, isClosing.await) : awaitRetirement

  const pause = Effect.fnUntraced(function*(duration: Duration.Duration) {
    const restart = yield* Effect.fiber
    restarts.add(restart)
    restart.addObserver(() => restarts.delete(restart))
    const activation = yield* activations.current
    activation.isRestarting = true
    yield* failCallsAfterRetryTime(activation)
    yield* Effect.timeoutOption(awaitMove(activation), duration)
  })

  return {
    recordDefect,

    /**
     * The policy for Effect's restarts. The policy does the waiting itself, and gives Effect a delay of zero, so that a
     * move of the shard can end the pause early.
     */
    policy: Schedule.modifyDelay(policy, ({ duration }) => Effect.as(pause(duration), Duration.zero)),

    /**
     * Builds the handlers, and retries after each defect. Returns `None` if the entity must move before that succeeds.
     */
    build: Effect.fnUntraced(function*<A, R>(activation: Activation, build: Effect.Effect<A, never, R>) {
      yield* Effect.addFinalizer(() => repeatDroppedCalls(activation))

      const onDefect = Effect.fnUntraced(function*(cause: Cause.Cause<never>) {
        yield* Effect.logError("Defect building entity handlers", cause)
        for (const call of calls.callsTo(activation.address)) recordDefect(call, cause)
        yield* failCallsAfterRetryTime(activation)
      })
      const attempts = Effect.sandbox(build).pipe(Effect.tapError(onDefect), Effect.retry(policy), Effect.orDie)
      const moved = Effect.as(awaitMove(activation), Option.none())
      const buildUnlessMoved = Effect.raceFirst(moved, Effect.asSome(attempts))
      // Start again if the shard has returned to this runner while the interrupted first build was still ending.
      const isStaying = () => !activation.hasStarted && !activation.isRetired()
      let built = yield* buildUnlessMoved
      while (Option.isNone(built) && isStaying()) built = yield* buildUnlessMoved
      activation.hasStarted = true
      activation.isRestarting = Option.isNone(built)
      return built
    }),

    /**
     * Completes the restarts before the layer of the entities closes. Effect Cluster would otherwise interrupt them,
     * and then wait for their handlers until its timeout.
     */
    finish: isClosing.open.pipe(
      Effect.andThen(() => Fiber.awaitAll([...restarts])),
      Effect.timeoutOption(finishTimeout)
    )
  }
})

export type Restarts = Effect.Success<ReturnType<typeof make>>
