/** The tasks that version 0.2.0 has begun. `formerTaskRows.ts` describes each of them. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Logger, Record, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { TestClock } from "effect/testing"
import * as DurableEntity from "../../../src/DurableEntity.ts"
import { EntityStore } from "../../../src/EntityStore.ts"
import * as EntityTest from "../../../src/EntityTest.ts"
import { put, writeOf } from "../../support/entityStoreSuite.ts"
import { pass } from "../durable/workers.ts"
import { recordedAt, rows } from "./formerTaskRows.ts"

const Bank = Entity.make("Bank", [Rpc.make("Pay", { payload: { amount: Schema.Int }, error: Schema.String })])
const Banks = DurableEntity.make(Bank, { state: Schema.Int, initial: 0 })

/** These banks accept each payment, so only a receipt can refuse one. */
const banks = Banks.toLayer((state) => ({
  Pay: ({ payload }) => Effect.asVoid(state.update((paid) => paid + payload.amount))
}))

const Shops = DurableEntity.make(Entity.make("Shop", [Rpc.make("Start")]), {
  state: Schema.Array(Schema.String),
  initial: [],
  task: { payload: Schema.Null }
})

const shops = Shops.toLayer((state) => ({ Start: () => state.addTask(null) }), {
  onTask: Effect.fnUntraced(function*({ entityId, finish }) {
    const bank = (yield* Bank.client)(entityId)
    const pay = bank.Pay({ amount: 10 })
    const result = yield* Effect.result(entityId === "keyed" ? DurableEntity.withKey(pay, "first") : pay)
    return yield* Effect.succeed(finish((state) => state.update((results) => [...results, result._tag]))).pipe(
      Effect.ensuring(Effect.orDie(bank.Pay({ amount: 1 })))
    )
  })
})

const writes = Record.collect(rows, (key, row) => writeOf(key, { ...row, calls: "[]" }))
const storedRows = Layer.effectDiscard(EntityStore.use((store) => put(store, ...writes)))

it.effect("a task that version 0.2.0 has begun keeps its answers, and ends once", () =>
  Effect.gen(function*() {
    yield* TestClock.setTime(recordedAt)
    const log: Array<unknown> = []
    const context = yield* Layer.build(
      EntityTest.layer(Layer.provide(Layer.merge(shops, banks), storedRows)).pipe(
        Layer.provide(Logger.layer([Logger.make(({ message }) => log.push(message))]))
      )
    )
    yield* pass(10)

    const lists = yield* Effect.provideContext(Effect.all([Shops.list(), Banks.list()]), context)
    const paid = new Map(lists[1].entities.map(({ id, state }) => [id, state]))
    assert.deepStrictEqual(lists[0].entities.map(({ id, state }) => `${id}: ${state.join()} ${paid.get(id)}`), [
      "failed: Success 11",
      "finishing: Success 11",
      "keyed: Success 11",
      "named: Success 11",
      "refusalCaught: Failure 1",
      "refused: Success 11",
      "running: Success 11"
    ])
    assert.isEmpty(log)
  }))
