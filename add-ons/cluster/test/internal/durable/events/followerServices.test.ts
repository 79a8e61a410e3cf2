import { assert, it } from "@effect/vitest"
import { Effect, Fiber, Scheduler, Schema, Stream } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { vi } from "vitest"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import * as EntityTest from "../../../../src/EntityTest.ts"
import { advance } from "../alone.ts"

const Box = Entity.make("Box", [Rpc.make("Add")])

const Boxes = DurableEntity.make(Box, { state: Schema.Int, initial: 0 })

const boxes = Boxes.toLayer((state) => ({ Add: () => Effect.asVoid(state.update((count) => count + 1)) }))

it.effect("the stream that followers share keeps no service of the first follower", () =>
  Effect.gen(function*() {
    // Each fiber asks its scheduler before each step whether to yield.
    const scheduler = new Scheduler.MixedScheduler()
    const steps = vi.spyOn(scheduler, "shouldYield")
    const follow = Effect.forkChild(Stream.runDrain(Boxes.states("a")), { startImmediately: true })
    const first = yield* Effect.provideService(follow, Scheduler.Scheduler, scheduler)
    const second = yield* Effect.forkChild(Stream.runCollect(Stream.take(Boxes.states("a"), 2)))
    yield* advance(1)
    yield* Fiber.interrupt(first)

    steps.mockClear()
    yield* EntityTest.restart
    yield* (yield* Box.client)("a").Add()
    yield* advance(1)
    assert.deepStrictEqual(yield* Fiber.join(second), [0, 1])
    assert.strictEqual(steps.mock.calls.length, 0)
  }).pipe(Effect.provide(EntityTest.layer(boxes))))
