/** Checks what Effect's documentation promises for `RunnerStorage`. Every implementation must pass this suite. */
import { assert, describe, it } from "@effect/vitest"
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Runner from "effect/cluster/Runner"
import * as RunnerAddress from "effect/cluster/RunnerAddress"
import type { RunnerStorage } from "effect/cluster/RunnerStorage"
import * as ShardId from "effect/cluster/ShardId"
import * as Effect from "effect/Effect"
import * as References from "effect/References"
import * as Schedule from "effect/Schedule"
import type * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"

type Storage = RunnerStorage["Service"]

/** Starts a storage for each of several runners in the same cluster. */
export type Start<E> = (count: number) => Effect.Effect<ReadonlyArray<Storage>, E, Scope.Scope>

const addressOf = (index: number) => RunnerAddress.make("10.0.0.1", 4000 + index)
const runnerOf = (index: number) => Runner.make({ address: addressOf(index), groups: ["default"], weight: 1 })
const shards = (...ids: ReadonlyArray<number>) => ids.map((id) => ShardId.make("default", id))
const text = (ids: Iterable<ShardId.ShardId>) => Array.from(ids, String).toSorted()

export const suite = <E>(name: string, start: Start<E>) => {
  const test = (
    title: string,
    count: number,
    program: (storages: ReadonlyArray<Storage>) => Effect.Effect<void, PersistenceError>
  ) => it.effect(title, () =>
    Effect.flatMap(start(count), program).pipe(
      Effect.scoped,
      Effect.raceFirst(Effect.forever(TestClock.adjust("10 millis"))),
      Effect.provideService(References.MinimumLogLevel, "Error")
    ))

  describe(name, () => {
    test(
      "lists a runner immediately after its registration, and not after its end",
      1,
      ([a]) =>
        Effect.gen(function*() {
          yield* a!.register(runnerOf(0), true)
          assert.deepStrictEqual(yield* a!.getRunners, [[runnerOf(0), true]])
          yield* a!.unregister(addressOf(0))
          assert.deepStrictEqual(yield* a!.getRunners, [])
        })
    )

    test("shows each runner and its health to the other runners", 2, ([a, b]) =>
      Effect.gen(function*() {
        const shows = (storage: Storage, isHealthy: boolean | undefined) =>
          storage.getRunners.pipe(
            Effect.map((runners) => runners.find(([{ address }]) => address.port === addressOf(0).port)?.[1]),
            Effect.repeat({ until: (seen) => seen === isHealthy, schedule: Schedule.spaced("20 millis") }),
            Effect.timeout("20 seconds"),
            Effect.orDie
          )
        yield* b!.register(runnerOf(1), true)
        yield* a!.register(runnerOf(0), false)
        yield* shows(b!, false)
        for (const isHealthy of [true, false]) {
          yield* b!.setRunnerHealth(addressOf(0), isHealthy)
          yield* shows(a!, isHealthy)
        }
        yield* a!.unregister(addressOf(0))
        yield* shows(b!, undefined)
      }))

    test("gives each runner its own machine id below 1024", 3, (storages) =>
      Effect.gen(function*() {
        const register = Effect.forEach(storages, (storage, index) => storage.register(runnerOf(index), true))
        // an id from a lease is final once the lease is granted
        const ids = yield* Effect.andThen(register, Effect.delay(register, "5 seconds"))
        assert.strictEqual(new Set(ids).size, 3)
        assert.isTrue(ids.every((id) => id >= 0 && id < 1024))
      }))

    test("locks a shard for one runner at a time", 2, ([a, b]) =>
      Effect.gen(function*() {
        yield* a!.register(runnerOf(0), true)
        yield* b!.register(runnerOf(1), true)
        assert.deepStrictEqual(text(yield* a!.acquire(addressOf(0), shards(1, 2, 3))), text(shards(1, 2, 3)))
        assert.deepStrictEqual(text(yield* b!.acquire(addressOf(1), shards(3, 4))), text(shards(4)))
        // the owner can acquire its own locks again
        assert.deepStrictEqual(text(yield* a!.acquire(addressOf(0), shards(1, 2))), text(shards(1, 2)))
      }))

    test(
      "refreshes the locks of a runner, and none that it has released or never had",
      2,
      ([a, b]) =>
        Effect.gen(function*() {
          yield* a!.register(runnerOf(0), true)
          yield* b!.register(runnerOf(1), true)
          yield* a!.acquire(addressOf(0), shards(1, 2, 3))
          yield* b!.acquire(addressOf(1), shards(4))
          yield* a!.release(addressOf(0), shards(2)[0]!)
          assert.deepStrictEqual(text(yield* a!.refresh(addressOf(0), shards(1, 2, 3, 4))), text(shards(1, 3)))
          assert.deepStrictEqual(yield* a!.refresh(addressOf(0), []), [])
          assert.deepStrictEqual(text(yield* b!.acquire(addressOf(1), shards(2))), text(shards(2)))
          assert.deepStrictEqual(text(yield* a!.refresh(addressOf(0), shards(2))), [])
        })
    )

    test("releases all locks of a runner", 2, ([a, b]) =>
      Effect.gen(function*() {
        yield* a!.register(runnerOf(0), true)
        yield* b!.register(runnerOf(1), true)
        yield* a!.acquire(addressOf(0), shards(1, 2, 3))
        yield* a!.releaseAll(addressOf(0))
        assert.deepStrictEqual(text(yield* b!.acquire(addressOf(1), shards(1, 2, 3))), text(shards(1, 2, 3)))
      }))
  })
}
