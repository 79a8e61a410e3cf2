/**
 * `Sharding.layer`, but a shutdown cancels the runner's call of `RunnerStorage.register`, if that call still waits.
 *
 * Effect Cluster would wait for the registration's timeout of 5 s, which never passes under `TestClock`.
 */
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import * as Sharding from "effect/cluster/Sharding"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import { lockError } from "../locks.ts"

export const layer = Layer.unwrap(Effect.gen(function*() {
  const storage = yield* RunnerStorage
  const { preemptiveShutdown } = yield* ShardingConfig
  const closing = Latch.makeUnsafe()
  const cancelAtClose = Effect.addFinalizer(() => closing.open)
  const cancelled = closing.whenOpen(Effect.fail(lockError("the runner is shutting down")))
  const register: typeof storage.register = (runner, isHealthy) =>
    Effect.raceFirst(storage.register(runner, isHealthy), cancelled)

  const make = Effect.gen(function*() {
    const sharding = yield* Sharding.Sharding
    // This finalizer is added after those of `Sharding`, so it runs before them.
    yield* cancelAtClose
    if (!preemptiveShutdown) return sharding
    // Also cancel when a layer of entities closes, because with `preemptiveShutdown` the first layer that closes starts
    // the shutdown.
    return Sharding.Sharding.of({
      ...sharding,
      registerEntity: (...args) => Effect.andThen(sharding.registerEntity(...args), cancelAtClose)
    })
  })
  return Layer.effect(Sharding.Sharding, make).pipe(
    Layer.provide(Sharding.layer),
    Layer.provide(Layer.succeed(RunnerStorage, { ...storage, register }))
  )
}))
