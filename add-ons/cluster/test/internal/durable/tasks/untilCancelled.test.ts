import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { add, call, pass, type Program, states, withProgram } from "../workers.ts"

const callPool = (name: string, text: string) => Effect.orDie(call(name, text, "pool"))
const borrow = Effect.acquireRelease(callPool("add", "take"), () => callPool("add", "give"))

const build: Program = {
  calls: { failedCancel: (state) => Effect.andThen(state.cancel("job"), Effect.fail("refused")) },
  onTask: Effect.fnUntraced(function*({ finish, payload, untilCancelled }) {
    if (payload === "newer") return finish(add(payload))
    yield* borrow
    const work = Effect.as(Effect.sleep("10 seconds"), "built")
    const result = yield* untilCancelled(Effect.onInterrupt(work, () => callPool("add", "interrupted")))
    yield* callPool("add", "went on")
    return finish(add(result))
  })
}

describe("untilCancelled", () => {
  it.effect.each([
    { stop: "cancel", left: {} },
    { stop: "setTask", left: { a: ["newer"] } },
    { stop: "setTimer", left: {} },
    { stop: "delete", left: {} }
  ])("ends its task after $stop, and the finalizers call other entities", ({ left, stop }) =>
    withProgram(
      build,
      Effect.fnUntraced(function*(log) {
        yield* call("setTask")
        yield* pass(1)
        yield* call(stop, "newer")
        yield* pass(2)
        assert.deepStrictEqual(yield* states, { ...left, pool: ["take", "interrupted", "give"] })
        assert.isEmpty(log)
      })
    ))

  it.effect.each([
    { start: "setTask", other: "add", a: ["", "built"] },
    { start: "setTask", other: "failedCancel", a: ["built"] },
    { start: "addTask", other: "cancel", a: ["built"] }
  ])("returns the result of a task of $start in spite of $other", ({ a, other, start }) =>
    withProgram(
      build,
      Effect.fnUntraced(function*() {
        yield* call(start)
        yield* pass(1)
        yield* Effect.ignore(call(other))
        yield* pass(10)
        assert.deepStrictEqual(yield* states, { a, pool: ["take", "went on", "give"] })
      })
    ))

  it.effect("starts no work after the cancellation", () => {
    const steps: Array<string> = []
    const step = (name: string) => Effect.sync(() => steps.push(name))
    return withProgram(
      {
        onTask: ({ untilCancelled }) =>
          Effect.andThen(Effect.delay(step("before"), "2 seconds"), untilCancelled(step("inside")))
      },
      Effect.fnUntraced(function*() {
        yield* call("setTask")
        yield* pass(1)
        yield* call("cancel")
        yield* pass(3)
        assert.deepStrictEqual(steps, ["before"])
      })
    )
  })

  it.effect("lets a finalizer use the RPC whose call it has interrupted", () =>
    withProgram(
      {
        calls: { slow: () => Effect.sleep("3 seconds") },
        onTask: ({ untilCancelled }) => untilCancelled(Effect.ensuring(callPool("slow", ""), callPool("add", "give")))
      },
      Effect.fnUntraced(function*() {
        yield* call("setTask")
        yield* pass(1)
        yield* call("cancel")
        yield* pass(4)
        assert.deepStrictEqual(yield* states, { pool: ["give"] })
      })
    ))
})
