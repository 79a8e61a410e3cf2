import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import { RefusalProbes } from "../../../src/membership/internal/swim/refusalProbes.ts"
import { Refutation } from "../../../src/membership/internal/table/refutation.ts"
import * as Plant from "../../planted/plant.ts"
import { assertFinds, search } from "./falseDeaths.ts"

// `falseDeaths.scale.ts` runs 300 seeds
it("faults and deploys cause no false death by a refused port", () => {
  const found = search(4, 4)
  assert(found._tag === "Passed", Simulation.format(found))
})

it("the search finds the planted bug that a refused port is enough, even if the member answers", () =>
  assertFinds(Plant.all(
    Plant.method(RefusalProbes.prototype, "onAck", () => () => true),
    Plant.method(Refutation.prototype, "receive", () => () => {})
  )))
