import { Gossip, PushThenPull } from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { runPair } from "./pair.ts"

describe("PushThenPull", () => {
  /** Returns how often a node asks for rumors in ten rounds, in a cluster without rumors. */
  const idlePulls = (options: PushThenPull.Options) => {
    const strategy = PushThenPull.layer({ roundInterval: "200 millis", ...options })
    return runPair(
      [strategy, strategy],
      Effect.fnUntraced(function*(sim) {
        const pulls = () => sim.count("n0", Gossip.Metrics.messages, { kind: "Pull", direction: "out" })
        const before = pulls()
        yield* sim.advance("2 seconds")
        return pulls() - before
      })
    )
  }

  it("an idle node asks for rumors in each round with `always`, and never with `announced`", () => {
    assert.closeTo(idlePulls({ pull: "always" }), 10, 1)
    assert.strictEqual(idlePulls({ pull: "announced" }), 0)
  })
})
