/** Bugs that the search must find. Each of them removes one mechanism. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Queue from "effect/Queue"
import * as Schedule from "effect/Schedule"
import * as Plant from "../../../../packages/core/test/planted/plant.ts"
import { EntityStore, type Write } from "../../src/EntityStore.ts"
import { RecentCalls } from "../../src/internal/durable/calls/recentCalls.ts"
import { Mutex } from "../../src/internal/durable/mutex.ts"
import { WorkDraft } from "../../src/internal/durable/state/workDraft.ts"
import type { Troubles } from "./troubles.ts"
import { Alarm } from "./workers.ts"

export interface Bug {
  readonly plant?: Plant.Plant
  readonly store?: Layer.Layer<never, never, EntityStore>
  /** The troubles of each run. Default: none. */
  readonly troubles?: Troubles
  /** The first seed to try. A seed that is known to show the bug saves time. Default: 0. */
  readonly seed?: number
  readonly problem: RegExp
}

/** All writes have the same owner and version, so the store refuses none. */
const withoutFence = Layer.effect(
  EntityStore,
  EntityStore.useSync((store) => ({
    ...store,
    claim: (claims) => store.claim(claims, "anyone"),
    write: (writes) => store.write(writes.map((write) => ({ ...write, owner: "anyone", version: 0 })))
  }))
)

/** Each write seems to succeed at once, and follows in the background. So the gate holds nothing back. */
const withoutGate = Layer.effect(
  EntityStore,
  Effect.gen(function*() {
    const store = yield* EntityStore
    const queue = yield* Queue.unbounded<ReadonlyArray<Write>>()
    const write = (writes: ReadonlyArray<Write>) =>
      Effect.retry(Effect.timeout(store.write(writes), "2 seconds"), Schedule.spaced("100 millis"))
    yield* Effect.forkScoped(Effect.forever(Effect.flatMap(Queue.take(queue), write)))
    return { ...store, write: (writes) => Effect.as(Queue.offer(queue, writes), writes.map(({ key }) => key)) }
  })
)

/** The rows lose the marks of the attempts that have started. */
const withoutMarks = Layer.effect(
  EntityStore,
  EntityStore.useSync((store) => ({
    ...store,
    write: (writes) =>
      store.write(writes.map((write) => ({ ...write, value: write.value.replaceAll(`,"isStarted":true`, "") })))
  }))
)

const withSharedMutex = Plant.method(Mutex.prototype, "join", (join) => {
  const shared = new Mutex()
  return () => join.call(shared)
})

/** Only calls limit their wait for the mutex. All other handlers get a second mutex, so they exclude only each other. */
const withCallsDuringTimers = Plant.method(Mutex.prototype, "run", (run) => {
  const seconds = new WeakMap<Mutex, Mutex>()
  return function(this: Mutex, effect, limit) {
    const second = seconds.get(this) ?? new Mutex()
    seconds.set(this, second)
    return run.bind(limit === undefined ? second : this)(effect, limit)
  }
})

const withoutTasksAfterDeletion = Plant.method(
  WorkDraft.prototype,
  "delete",
  (remove) =>
    function(this: WorkDraft, wasDeleted) {
      remove.call(this, wasDeleted)
      this.list = this.list.filter(({ skipsFinish }) => !skipsFinish)
    }
)

export const bugs: Record<string, Bug> = {
  "a former owner can still write": { store: withoutFence, seed: 4, problem: /^(lost|refused)/ },
  "a reply does not wait for its commit": { store: withoutGate, seed: 4, problem: /^(lost|refused)/ },
  "an entity does not recognize a repeated call": {
    plant: Plant.method(RecentCalls.prototype, "find", () => () => ({ _tag: "New" })),
    seed: 19,
    problem: /^(repeated|refused)/
  },
  "a timer that kills its process is not counted": {
    store: withoutMarks,
    troubles: { kind: "timer", killingWork: Alarm },
    problem: /^not isolated: a timer or a task has killed/
  },
  "a task that kills its process is not counted": {
    store: withoutMarks,
    troubles: { kind: "task", killingWork: Alarm },
    problem: /^not isolated: a timer or a task has killed/
  },
  "a call can run during a timer": { plant: withCallsDuringTimers, seed: 3, problem: /^lost: c\d+ was acknowledged/ },
  "a deletion removes a task": { plant: withoutTasksAfterDeletion, seed: 4, problem: /^lost task: the call/ },
  "a hanging call blocks other entities": {
    plant: withSharedMutex,
    troubles: { hanging: 1 },
    problem: /^not isolated: (call|timer|task) \d+ of/
  }
}
