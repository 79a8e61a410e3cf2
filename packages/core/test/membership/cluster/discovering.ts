/** Simulates nodes that have a map and no seeds, for the tests of a discovery. */
import { ReplicatedMap } from "@effect-gossip/core"
import { Readiness } from "@effect-gossip/core/Readiness"
import { Simulation } from "@effect-gossip/testkit"
import { assert } from "@effect/vitest"
import type * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Redacted from "effect/Redacted"
import * as Schema from "effect/Schema"

class Prices extends ReplicatedMap.Service<Prices>()("test/Prices", { key: Schema.String, value: Schema.Int }) {}

type Sim = Simulation.Simulation<Prices>
type Options = Partial<Simulation.Options<Prices, Cause.YieldableError>>

const keys = Redacted.make("mJ3x0c8Qy1vT5nK7bW2eR9uZ4aH6sD0fG8jL1pO3iYk=")
export const simulate = (options: Options, program: (sim: Sim) => Effect.fn.Return<void, Cause.YieldableError>) =>
  Simulation.runSync(
    { nodes: 2, layer: Prices.layer, gossip: { seeds: [], keys }, ...options },
    (sim) => Effect.gen(() => program(sim))
  )

export const isReady = Readiness.use(({ isReady }) => isReady)
export const ready = (sim: Sim) => Effect.filter(sim.running(), (name) => sim.peek(name, isReady))
export const untilReady = (sim: Sim, atMost: number) =>
  sim.until(Effect.map(ready(sim), ({ length }) => length === sim.running().length), { atMost, every: 50 })
export const write = (sim: Sim) =>
  Effect.andThen(sim.on("n0", Prices.use((map) => map.set("tea", 3))), sim.advance(3000))
export const read = Prices.use((map) => map.get("tea"))
export const assertData = (sim: Sim, name: string) =>
  Effect.map(sim.on(name, read), (price) => assert.deepStrictEqual(price, Option.some(3)))
