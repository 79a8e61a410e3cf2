/**
 * A durable entity that collects items. A timer hands them to a task and deletes the entity, and the task delivers them
 * to a file. As a program, this file runs a runner for it.
 */
import { DurableEntity } from "@effect-gossip/cluster"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { appendFileSync } from "node:fs"
import { layerNode } from "./ledger.ts"

const Items = Schema.Array(Schema.Int)

/** One line of the file. A task runs at least once, so the receiver must drop a repeated `key`. */
export const Delivery = Schema.fromJsonString(Schema.Struct({ key: Schema.String, items: Items }))

/** `Add` returns the name of its runner. */
export const Batcher = Entity.make("Batcher", [
  Rpc.make("Add", { payload: { item: Schema.Int }, success: Schema.String })
])

export const Batchers = DurableEntity.make(Batcher, {
  state: Items,
  initial: [],
  timer: { payload: Schema.Null },
  task: { payload: Items }
})

/** A delivery takes longer than a batch. So each deletion, and each kill, meets tasks before and after their effect. */
const layerBatchers = (runner: string, file: string) =>
  Batchers.toLayer((state) => ({
    Add: Effect.fnUntraced(function*({ payload: { item } }) {
      const items = yield* state.update((items) => [...items, item])
      if (items.length === 1) yield* state.setTimer(null, { after: "200 millis" })
      return runner
    }),
    onTimer: Effect.fnUntraced(function*() {
      yield* state.addTask(yield* state.get)
      yield* state.delete
    })
  }), {
    onTask: Effect.fnUntraced(function*({ id, payload }) {
      yield* Effect.sleep("500 millis")
      const line = yield* Schema.encodeEffect(Delivery)({ key: id, items: payload })
      appendFileSync(file, `${line}\n`)
      yield* Effect.sleep("500 millis")
    })
  })

if (import.meta.main) {
  const [name = "", database = "", file = ""] = process.argv.slice(2)
  layerBatchers(name, file).pipe(Layer.provide(layerNode(name, database, false)), Layer.launch, NodeRuntime.runMain)
}
