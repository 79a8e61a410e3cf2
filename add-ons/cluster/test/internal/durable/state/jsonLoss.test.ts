import { assert, describe, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Logger, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { runInNewContext } from "node:vm"
import * as DurableEntity from "../../../../src/DurableEntity.ts"
import * as EntityTest from "../../../../src/EntityTest.ts"
import * as Format from "../../../../src/internal/durable/state/format.ts"

const Part = Schema.Literals(["state", "timer", "task", "event"])
const Box = Entity.make("Box", [
  Rpc.make("Store", { payload: { part: Part } }),
  Rpc.make("Get", { success: Schema.String })
])
const Data = Schema.Struct({ value: Schema.Any })

/** An entity whose call `Store` stores `value`. */
const boxOf = (value: unknown, initial: unknown = "initial") => {
  const work = { payload: Data }
  const Boxes = DurableEntity.make(Box, {
    state: Data,
    initial: { value: initial },
    timer: work,
    task: work,
    event: Data
  })
  const boxes = Boxes.toLayer((state) => {
    const writes = {
      state: Effect.asVoid(state.update(() => ({ value }))),
      timer: state.setTimer({ value }, { after: "1 day" }),
      task: state.addTask({ value }),
      event: state.emit({ value })
    }
    return {
      Store: ({ payload }) => writes[payload.part],
      Get: () => Effect.map(state.get, (data) => JSON.stringify(data)),
      onTimer: () => Effect.void
    }
  }, { onTask: () => Effect.void })
  return Layer.provideMerge(EntityTest.layer(boxes), Logger.layer([]))
}

const client = Effect.map(Box.client, (clientOf) => clientOf("a"))

const failureOf = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.map(Effect.exit(effect), (exit) => Exit.isFailure(exit) ? Cause.pretty(exit.cause) : "success")

class Point {
  readonly x = 1
}

class NamedMap extends Map<number, number> {
  readonly name = "prices"
}

describe("a durable entity with Schema.Any", () => {
  it.effect.each<[string, unknown]>([
    ["Map", new Map([[1, 2]])],
    ["Map", runInNewContext("new Map([[1, 2]])")],
    ["Map", { list: [Object.assign(new Point(), { inner: new Map() })] }],
    ["Map", { toJSON: () => new Map([[1, 2]]) }],
    ["Set", new Set([1])],
    ["Error", Object.assign(new TypeError("boom"), { code: 5 })],
    ["RegExp", /a/],
    ["Uint8Array", Uint8Array.of(1)],
    ["Uint8Array", Buffer.of(1)],
    ["Float32Array", Float32Array.of(1)],
    ["ArrayBuffer", new ArrayBuffer(1)],
    ["Promise", Promise.resolve(1)],
    ["NaN", [NaN]],
    ["-Infinity", -Infinity]
  ])("refuses a state with a %s, and keeps the former state", ([kind, value]) =>
    Effect.gen(function*() {
      const box = yield* client
      assert.include(yield* failureOf(box.Store({ part: "state" })), `JSON would lose the ${kind} at ["value"`)
      assert.strictEqual(yield* box.Get(), `{"value":"initial"}`)
    }).pipe(Effect.provide(boxOf(value))))

  it.effect.each(Part.literals)("refuses a subclass of Map in the %s", (part) =>
    Effect.gen(function*() {
      const box = yield* client
      assert.include(yield* failureOf(box.Store({ part })), `the ${part} cannot be stored`)
    }).pipe(Effect.provide(boxOf(new NamedMap()))))

  it.effect("refuses an initial state with a Map", () =>
    Effect.gen(function*() {
      assert.include(yield* failureOf(Layer.build(boxOf(1, new Map()))), "JSON would lose the Map")
    }))

  it.effect.each<[string, unknown]>([
    ["undefined", { absent: undefined, list: [undefined] }],
    ["a Date", new Date(5)],
    ["a URL", new URL("https://example.com/a")],
    ["an instance", new Point()],
    ["an object with toJSON", Object.assign(new Point(), { toJSON: () => [[1, 2]], hidden: new Map() })],
    ["an object without a prototype", Object.create(null)]
  ])("stores %s as JSON does", ([, value]) =>
    Effect.gen(function*() {
      const box = yield* client
      yield* box.Store({ part: "state" })
      yield* EntityTest.restart
      assert.strictEqual(yield* box.Get(), JSON.stringify({ value }))
    }).pipe(Effect.provide(boxOf(value))))

  it.effect("opens a stored state that a migration turns into such a value", () =>
    Effect.gen(function*() {
      const format = Format.make("state", Data, { migrations: [{ up: () => ({ value: NaN }) }] })
      const { value } = yield* format.read("Box/a", { version: 1, data: {} })
      assert.deepStrictEqual<unknown>(format.toJson(value), { value: NaN })
    }))
})
