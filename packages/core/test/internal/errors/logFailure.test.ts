import { assert, it } from "@effect/vitest"
import { Effect, Stream } from "effect"
import { TestClock } from "effect/testing"
import * as Gossip from "../../../src/Gossip.ts"
import { logFormattedTo } from "../../support/logs.ts"
import { unprintableErrors } from "../../support/unprintableErrors.ts"

it.effect.each(Object.keys(unprintableErrors))(
  "a listener logs its failure, and continues, after it has failed with %s",
  Effect.fnUntraced(function*(name) {
    const lines: Array<string> = []
    const handled: Array<number> = []
    const handle = (element: number) =>
      element === 1 ? Effect.fail(unprintableErrors[name]!) : Effect.sync(() => handled.push(element))
    yield* Effect.provide(Gossip.listen(Stream.make(1, 2), handle), logFormattedTo(lines))
    yield* TestClock.adjust(0)
    assert.deepStrictEqual(handled, [2])
    assert.include(lines[0], "continues with the next event")
  })
)
