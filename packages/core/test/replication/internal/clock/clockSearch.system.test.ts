import { assert, it } from "@effect/vitest"
import { ReplicaClock } from "../../../../src/replication/internal/clock/replicaClock.ts"
import { MapState } from "../../../../src/replication/internal/collection/mapState.ts"
import { during, method } from "../../../planted/plant.ts"
import { scaled } from "../../../support/scale.ts"
import { searchClocks } from "./clockSearch.ts"

const seeds = scaled(16, 200)

it(`clocks that err by an hour lose no write and undo no delete, with ${seeds} seeds`, () => {
  assert.isUndefined(searchClocks(0, seeds))
}, 3_600_000)

it.each([
  ["a node does not move to the time of its peers", method(ReplicaClock.prototype, "advanceTo", () => () => true)],
  ["a new node does not move its early writes", method(MapState.prototype, "moveEarlyWrites", () => () => false)]
])("the search finds the planted bug: %s", (_, plant) => {
  assert.match(during(plant, () => searchClocks(0, seeds)) ?? "nothing", /instead of/)
}, 120_000)
