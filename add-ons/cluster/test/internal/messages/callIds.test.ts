import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../src/DurableEntity.ts"
import * as EntityTest from "../../../src/EntityTest.ts"
import { makeStore } from "../durable/alone.ts"

const Counter = Entity.make("Counter", [
  Rpc.make("Add"),
  /** Adds twice to the entity `b`, and passes the headers on. */
  Rpc.make("Forward"),
  Rpc.make("Get", { success: Schema.Int }),
  Rpc.make("Poll")
])

const counter = (id: string) => Effect.map(Counter.client, (counterOf) => counterOf(id))

const counters = DurableEntity.make(Counter, { state: Schema.Int, initial: 0 }).toLayer((state) => ({
  Add: () => Effect.asVoid(state.update((count) => count + 1)),
  Forward: ({ headers }) =>
    Effect.flatMap(counter("b"), (b) => Effect.orDie(Effect.repeat(b.Add(undefined, { headers }), { times: 1 }))),
  Get: () => state.get,
  Poll: () => Rpc.fork(Effect.sleep("1 minute"))
}))

it.effect("an open call does not make the entity keep the replies of later calls", () =>
  Effect.gen(function*() {
    const store = yield* makeStore
    const calls = Effect.gen(function*() {
      const a = yield* counter("a")
      yield* Effect.forkChild(a.Poll(), { startImmediately: true })
      yield* Effect.repeat(a.Add(), { times: 20 })
    })
    yield* Effect.provide(calls, EntityTest.layer(Layer.provide(counters, store.layer)))
    assert.isBelow(store.written.at(-1)!.calls.length, 200)
  }))

it.effect("a handler that passes its headers on does not pass its idempotency key on", () =>
  Effect.gen(function*() {
    const [a, b] = [yield* counter("a"), yield* counter("b")]
    yield* DurableEntity.withKey("key")(a.Forward())
    assert.strictEqual(yield* b.Get(), 2)
  }).pipe(Effect.provide(EntityTest.layer(counters))))
