/** The due work that an activation finds in its row. Each test starts and interrupts the wake-ups itself. */
import { assert, it } from "@effect/vitest"
import { Clock, Effect, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { EntityStore } from "../../../../src/EntityStore.ts"
import * as EntityTest from "../../../../src/EntityTest.ts"
import * as Activation from "../../../../src/internal/durable/activation.ts"
import * as Definition from "../../../../src/internal/durable/definition.ts"
import * as EntityMonitor from "../../../../src/internal/durable/entityMonitor.ts"
import type { State } from "../../../../src/internal/durable/models.ts"
import * as Row from "../../../../src/internal/durable/state/row.ts"
import * as States from "../../../../src/internal/durable/state/state.ts"
import type { StoredWork } from "../../../../src/internal/durable/state/storedWork.ts"
import * as StoreClient from "../../../../src/internal/durable/storeClient.ts"
import * as WatchedStore from "../../../../src/internal/durable/watchedStore.ts"
import * as Crashes from "../../../../src/internal/durable/work/crashes.ts"
import * as DueWork from "../../../../src/internal/durable/work/dueWork.ts"
import * as FailingWork from "../../../../src/internal/durable/work/failingWork.ts"
import * as OverdueWork from "../../../../src/internal/durable/work/overdueWork.ts"
import { makeStore, settle } from "../alone.ts"

interface Settings {
  /** The number of timers, which are all due. */
  readonly count: number
  /** Whether the timers were already due under the former owner, and so get the flag `isStarted`. */
  readonly areSuspects: boolean
  readonly onTimer: (state: State<null, string, never, unknown>) => Effect.Effect<unknown>
  readonly onTask?: Effect.Effect<unknown>
}

const start = Effect.fnUntraced(function*({ areSuspects, count, onTask = Effect.void, onTimer }: Settings) {
  const clock = yield* Clock.Clock
  const { layer, writes, written } = yield* makeStore
  const watched = yield* WatchedStore.make(yield* Effect.provide(EntityStore, layer))
  const failing = yield* FailingWork.make(undefined)
  const work = { payload: Schema.String }
  const options = { state: Schema.Null, initial: null, timer: work, task: work }
  const definition = yield* Definition.make<null, string, never>("Box", [], options)
  const monitor = yield* OverdueWork.make(watched, failing).pipe(
    Effect.flatMap((overdue) => EntityMonitor.make("Box", watched, overdue, () => 1)),
    Effect.provideContext(yield* Layer.build(EntityTest.layer(Layer.empty)))
  )
  const host = {
    definition,
    store: yield* StoreClient.make(watched),
    clock,
    monitor,
    observer: undefined,
    isStopping: Effect.succeed(false),
    uncommitted: 0
  }
  const activation = yield* Activation.make(host, "Box/a", "shard", () => {})

  const timers = Array.from({ length: count }, (_, index): StoredWork => (
    { id: `timer${index}`, at: 0, isTask: false, failures: 0, payload: definition.timer.toStored("close") }
  ))
  activation.commit({ change: { row: Row.make({ ...activation.current(), timers }), events: [] } })
  yield* activation.gate()
  written.length = 0
  if (areSuspects) yield* TestClock.adjust(1)

  const drafts: States.Drafts<null> = new Map()
  const state = States.make(activation, drafts)
  const scheduled: Array<string> = []
  const wakeups = {
    crashes: Crashes.make(clock, { hasShards: false }),
    failing,
    scheduleNext: (key: string) => {
      scheduled.push(key)
    },
    taskPlacesOf: () => undefined,
    register: () => Effect.void
  }
  const handlers = { state, onTimer: () => onTimer(state), onTask: () => onTask }
  const { runDueWork } = DueWork.make(activation, drafts, wakeups, handlers, { id: "shard", isHeld: () => true })
  const wake = Effect.tap(Effect.forkChild(runDueWork), settle)
  return { activation, scheduled, wake, writes, written }
})

it.effect("a timer whose end is not stored yet does not run again in place of its task", () =>
  Effect.gen(function*() {
    const runs: Array<string> = []
    const { activation, wake, writes } = yield* start({
      count: 1,
      areSuspects: false,
      onTimer: (state) => Effect.andThen(Effect.sync(() => runs.push("timer")), state.addTask("mail")),
      onTask: Effect.sync(() => runs.push("task"))
    })
    yield* writes.close
    yield* Fiber.interrupt(yield* wake)
    assert.deepStrictEqual(activation.current().timers.map(({ id, isTask }) => [id, isTask]), [["timer0", true]])

    yield* wake
    assert.deepStrictEqual(runs, ["timer"])

    yield* writes.open
    yield* activation.gate()
    yield* Fiber.join(yield* wake)
    assert.deepStrictEqual(runs, ["timer", "task"])
  }))

it.effect("the flag isStarted shares its write with the waiting turns, and is stored before its timer runs", () =>
  Effect.gen(function*() {
    /** For each run of a timer, whether the store had its flag. */
    const runs: Array<boolean> = []
    const { activation, wake, written } = yield* start({
      count: 1000,
      areSuspects: true,
      onTimer: () =>
        Effect.suspend(() => {
          const timer = activation.stored().timers.find(({ id }) => id === `timer${runs.length}`)
          runs.push(timer?.isStarted === true)
          return Effect.sleep(10)
        })
    })
    // Wake the entity after each turn, because each stored turn makes room for a further timer.
    while (runs.length < 128) {
      yield* wake
      yield* TestClock.adjust(10)
    }
    assert.notInclude(runs, false)
    // 128 turns and up to 192 flags are 320 changes. With 872 timers or more, 14 changes or more share a write.
    assert.isAtMost(written.length, Math.ceil(320 / 14))
  }))

it.effect("the timers that share a write search the list for the next work only once", () =>
  Effect.gen(function*() {
    const { scheduled, wake, writes } = yield* start({ count: 200, areSuspects: false, onTimer: () => Effect.void })
    yield* writes.close
    const running = yield* wake
    yield* Effect.replicateEffect(settle, 10)
    scheduled.length = 0
    yield* writes.open
    yield* Fiber.join(running)
    assert.isAtMost(scheduled.length, 2)
  }))
