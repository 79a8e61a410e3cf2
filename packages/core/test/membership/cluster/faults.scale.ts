/** Run with `pnpm test:scale -t "recovers from all kinds of faults"`. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Redacted from "effect/Redacted"
import { protocols, searchOf } from "../protocols.ts"

describe("a cluster recovers from all kinds of faults", { timeout: 3_600_000 }, () => {
  for (const name of Object.keys(protocols)) {
    it(`${name}, 5 sealed nodes, 300 random schedules`, () => {
      const gossip = { seeds: ["gossip.local"], keys: Redacted.make(`${"A".repeat(43)}=`) }
      const found = Simulation.explore({ ...searchOf(name, 5, { minFaults: 1, maxFaults: 8 }), gossip, seeds: 300 })
      assert(found._tag === "Passed", Simulation.format(found))
    })
    for (const [nodes, seeds] of [[5, 1000], [50, 20], [200, 3]] as const) {
      it(`${name}, ${nodes} nodes, ${seeds} random schedules`, () => {
        const faults = { minFaults: nodes < 50 ? 1 : 5, maxFaults: nodes < 50 ? 8 : 12 }
        const found = Simulation.explore({ ...searchOf(name, nodes, faults), seeds })
        assert(found._tag === "Passed", Simulation.format(found))
      })
    }
  }
})
