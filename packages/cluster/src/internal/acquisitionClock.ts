/**
 * Shortens the pause of one second that `Sharding` makes after each acquisition of shards.
 *
 * During this pause a runner neither takes nor releases a shard, and a deploy adds up several pauses. Effect has no option
 * for it. If a later version of Effect changes the loop, this clock has no effect, and shards only move more slowly.
 */
import { Clock } from "effect/Clock"
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { CurrentLogAnnotations } from "effect/References"
import { lockTimes } from "./locks.ts"

const effectsPause = 1000
const pause = Duration.millis(100)

const make = (clock: Clock): Clock => {
  const sleep: Clock["sleep"] = (duration) =>
    Duration.toMillis(duration) !== effectsPause ? clock.sleep(duration) : Effect.flatMap(
      CurrentLogAnnotations,
      ({ fiber }) => clock.sleep(fiber === "Shard acquisition loop" ? pause : duration)
    )
  // entities also get this clock, so it must keep all members of a `TestClock`
  return new Proxy(clock, {
    get: (_, key) => {
      const member: unknown = key === "sleep" ? sleep : Reflect.get(clock, key)
      return typeof member === "function" ? member.bind(clock) : member
    }
  })
}

/** The storage keeps the real clock, because its own timeouts must not change. */
const withClock = (storage: RunnerStorage["Service"], clock: Clock): RunnerStorage["Service"] => ({
  ...storage,
  acquire: (address, shards) => Effect.provideService(storage.acquire(address, shards), Clock, clock),
  release: (address, shard) => Effect.provideService(storage.release(address, shard), Clock, clock),
  releaseAll: (address) => Effect.provideService(storage.releaseAll(address), Clock, clock)
})

/** Provide this layer to `Sharding.layer`. */
export const layer = Layer.effectContext(Effect.gen(function*() {
  const clock = yield* Clock
  const storage = Context.make(RunnerStorage, withClock(yield* RunnerStorage, clock))
  // the loop's timeout would look like the pause
  const isAmbiguous = lockTimes(yield* ShardingConfig).interval === effectsPause
  return isAmbiguous ? storage : Context.add(storage, Clock, make(clock))
}))
