/**
 * Shortens the pause of one second that `Sharding` makes after each acquisition of shards.
 *
 * During this pause a runner neither takes nor releases a shard, and a deploy adds up several pauses. Effect has no
 * option for it. So this module gives `Sharding` a `Clock` that recognizes the pause by its length and by a log
 * annotation of the acquisition loop, and sleeps for a shorter time.
 */
import { warnOnceOfEffectChange } from "@effect-gossip/core/AddOn"
import { Clock } from "effect/Clock"
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { CurrentLogAnnotations } from "effect/References"

const originalPauseMillis = 1000
const shortPause = Duration.millis(100)

/**
 * After this many acquisitions in a row without a pause, the runner warns that Effect's code has changed, and that this
 * module no longer finds the pause. A single missing pause is normal if an acquisition ends at the same time as its
 * timeout.
 */
const maxMissedPauses = 2

/**
 * Returns the clock with another `sleep`. It is a proxy, because entities also get this clock, and may need the
 * additional members of a `TestClock`.
 */
const withSleep = (clock: Clock, sleep: Clock["sleep"]): Clock => {
  const methods = new Map<PropertyKey, unknown>([["sleep", sleep]])
  return new Proxy(clock, {
    get: (_, key) => {
      const member: unknown = Reflect.get(clock, key)
      if (typeof member !== "function") return member
      if (!methods.has(key)) methods.set(key, member.bind(clock))
      return methods.get(key)
    }
  })
}

/** Provide this layer to `Sharding.layer`. */
export const layer = Layer.effectContext(Effect.gen(function*() {
  const clock = yield* Clock
  const storage = yield* RunnerStorage
  // Only the first sleep after an acquisition is the pause. The annotation alone does not identify it, because the
  // fibers that stop entities inherit the annotation from the loop.
  let isPauseNext = false
  let missedPauses = 0
  const warn = warnOnceOfEffectChange("its loop for the acquisition of shards, so calls can wait 3 s in a deploy")

  const expectPause = Effect.suspend(() => {
    missedPauses = isPauseNext ? missedPauses + 1 : 0
    isPauseNext = true
    return missedPauses < maxMissedPauses ? Effect.void : warn
  })
  const acquire: typeof storage.acquire = (address, shards) => Effect.tap(storage.acquire(address, shards), expectPause)

  const sleepOrPause = Effect.flatMap(CurrentLogAnnotations, ({ fiber }) => {
    const isPause = isPauseNext && fiber === "Shard acquisition loop"
    if (!isPause) return clock.sleep(Duration.millis(originalPauseMillis))
    isPauseNext = false
    return clock.sleep(shortPause)
  })
  const sleep: Clock["sleep"] = (duration) =>
    isPauseNext && Duration.toMillis(duration) === originalPauseMillis ? sleepOrPause : clock.sleep(duration)

  return Context.make(RunnerStorage, { ...storage, acquire }).pipe(Context.add(Clock, withSleep(clock, sleep)))
}))
