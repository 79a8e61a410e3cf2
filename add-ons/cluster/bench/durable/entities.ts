/** The entities of `pnpm add-ons bench durable`. */
import { DurableEntity } from "@effect-gossip/cluster"
import { Context, Effect, Layer, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { SqlClient } from "effect/sql"

/** About 100 bytes of JSON. */
const initial = { count: 0, text: "x".repeat(80) }

const Add = Rpc.make("Add", { success: Schema.Int })

export const Counter = Entity.make("Counter", [
  Add,
  Rpc.make("Announce"),
  Rpc.make("WakeAt", { payload: { time: Schema.Int } })
])

export const Counters = DurableEntity.make(Counter, {
  state: Schema.Struct({ count: Schema.Int, text: Schema.String }),
  initial,
  timer: { payload: Schema.Struct({ time: Schema.Int }) },
  event: Schema.Struct({ count: Schema.Int, time: Schema.Int })
})

/** For each entity whose timer has started in this process: its lateness, in milliseconds. */
export const Lateness = Context.Reference("bench/Lateness", { defaultValue: () => new Map<string, number>() })

const layerCounters = Counters.toLayer((state) => {
  const add = Effect.map(state.update((old) => ({ ...old, count: old.count + 1 })), ({ count }) => count)
  return Counters.of({
    Add: () => add,
    Announce: () => Effect.flatMap(add, (count) => state.emit({ count, time: Date.now() })),
    WakeAt: ({ payload }) => Effect.andThen(add, state.setTimer(payload, { at: payload.time })),
    onTimer: ({ payload }) =>
      Effect.andThen(add, Lateness.useSync((lateness) => lateness.set(state.id, Date.now() - payload.time)))
  })
})

/** An ordinary entity that stores its state with one `UPDATE` per call. It has no fence and no call ids. */
export const ByHand = Entity.make("ByHand", [Add])

const layerByHand = ByHand.toLayer(Effect.orDie(Effect.gen(function*() {
  const sql = yield* SqlClient.SqlClient
  const { entityId } = yield* Entity.CurrentAddress
  yield* sql`INSERT INTO by_hand VALUES (${entityId}, '') ON CONFLICT DO NOTHING`
  let count = 0
  return ByHand.of({
    Add: () =>
      sql`UPDATE by_hand SET value = ${JSON.stringify({ ...initial, count: ++count })} WHERE id = ${entityId}`.pipe(
        Effect.as(count),
        Effect.orDie
      )
  })
})))

export const layer = Layer.merge(layerCounters, layerByHand)

export const day = 86_400_000

/** Stores the entity `template`, with a timer in 30 days. Returns the time of the timer. */
export const storeTemplate = Effect.gen(function*() {
  const time = Date.now() + 30 * day
  yield* (yield* Counter.client)("template").WakeAt({ time })
  return time
})
