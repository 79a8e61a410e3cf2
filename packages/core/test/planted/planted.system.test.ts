import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Cause from "effect/Cause"
import * as Exit from "effect/Exit"
import { isScale, scaled } from "../support/scale.ts"
import { bugs } from "./bugs.ts"
import { control, find, replay } from "./search.ts"

const violated = (cause: Cause.Cause<unknown>): string => {
  const error = Cause.squash(cause)
  if (!(error instanceof Simulation.SimulationError) || error.reason._tag !== "Violated") throw error
  return error.reason.invariant
}

// The numbers in `bugs.ts` hold for the default seeds. With other seeds, a search can need more runs, or the bug can
// violate another invariant first.
describe("a search finds a planted bug and replays it", { tags: "pinned-seed" }, () => {
  for (const bug of bugs) {
    it(`${bug.name}: within ${bug.seeds} seeds`, () => {
      const found = find(bug, scaled(0, 300))
      assert(found._tag === "Failed", Simulation.format(found))
      assert.strictEqual(violated(found.cause), bug.violates)
      if (isScale) assert.isAtMost(found.faults.length, bug.faults, Fault.describe(found.faults))
      const again = replay(bug, found.replay, "planted")
      assert(Exit.isFailure(again))
      assert.strictEqual(String(Cause.squash(again.cause)), String(Cause.squash(found.cause)))
      // without the bug, the run with the same faults succeeds
      assert.isTrue(Exit.isSuccess(replay(bug, found.replay, "sound")))
    })
  }
})

describe("without planted bugs, the protocol passes the searches", () => {
  for (const search of new Set(bugs.map((bug) => bug.search))) {
    const those = bugs.filter((bug) => bug.search === search)
    // each test above has already repeated its failed run without the bug
    const seeds = scaled(5, Math.max(...those.map((bug) => bug.seeds)))
    it(`with ${seeds} seeds, for: ${those.map(({ name }) => name).join("; ")}`, () => {
      const held = control(search, seeds)
      assert(held._tag === "Passed", Simulation.format(held))
      assert.strictEqual(held.runs, seeds)
    })
  }
})
