/** Durable counters in the database of the runners. */
import { assert } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import * as EntityStore from "../../../../src/EntityStore.ts"

const entity = Entity.make("Counter", [Rpc.make("Add", { success: Schema.Int })])

export const layer = (limits: DurableEntity.Limits) =>
  DurableEntity.make(entity, { state: Schema.Int, initial: 0, event: Schema.Int, ...limits })
    .toLayer((state) => ({ Add: () => Effect.tap(state.update((count) => count + 1), state.emit) }))
    .pipe(Layer.provide(EntityStore.layerSql))

export const add = (id: string) => Effect.flatMap(entity.client, (counter) => counter(id).Add())

/** Adds to some counters all the time. `check` waits for two more replies of each, and checks that no count is missing. */
export const keepAdding = Effect.gen(function*() {
  const histories = yield* Effect.forEach(["a", "b", "c", "d", "e", "f"], (id) => {
    const replies: Array<number | string> = []
    const note = Effect.matchCause(add(id), {
      onSuccess: (count) => replies.push(count),
      onFailure: (cause) => replies.push(String(cause))
    })
    return Effect.as(Effect.forkScoped(Effect.forever(Effect.delay(note, 100))), replies)
  })
  const check = Effect.forEach(
    histories,
    Effect.fnUntraced(function*(replies) {
      const goal = replies.length + 2
      while (replies.length < goal) yield* Effect.sleep(100)
      assert.deepStrictEqual(replies, replies.map((_, index) => index + 1))
    }),
    { concurrency: "unbounded", discard: true }
  )
  return { check: Effect.timeout(check, "40 seconds") }
})
