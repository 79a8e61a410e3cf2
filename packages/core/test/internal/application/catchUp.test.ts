import { assert, describe, it } from "@effect/vitest"
import { Effect, Latch } from "effect"
import { caughtUp, FeedSource } from "../../../src/internal/application/catchUp.ts"
import { Subscriptions } from "../../../src/internal/application/subscription.ts"

/** Subscribes to a collection with the entries a and b. Its buffer emits one event at a time. */
const subscribe = Effect.fnUntraced(function*(synced: Latch.Latch) {
  const subscriptions = new Subscriptions<string>()
  const queued = ["a", "b"]
  const dispatcher = yield* Effect.withFiber((fiber) => Effect.succeed(fiber.currentDispatcher))
  const source = new FeedSource<string, string>(
    {
      subscriptions,
      waitForSync: false,
      isClosed: () => false,
      firstSync: { isSynced: () => synced.isOpen(), eventually: synced.await },
      makeBuffer: () => ({
        get size() {
          return queued.length
        },
        add: (event) => event === "Lagged" ? queued.splice(0, Infinity, event, "a", "b") : queued.push(event),
        take: () => queued.splice(0, 1)
      }),
      read: Effect.succeed,
      isLagged: (event) => event === "Lagged"
    },
    dispatcher,
    Effect.void
  )
  const pull = Effect.suspend(() => source.pull())
  const take = (count: number) => Effect.map(Effect.replicateEffect(pull, count), (batches) => batches.flat())
  return { subscriptions, queued, take }
})

describe("the marker `caughtUp`", () => {
  it.effect("follows the existing entries, and precedes later changes", () =>
    Effect.gen(function*() {
      const { subscriptions, take } = yield* subscribe(Latch.makeUnsafe(true))
      assert.deepStrictEqual(yield* take(1), ["a"])
      subscriptions.publish("c")
      assert.deepStrictEqual(yield* take(3), ["b", caughtUp, "c"])
    }))

  it.effect("follows the entries again after each `Lagged`", () =>
    Effect.gen(function*() {
      const { subscriptions, take } = yield* subscribe(Latch.makeUnsafe(true))
      yield* take(1)
      for (let round = 0; round < 2; round++) {
        subscriptions.publish("Lagged")
        assert.deepStrictEqual(yield* take(4), ["Lagged", "a", "b", caughtUp])
      }
    }))

  it.effect("waits for the first sync", () =>
    Effect.gen(function*() {
      const synced = Latch.makeUnsafe(false)
      const { subscriptions, take } = yield* subscribe(synced)
      assert.deepStrictEqual(yield* take(2), ["a", "b"])
      subscriptions.publish("c")
      yield* synced.open
      assert.deepStrictEqual(yield* take(2), ["c", caughtUp])
    }))

  it.effect("arrives although queued events have cancelled each other", () =>
    Effect.gen(function*() {
      const { queued, take } = yield* subscribe(Latch.makeUnsafe(true))
      yield* take(1)
      queued.length = 0
      assert.deepStrictEqual(yield* take(1), [caughtUp])
    }))
})
