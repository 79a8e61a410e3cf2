import { assert, describe, it, vi } from "@effect/vitest"
import { Chunk, DateTime, Effect, HashMap, HashSet, Layer, Logger, Option, Schema, Stream } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { TestClock } from "effect/testing"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import * as EntityTest from "../../../../src/EntityTest.ts"
import { frozenCopy, withOwnBytes } from "../../../../src/internal/durable/state/freeze.ts"

const fields = { date: Schema.Date, time: Schema.DateTimeUtc, bytes: Schema.Uint8Array }
const Data = Schema.Struct(fields)
type Data = typeof Data.Type
class Instance extends Schema.Class<Instance>("Instance")(fields) {}

const makeData = (n: number): Data => ({ date: new Date(n), time: DateTime.makeUnsafe(n), bytes: Uint8Array.of(n) })
const numbersOf = ({ bytes, date, time }: Data) => [date.getTime(), DateTime.toEpochMillis(time), bytes[0]]

const overwrite = ({ bytes, date, time }: Data): void => {
  bytes.fill(9)
  DateTime.toDateUtc(time).setTime(9)
  date.setTime(9)
}

describe("dates and bytes", () => {
  const first = <A>(items: Iterable<A>): A => Array.from(items)[0]!
  const inside = <C>(wrap: (data: Data) => C, unwrap: (container: C) => Data) => (data: Data) => {
    const committed = frozenCopy(wrap(data))
    return () => unwrap(withOwnBytes(committed))
  }
  const containers = {
    "an array": inside((data) => [data], first),
    "an Option": inside(Option.some, Option.getOrThrow),
    "a Chunk": inside(Chunk.of, first),
    "a Set": inside((data) => new Set([data]), first),
    "a HashSet": inside((data) => HashSet.make(data), first),
    "the key of a Map": inside((data) => new Map([[data, 0]]), (map) => first(map)[0]),
    "the value of a Map": inside((data) => new Map([[0, data]]), (map) => first(map)[1]),
    "the key of a HashMap": inside((data) => HashMap.make([data, 0]), (map) => first(map)[0]),
    "the value of a HashMap": inside((data) => HashMap.make([0, data]), (map) => first(map)[1]),
    "a class": inside((data) => [new Instance(data)], first),
    "a part of an earlier commit": inside((data) => [withOwnBytes(frozenCopy(data))], first)
  }

  it.each(Object.entries(containers))("in %s change neither with the original nor with a reader", (_, commit) => {
    const original = { ...makeData(1), bytes: Buffer.of(1) }
    const read = commit(original)
    overwrite(original)
    assert.throws(() => overwrite(read()), TypeError, "read only")
    assert.deepStrictEqual(numbersOf(read()), [1, 1, 1])
    assert.instanceOf(read().bytes, Buffer)
  })

  it("cause no copy of the parts without bytes", () => {
    const committed = frozenCopy({ days: [new Date(1)], bytes: Uint8Array.of(1) })
    assert.strictEqual(withOwnBytes(committed).days, committed.days)
  })
})

describe("the dates and bytes of an entity", () => {
  const Plan = Entity.make("Plan", [
    Rpc.make("Set", { payload: { data: Data } }),
    Rpc.make("Get", { success: Data }),
    Rpc.make("Peek", { success: Data }),
    Rpc.make("Watch", { success: Data, stream: true }),
    Rpc.make("Overwrite"),
    Rpc.make("Scribble"),
    Rpc.make("Cancel"),
    Rpc.make("Fill", { payload: { byte: Schema.Int, isAfterDeletion: Schema.Boolean } }),
    Rpc.make("Later", { payload: { data: Data } })
  ])
  const Plans = DurableEntity.make(Plan, { state: Data, initial: makeData(1), timer: { payload: Data } })
  const plans = Plans.toLayer((state) => ({
    Set: ({ payload }) => Effect.asVoid(state.update(() => payload.data)),
    Get: () => state.get,
    Peek: () => Rpc.fork(state.get),
    Watch: () => state.changes,
    Overwrite: () => Effect.map(state.get, overwrite),
    Scribble: () => Effect.asVoid(Effect.map(state.get, ({ bytes }) => bytes.fill(9))),
    Cancel: () => state.cancel("none"),
    Fill: Effect.fnUntraced(function*({ payload }) {
      if (payload.isAfterDeletion) yield* state.delete
      yield* state.update((data) => {
        data.bytes.fill(payload.byte)
        return data
      })
    }),
    Later: ({ payload }) => state.setTimer(payload.data, { after: "1 second" }),
    onTimer: ({ payload }) => state.update(() => payload)
  }))
  const live = Layer.provideMerge(EntityTest.layer(plans), Logger.layer([]))
  const client = Effect.map(Plan.client, (clientOf) => clientOf("a"))

  it.effect.each(["initial", "committed", "loaded"])(
    "change only by a commit, if the state is %s",
    (origin) =>
      Effect.gen(function*() {
        const plan = yield* client
        if (origin !== "initial") yield* plan.Set({ data: makeData(1) })
        if (origin === "loaded") yield* EntityTest.restart
        assert.strictEqual((yield* Effect.exit(plan.Overwrite()))._tag, "Failure")
        yield* plan.Scribble()
        const watched = Option.getOrThrow(yield* Stream.runHead(plan.Watch()))
        for (const reply of [yield* plan.Get(), yield* plan.Peek(), watched]) assert.throws(() => overwrite(reply))
        assert.deepStrictEqual(yield* plan.Get(), makeData(1))
      }).pipe(Effect.provide(live))
  )

  it.effect("are not copied for a handler that does not read the state", () =>
    Effect.gen(function*() {
      const plan = yield* client
      yield* plan.Set({ data: makeData(2) })
      using slice = vi.spyOn(Uint8Array.prototype, "slice")
      yield* plan.Cancel()
      assert.lengthOf(slice.mock.calls, 0)
      yield* plan.Scribble()
      assert.lengthOf(slice.mock.calls, 1)
    }).pipe(Effect.provide(live)))

  it.effect.each(["Set", "Later"] as const)("do not change with the payload of %s", (tag) =>
    Effect.gen(function*() {
      const plan = yield* client
      const data = makeData(2)
      yield* plan[tag]({ data })
      overwrite(data)
      yield* TestClock.adjust("2 seconds")
      assert.deepStrictEqual(numbersOf(yield* plan.Get()), [2, 2, 2])
    }).pipe(Effect.provide(live)))

  it.effect.each([false, true])(
    "keep the bytes that `update` changes in place (after a deletion: %s)",
    (isAfterDeletion) =>
      Effect.gen(function*() {
        const plan = yield* client
        yield* plan.Fill({ byte: 5, isAfterDeletion })
        yield* EntityTest.restart
        assert.deepStrictEqual(numbersOf(yield* plan.Get()), [1, 1, 5])
      }).pipe(Effect.provide(live))
  )
})
