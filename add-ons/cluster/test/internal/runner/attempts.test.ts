import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Clock, Effect } from "effect"
import { ShardingConfig } from "effect/cluster"
import { CallExpired } from "../../../src/internal/messages/errors.ts"
import { countIfDead, makeOpenCall } from "../../../src/internal/runner/attempts.ts"
import * as Deaths from "../../../src/internal/shards/deaths.ts"

const cases = [
  ["one runner", [["a", 1], ["a", 1], ["a", 1]], false],
  ["two runners", [["a", 1], ["b", 1]], true],
  ["two processes with one name", [["a", 1], ["a", 2]], true]
] as const

for (const [title, attempts, isFatal] of cases) {
  const options = { nodes: 1, layer: ShardingConfig.layerDefaults }
  it.simulation(`a call that gets no answer from ${title} is ${isFatal ? "" : "not "}fatal`, options, (sim) =>
    sim.on(
      "n0",
      Effect.gen(function*() {
        const ask = yield* Deaths.make
        const call = makeOpenCall(yield* Clock.Clock)
        for (const [sentAt, [host, incarnation]] of attempts.entries()) {
          call.askRunner = ask({ host, incarnation, sentAt })
          yield* countIfDead(call)
        }
        assert.strictEqual(call.isFatal, isFatal)
      })
    ))
}

it("the error for a fatal call also names a partition", () => {
  assert.include(new CallExpired({ entity: "Box/a", kind: "Fatal" }).message, "partition")
})
