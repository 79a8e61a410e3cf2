/** Bugs that the search must find. Each of them removes one mechanism. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Queue from "effect/Queue"
import * as Schedule from "effect/Schedule"
import * as Plant from "../../../core/test/planted/plant.ts"
import { EntityStore, type Write } from "../../src/EntityStore.ts"
import { RecentCalls } from "../../src/internal/durable/recentCalls.ts"

export interface Bug {
  readonly plant?: Plant.Plant
  readonly store?: Layer.Layer<never, never, EntityStore>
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

export const bugs: Record<string, Bug> = {
  "a former owner can still write": { store: withoutFence, problem: /^(lost|refused)/ },
  "a reply does not wait for its commit": { store: withoutGate, problem: /^(lost|refused)/ },
  "an entity does not recognize a repeated call": {
    plant: Plant.method(RecentCalls.prototype, "find", () => () => undefined),
    problem: /^(repeated|refused)/
  }
}
