import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import type * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Crdt from "../../../../src/crdt/Crdt.ts"
import * as Presence from "../../../../src/presence/Presence.ts"
import * as ReplicatedCrdt from "../../../../src/replication/ReplicatedCrdt.ts"
import * as ReplicatedMap from "../../../../src/replication/ReplicatedMap.ts"
import { startErrorOf } from "../../../support/optionRanges.ts"

const entry = { key: Schema.String, value: Schema.Int }
const small = 16 * 1024

class Prices extends ReplicatedMap.Service<Prices>()("test/Prices", entry) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("test/Visits", { crdt: Crdt.PNCounter }) {}
class Online extends Presence.Service<Online>()("test/Online", entry) {}

type Collection = Layer.Layer<never, { readonly message: string }, Simulation.Services>

const optionsIn = (error = "") => [...error.matchAll(/max\w+/g)].map(([option]) => option)

describe("if the largest entry does not fit into a message", () => {
  const collections: Array<[string, Collection, Array<string>]> = [
    ["a map", Prices.layer, ["maxKeySize", "maxValueSize"]],
    ["a CRDT", Visits.layer, ["maxValueSize"]]
  ]

  it.each(collections)(
    "%s names its limits, and only those options of the node that are too low",
    (_, layer, limits) => {
      const named = (gossip: Simulation.Options["gossip"]) => optionsIn(startErrorOf({ layer, gossip }))
      assert.deepStrictEqual(named({ maxRequestSize: small }), [...limits, "maxRequestSize"])
      assert.deepStrictEqual(named({ replication: { maxChunkSize: small } }), [...limits, "maxChunkSize"])
      const bothTooLow = { maxRequestSize: small, replication: { maxChunkSize: 2 * small } }
      assert.deepStrictEqual(named(bothTooLow), [...limits, "maxChunkSize", "maxRequestSize"])
    }
  )

  it("a map names the lowest size with which it opens", () => {
    const errorWith = (maxRequestSize: number) => startErrorOf({ layer: Prices.layer, gossip: { maxRequestSize } })
    const advised = Number(errorWith(small)?.match(/at least (\d+)/)?.[1])
    assert.isUndefined(errorWith(advised))
    assert.isDefined(errorWith(advised - 1))
  })

  it("presence names its limits and the option of the node", () => {
    const error = startErrorOf({ layer: Online.layer, gossip: { maxRequestSize: small } })
    assert.deepStrictEqual(optionsIn(error), ["maxKeySize", "maxValueSize", "maxRequestSize"])
  })
})
