/** Run with `pnpm test:scale -t "running processes"`. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import { longFaults, presenceSearch } from "./presenceSearch.ts"

for (const [kind, bounds] of [["short", {}], ["long", longFaults]] as const) {
  it(`nodes see exactly the entries of running processes, after ${kind} faults in 500 random schedules`, {
    timeout: 3_600_000
  }, () => {
    const found = Simulation.explore({ ...presenceSearch(bounds), seeds: 500 })
    assert(found._tag === "Passed", Simulation.format(found))
  })
}
