import { assert, it } from "@effect/vitest"
import { Clock, Effect } from "effect"
import { TestClock } from "effect/testing"
import * as Crashes from "../../../../src/internal/durable/work/crashes.ts"

it.effect("after two crashes, a timer waits for only one hanging timer of another type", () =>
  Effect.gen(function*() {
    const { isolate } = Crashes.make(yield* Clock.Clock, { hasShards: true })
    for (let index = 0; index < 5; index++) yield* Effect.forkChild(isolate("Mail", 2, 1000, Effect.never))
    yield* TestClock.adjust(500)
    const healthy = yield* Effect.forkChild(isolate("Seat", 2, 1000, Effect.void))
    yield* TestClock.adjust(400)
    assert.isUndefined(healthy.pollUnsafe())
    yield* TestClock.adjust(200)
    assert.isDefined(healthy.pollUnsafe())
  }))
