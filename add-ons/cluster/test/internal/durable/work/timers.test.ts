/// <reference lib="esnext.temporal" />
import { assert, describe, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Scheduler } from "effect"
import { advance, makeStore, settle, startBox } from "../alone.ts"
import { add, boxes, compute, type Scripts } from "../scripts.ts"

const scripts: Scripts = {
  now: (state, script) => state.setTimer(script, { after: 0, name: "named" }),
  soon: (state, script) => state.setTimer(script, { after: "10 seconds", name: "named" }),
  cancel: (state) => state.cancel("named"),
  fire: (state) => add(state, "fired"),
  slow: (state) => Effect.gen(function*() {
    yield* add(state, "before")
    yield* Effect.sleep("5 seconds")
    yield* add(state, "after")
  })
}

describe("a timer", () => {
  const startWith = (options: object) =>
    startBox(boxes({ ...scripts, later: (state) => state.setTimer("fire", options as never) }))

  it.effect.each([
    { after: Temporal.Duration.from({ months: 1 }) },
    { after: { day: 30 } },
    { after: new Date(5) },
    { after: NaN },
    { after: "1 month" },
    { at: null },
    { at: Temporal.Instant.fromEpochMilliseconds(5) }
  ])(
    "refuses a time that cannot be read exactly, and names `at` (%#)",
    Effect.fnUntraced(function*(options) {
      const { run } = yield* startWith(options)
      assert.include(yield* run("later"), "`at`")
      yield* advance(1)
      assert.strictEqual(yield* run("get"), "")
    })
  )

  it.effect.each([
    { after: Temporal.Duration.from({ days: 30 }), seconds: 30 * 86_400 },
    { after: -5000, seconds: 0 }
  ])(
    "with an exact delay runs after $seconds s",
    Effect.fnUntraced(function*({ after, seconds }) {
      const { run } = yield* startWith({ after })
      yield* run("later")
      if (seconds > 0) {
        yield* advance(seconds - 1)
        assert.strictEqual(yield* run("get"), "")
      }
      yield* advance(1)
      assert.strictEqual(yield* run("get"), "fired")
    })
  )

  it.effect(
    "replaces one with the same name, and can be cancelled",
    Effect.fnUntraced(function*() {
      const { run } = yield* startBox(boxes(scripts))
      yield* run("soon", "fire")
      yield* advance(5)
      yield* run("soon", "fire")
      yield* advance(9)
      assert.strictEqual(yield* run("get"), "")
      yield* advance(1)
      yield* run("soon", "fire")
      yield* run("cancel")
      yield* advance(60)
      assert.strictEqual(yield* run("get"), "fired")
    })
  )

  it.effect(
    "leaves iterations of the event loop to other work while many entities are due",
    Effect.fnUntraced(function*() {
      const store = yield* makeStore
      yield* Effect.scoped(Effect.gen(function*() {
        const { clientOf } = yield* startBox(boxes(scripts), store)
        for (let id = 0; id < 100; id++) yield* (yield* clientOf(`${id}`)).Run({ name: "soon", text: "count" })
      }))
      yield* advance(10)
      let fired = 0
      const seen = new Set<number>()
      const watcher = yield* Effect.forkChild(Effect.repeat(Effect.yieldNow, { until: () => seen.add(fired).has(100) }))
      yield* startBox(boxes({ count: () => Effect.sync(() => fired++) }), store)
      yield* Fiber.join(watcher)
      assert.isAbove(seen.size, 2)
    })
  )

  it.effect(
    "sees the change of an earlier call, and no reply shows its result before both are stored",
    Effect.fnUntraced(function*() {
      const look: Scripts[string] = (state) => Effect.flatMap(state.get, (list) => add(state, `saw ${list.join()}`))
      const { run, store } = yield* startBox(boxes({ ...scripts, look }))
      yield* run("soon", "look")
      yield* advance(9)
      yield* store.writes.close
      yield* Effect.forkChild(run("add", "x"))
      yield* advance(1)
      const reply = yield* Effect.forkChild(run("get"))
      yield* settle
      assert.isUndefined(reply.pollUnsafe())
      yield* store.writes.open
      assert.strictEqual(yield* Fiber.join(reply), "x,saw x")
    })
  )

  it.effect(
    "lets no call run while it waits",
    Effect.fnUntraced(function*() {
      const { run } = yield* startBox(boxes(scripts))
      yield* run("now", "slow")
      yield* advance(1)
      const reply = yield* Effect.forkChild(run("add", "call"))
      yield* advance(4)
      assert.strictEqual(yield* Fiber.join(reply), "before,after,call")
    })
  )

  it.effect.each(["before", "after"])(
    "does not undo a change with a value from before its wait: it writes %s the wait",
    Effect.fnUntraced(function*(when) {
      const stale: Scripts[string] = Effect.fnUntraced(function*(state) {
        const old = yield* state.get
        const steps = [state.update(() => [...old, "timer"]), Effect.sleep("2 seconds")]
        yield* Effect.all(when === "before" ? steps : steps.toReversed())
      })
      const { run } = yield* startBox(boxes({ ...scripts, stale }))
      yield* run("now", "stale")
      yield* advance(1)
      yield* Effect.forkChild(run("add", "call"))
      yield* advance(1)
      yield* advance(2)
      assert.strictEqual(yield* run("get"), "timer,call")
    })
  )

  it.effect(
    "does not delete a change that it has not seen",
    Effect.fnUntraced(function*() {
      const clean: Scripts[string] = Effect.fnUntraced(function*(state) {
        if ((yield* state.get).length === 0) yield* Effect.delay(state.delete, "2 seconds")
      })
      const { run } = yield* startBox(boxes({ ...scripts, clean }))
      yield* run("now", "clean")
      yield* advance(1)
      yield* Effect.forkChild(run("add", "call"))
      yield* advance(5)
      assert.strictEqual(yield* run("get"), "call")
    })
  )

  it.effect(
    "is alone with the state while it computes, also on a busy entity",
    Effect.fnUntraced(function*() {
      const { run } = yield* startBox(boxes({
        ...scripts,
        busy: (state) => Effect.andThen(Effect.yieldNow, add(state, "call")),
        count: Effect.fnUntraced(function*(state) {
          const { length } = yield* state.get
          // Effect lets other fibers run during this loop
          yield* compute(20_000)
          yield* add(state, String(length))
        })
      }))
      const callers = yield* Effect.forEach(Array(8), () => Effect.forkChild(Effect.replicateEffect(run("busy"), 10)))
      yield* run("now", "count")
      yield* Fiber.joinAll(callers)
      const list = (yield* run("get")).split(",")
      const position = list.findIndex((text) => text !== "call")
      assert.strictEqual(list[position], String(position))
      assert.isBelow(position, 60)
    })
  )

  it.effect.each(["its own", "a child"])(
    "is alone with the state wherever Effect pauses it: in %s fiber",
    Effect.fnUntraced(function*(fiber) {
      const timers = 60
      let attempts = 0
      const count: Scripts[string] = Effect.fnUntraced(function*(state) {
        attempts++
        const list = yield* state.get
        // Each timer makes one more step than the one before, so that the pause falls on each step of the commit once.
        const work = compute(attempts)
        yield* fiber === "its own" ? work : Effect.orDie(Effect.timeout(work, "1 minute"))
        yield* state.update(() => [...list, "timer"])
        if (attempts < timers) yield* state.setTimer("count", { after: 0 })
      })
      const layer = Layer.provide(boxes({ ...scripts, count }), Layer.succeed(Scheduler.MaxOpsBeforeYield, 30))
      const { run } = yield* startBox(layer)
      yield* run("now", "count")
      const calls = Effect.repeat(Effect.andThen(run("add", "call"), Effect.yieldNow), {
        until: () => attempts >= timers,
        times: 500
      })
      yield* Effect.all([calls, calls], { concurrency: 2 })
      yield* settle
      assert.lengthOf((yield* run("get")).split(",").filter((text) => text === "timer"), timers)
      assert.strictEqual(attempts, timers)
    })
  )

  it.effect(
    "does not block its entity with a detached fiber that computes after the attempt",
    Effect.fnUntraced(function*() {
      let isDone = false
      let background: Fiber.Fiber<void> | undefined
      const detach: Scripts[string] = Effect.fnUntraced(function*(state) {
        yield* add(state, "fired")
        background = yield* Effect.forkDetach(compute(2_000_000, () => isDone), { startImmediately: true })
      })
      const { run } = yield* startBox(boxes({ ...scripts, detach }))
      yield* run("now", "detach")
      yield* settle
      assert.strictEqual(yield* run("get"), "fired")
      assert.isUndefined(background!.pollUnsafe())
      isDone = true
    })
  )

  it.effect(
    "ends before a call can cancel it",
    Effect.fnUntraced(function*() {
      const { run } = yield* startBox(boxes(scripts))
      yield* run("now", "slow")
      yield* advance(1)
      const reply = yield* Effect.forkChild(run("cancel"))
      yield* advance(4)
      assert.strictEqual(yield* Fiber.join(reply), "before,after")
    })
  )
})
