/** The writes of an entity whose timers are due together. Each write has the whole row. */
import { assert, it, vi } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { TestClock } from "effect/testing"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import { EntityStore } from "../../../../src/EntityStore.ts"
import * as EntityTest from "../../../../src/EntityTest.ts"

const Backlog = Entity.make("Backlog", [
  Rpc.make("Fill", { payload: { count: Schema.Int } }),
  Rpc.make("Count", { success: Schema.Int })
])

const Backlogs = DurableEntity.make(Backlog, { state: Schema.Int, initial: 0, timer: { payload: Schema.Null } })

/** Sets timers that take 10 ms each. `written` has the number of ended timers in each write. */
const start = Effect.fnUntraced(function*(count: number) {
  const written: Array<number> = []
  const layerStore = Layer.effect(
    EntityStore,
    EntityStore.useSync((store) => ({
      ...store,
      write: (writes) => {
        for (const { value } of writes) written.push(count - JSON.parse(value).timers.length)
        return store.write(writes)
      }
    }))
  )
  const layer = Backlogs.toLayer((state) => ({
    Fill: ({ payload }) => Effect.replicateEffect(state.setTimer(null, { after: 0 }), payload.count, { discard: true }),
    Count: () => state.get,
    onTimer: () => Effect.delay(state.update((ended) => ended + 1), 10)
  }))
  const context = yield* Layer.build(EntityTest.layer(Layer.provide(layer, layerStore)))
  const client = (yield* Effect.provideContext(Backlog.client, context))("a")
  yield* client.Fill({ count })
  const passUntil = Effect.fnUntraced(function*(isReached: () => boolean) {
    while (!isReached()) yield* TestClock.adjust(10)
  })
  return { client, passUntil, written }
})

it.effect("each of a few slow timers is written at once", () =>
  Effect.gen(function*() {
    const { passUntil, written } = yield* start(4)
    yield* passUntil(() => written.at(-1) === 4)
    assert.deepStrictEqual(written, [0, 1, 2, 3, 4])
  }))

it.effect("the slow timers of a long list share their writes", () =>
  Effect.gen(function*() {
    const { passUntil, written } = yield* start(1000)
    yield* passUntil(() => written.length >= 4)
    assert.deepStrictEqual(written, [0, 16, 32, 47])
  }))

it.effect("a call does not wait for the timers that would share a write", () =>
  Effect.gen(function*() {
    const { client, passUntil, written } = yield* start(1000)
    yield* passUntil(() => written.length > 1)
    const before = written.at(-1)!
    const call = yield* Effect.forkChild(Effect.map(client.Count(), (ended) => ({ ended, stored: written.at(-1)! })))
    yield* passUntil(() => call.pollUnsafe() !== undefined)
    const { ended, stored } = yield* call.pollUnsafe()!
    assert.isAtLeast(stored, ended)
    assert.isAtMost(stored, before + 4)
  }))

it.effect("timers that change the state encode the list of work only for a write", () =>
  Effect.gen(function*() {
    const { passUntil, written } = yield* start(1000)
    const stringify = yield* Effect.acquireRelease(
      Effect.sync(() => vi.spyOn(JSON, "stringify")),
      (spy) => Effect.sync(() => spy.mockRestore())
    )
    yield* passUntil(() => written.length >= 4)
    assert.lengthOf(stringify.mock.calls.filter(([value]) => value?.timers?.length > 0), 3)
  }))
