/** Measures the traffic of a node against the size of its cluster, with a map in use. */
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { runFormed } from "./prefill.ts"
import type { Curve } from "./row.ts"
import { bytesDuring } from "./traffic.ts"

class Values extends ReplicatedMap.Service<Values>()("lab/Values", { key: Schema.String, value: Schema.String }) {}

const writers = 3

/** Writes one value of 100 bytes per second. The writers take turns, and each has its own key. */
const write = Effect.fnUntraced(function*(sim: Simulation.Simulation<Values>, seconds: number) {
  for (let second = 0; second < seconds; second++) {
    const writer = `n${second % writers}`
    yield* sim.on(writer, Values.use((values) => values.set(writer, String(sim.now()).padEnd(100))))
    yield* sim.advance("1 second")
  }
})

const measure = Effect.fnUntraced(function*(sim: Simulation.Simulation<Values>) {
  const nodes = sim.nodes.length
  // with more nodes, a shorter time gives the same precision
  const seconds = Math.max(6, Math.ceil(1000 / nodes))
  const point = (series: string, bytes: number) => ({ series, x: nodes, bytesPerSecond: bytes / nodes / seconds })
  yield* write(sim, writers)
  yield* sim.advance("10 seconds")
  const idle = yield* bytesDuring(sim, sim.advance(seconds * 1000))
  yield* write(sim, writers)
  const busy = yield* bytesDuring(sim, write(sim, seconds))
  return [point("idle", idle), point("1 write/s", busy)]
})

const size: Curve = {
  name: "size",
  title: "A cluster gets larger",
  axis: "size",
  unit: "nodes",
  measure: ({ quick, seed }) =>
    Effect.sync(() =>
      (quick ? [8, 32, 128] : [8, 32, 128, 500, 2000])
        .flatMap((nodes) => runFormed({ nodes, seed, layer: Values.layer }, measure))
    )
}

export const curves: ReadonlyArray<Curve> = [size]
