/** Tests of a map's `update` whose function returns the value that the key already has. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { identity } from "effect/Function"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"

class Prices extends ReplicatedMap.Service<Prices>()("test/Prices", {
  key: Schema.String,
  value: Schema.Struct({ cents: Schema.Int }),
  timeToLive: "20 seconds"
}) {}

/** The same map in a newer release. */
class NewPrices extends ReplicatedMap.Service<NewPrices>()("test/Prices", {
  key: Schema.String,
  value: Schema.Struct({ cents: Schema.Int, currency: Schema.optionalKey(Schema.String) })
}) {}

interface Cluster {
  readonly sim: Simulation.Simulation
  /** The map at n0. */
  readonly prices: Prices["Service"]
  /** The map at n1. */
  readonly newPrices: NewPrices["Service"]
}

const simulate = (test: (cluster: Cluster) => Effect.Effect<void, Error, Scope.Scope>) =>
  Simulation.runSync({ nodes: 2 }, (sim) =>
    Effect.gen(function*() {
      const scope = yield* Effect.scope
      const prices = Context.get(yield* sim.on("n0", Layer.buildWithScope(Prices.layer, scope)), Prices)
      const newPrices = Context.get(yield* sim.on("n1", Layer.buildWithScope(NewPrices.layer, scope)), NewPrices)
      yield* sim.advance("2 seconds")
      yield* test({ sim, prices, newPrices })
    }))

describe("an update of a map that changes nothing", () => {
  it("does not undo a concurrent write, so a default value is safe in a partition", () => {
    simulate(Effect.fnUntraced(function*({ newPrices, prices, sim }) {
      yield* newPrices.set("tea", { cents: 100 })
      yield* sim.advance("1 second")
      const partition = yield* sim.partition(["n1"])
      yield* newPrices.set("tea", { cents: 250 })
      yield* sim.advance("1 second")
      const version = yield* prices.update("tea", Option.orElseSome(() => ({ cents: 100 })))
      yield* partition.heal
      yield* sim.advance("10 seconds")
      assert.deepStrictEqual(yield* prices.get("tea"), Option.some({ cents: 250 }))
      assert.deepStrictEqual(version, Option.none())
    }))
  })

  it("keeps the time at which the entry expires", () => {
    simulate(Effect.fnUntraced(function*({ prices, sim }) {
      yield* prices.set("tea", { cents: 250 }, { timeToLive: "2 seconds" })
      yield* prices.update("tea", identity)
      yield* sim.advance("3 seconds")
      assert.deepStrictEqual(yield* prices.get("tea"), Option.none())
    }))
  })

  it("renews an entry if the call gives a time to live, but creates none", () => {
    simulate(Effect.fnUntraced(function*({ prices, sim }) {
      yield* prices.set("tea", { cents: 250 }, { timeToLive: "2 seconds" })
      for (const key of ["tea", "milk"]) yield* prices.update(key, identity, { timeToLive: "5 seconds" })
      yield* sim.advance("3 seconds")
      assert.deepStrictEqual(yield* prices.entries, [["tea", { cents: 250 }]])
      yield* sim.advance("3 seconds")
      assert.deepStrictEqual(yield* prices.entries, [])
    }))
  })

  it.each([undefined, 5000])("keeps the fields of a newer release, with the time to live %s", (timeToLive) => {
    simulate(Effect.fnUntraced(function*({ newPrices, prices, sim }) {
      yield* newPrices.set("tea", { cents: 250, currency: "CHF" })
      yield* sim.advance("1 second")
      const version = yield* prices.update("tea", identity, { timeToLive })
      yield* sim.advance("1 second")
      assert.deepStrictEqual(yield* newPrices.get("tea"), Option.some({ cents: 250, currency: "CHF" }))
      assert.strictEqual(Option.isSome(version), timeToLive !== undefined)
    }))
  })

  it("is told apart from an update that changes its argument in place", () => {
    simulate(Effect.fnUntraced(function*({ prices }) {
      yield* prices.set("tea", { cents: 250 })
      yield* prices.update("tea", Option.map((price) => Object.assign(price, { cents: 300 })))
      assert.deepStrictEqual(yield* prices.get("tea"), Option.some({ cents: 300 }))
    }))
  })
})
