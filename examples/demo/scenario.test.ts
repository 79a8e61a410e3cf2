import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as SubscriptionRef from "effect/SubscriptionRef"
import * as TestClock from "effect/testing/TestClock"
import { Cluster, type Processes } from "./cluster.ts"
import { Display } from "./display.ts"
import { run } from "./scenario.ts"

it.effect("the demo goes on while slow processes start, and fails if one never starts", () =>
  Effect.gen(function*() {
    const started: Array<string> = []
    const demo = yield* run(3, "swim", () => {}).pipe(
      Effect.provide([
        Layer.mock(Cluster, {
          processes: yield* SubscriptionRef.make<Processes>(new Map()),
          start: (name) =>
            name === "n3" ? Effect.never : Effect.delay(
              Effect.sync(() => {
                started.push(name)
              }),
              "29 seconds"
            )
        }),
        Layer.mock(Display, {
          elapsed: Effect.succeed(0),
          print: () => Effect.void,
          step: () => Effect.void,
          showing: () => (use) => use
        })
      ]),
      Effect.flip,
      Effect.forkChild
    )
    yield* TestClock.adjust("1 minute")
    assert.include((yield* Fiber.join(demo)).message, "has waited 30 s")
    assert.deepStrictEqual(started, ["n1", "n2"])
  }))
