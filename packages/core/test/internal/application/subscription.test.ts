import { assert, describe, it } from "@effect/vitest"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Stream from "effect/Stream"
import { type Buffer, Subscriptions } from "../../../src/internal/application/subscription.ts"
import { type Ended, GossipError, PermanentFailure, Stopped } from "../../../src/internal/errors/gossipError.ts"

const permanentFailure = new PermanentFailure({ restarts: 1, cause: "a defect" })

const makeBuffer = (): Buffer<number> => {
  const events: Array<number> = []
  return {
    get size() {
      return events.length
    },
    add: (event) => events.push(event),
    take: () => events.splice(0)
  }
}

const setup = () => {
  const subscriptions = new Subscriptions<number>()
  const numbers = (isRead: (number: number) => boolean) =>
    subscriptions.stream(makeBuffer, (events) => Effect.succeed(events.filter(isRead)))
  return {
    subscriptions,
    add: (number: number) => subscriptions.publish(number),
    all: numbers(() => true),
    even: numbers((number) => number % 2 === 0)
  }
}

const collect = <E>(stream: Stream.Stream<number, E>) =>
  Effect.forkChild(Effect.exit(Stream.runCollect(stream)), { startImmediately: true })

describe("Subscriptions", () => {
  it.effect("each stream gets only the events that match its filter and occur after it starts", () =>
    Effect.gen(function*() {
      const { add, even } = setup()
      const first = yield* collect(Stream.take(even, 2))
      add(1)
      yield* Effect.yieldNow
      add(2)
      yield* Effect.yieldNow
      const second = yield* collect(Stream.take(even, 1))
      add(4)
      assert.deepStrictEqual(yield* Effect.flatten(Fiber.join(first)), [2, 4])
      assert.deepStrictEqual(yield* Effect.flatten(Fiber.join(second)), [4])
    }))

  it.effect("a stream gets all events of one step as one batch", () =>
    Effect.gen(function*() {
      const { add, all } = setup()
      const sizes: Array<number> = []
      yield* Effect.forkChild(Stream.runForEachArray(all, (batch) => Effect.sync(() => sizes.push(batch.length))), {
        startImmediately: true
      })
      for (let i = 0; i < 20; i++) add(i)
      yield* Effect.yieldNow
      yield* Effect.yieldNow
      assert.deepStrictEqual(sizes, [20])
    }))

  it.effect("after `end`, streams deliver the waiting events and then end or fail; a second call to `end` has no effect", () =>
    Effect.gen(function*() {
      const stopped = setup()
      const ended = yield* collect(stopped.even)
      stopped.add(2)
      stopped.subscriptions.end()
      stopped.subscriptions.end(permanentFailure)
      assert.deepStrictEqual(yield* Effect.flatten(Fiber.join(ended)), [2])
      assert.deepStrictEqual(yield* Stream.runCollect(stopped.even), [])

      const broken = setup()
      const seen: Array<number> = []
      const failed = yield* Effect.forkChild(
        Effect.flip(Stream.runForEach(broken.even, (number) => Effect.sync(() => seen.push(number)))),
        { startImmediately: true }
      )
      broken.add(2)
      broken.subscriptions.end(permanentFailure)
      assert.strictEqual((yield* Fiber.join(failed)).reason._tag, "PermanentFailure")
      assert.deepStrictEqual(seen, [2])
    }))

  it.effect("streams end normally when the node is stopped, and fail when the node fails", () =>
    Effect.gen(function*() {
      for (const [reason, expected] of [[new Stopped(), "[]"], [permanentFailure, "PermanentFailure"]] as const) {
        const { even, subscriptions } = setup()
        const failure = yield* Deferred.make<never, GossipError<Ended>>()
        yield* subscriptions.endWith(Deferred.await(failure))
        const ending = yield* collect(even)
        yield* Deferred.fail(failure, new GossipError({ reason }))
        const ended = yield* Effect.match(Effect.flatten(Fiber.join(ending)), {
          onFailure: ({ reason }) => reason._tag,
          onSuccess: (numbers) => JSON.stringify(numbers)
        })
        assert.strictEqual(ended, expected)
      }
    }))
})
