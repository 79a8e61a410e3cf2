import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import { replicaSearch } from "./search.ts"

// `faults.scale.ts` runs the same search with more seeds
it("replicas agree and keep acknowledged writes after faults of all kinds", { timeout: 60_000 }, () => {
  const found = Simulation.explore({ ...replicaSearch({ minFaults: 4 }), seeds: 1, maxShrinks: 20 })
  assert(found._tag === "Passed", Simulation.format(found))
})
