import type { Counters } from "@effect-gossip/testkit/SimulatedNetwork"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Swim from "../../../src/membership/Swim.ts"
import * as ReplicatedMap from "../../../src/replication/ReplicatedMap.ts"
import { scaled } from "../../support/scale.ts"

class Flags extends ReplicatedMap.Service<Flags>()("test/Flags", { key: Schema.String, value: Schema.Boolean }) {}

/** Returns how many datagrams and bytes an idle node sends per second. */
const traffic = (nodes: number, layer: typeof Flags.layer | Layer.Layer<never> = Layer.empty) => {
  // names that are as long as those of Kubernetes pods
  const names = Array.from({ length: nodes }, (_, index) => `payments-7d4b9-${String(index).padStart(5, "0")}`)
  return Simulation.runSync({ nodes: names, seed: nodes, atMost: "1 hour", layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      yield* sim.advance("20 seconds")
      const before = sim.network.totals()
      const seconds = 60
      yield* sim.advance(seconds * 1000)
      const after = sim.network.totals()
      assert.isTrue(yield* sim.isAgreed)
      return {
        datagrams: (after.datagramsSent - before.datagramsSent) / nodes / seconds,
        bytes: (after.datagramBytesSent - before.datagramBytesSent) / nodes / seconds
      }
    }))
}

describe("an idle node", () => {
  for (const nodes of [2, 16, scaled(64, 128)]) {
    it(`sends at most 2 datagrams and 91 bytes per second in a cluster of ${nodes} nodes`, () => {
      const { bytes, datagrams } = traffic(nodes)
      // one extra probe can fall within the measured minute
      assert.isAtMost(datagrams, 2 + 2 / 60)
      assert.isAtMost(bytes, 91)
    })
  }

  it("stays within 75 bytes per second with short names, including the keep-alives of its watches", () => {
    const idle = (watchedNeighbors: number) =>
      Simulation.runSync(
        { nodes: 4, seed: 1, parts: Swim.layer({ watchedNeighbors }) },
        (sim) =>
          Effect.gen(function*() {
            yield* sim.advance("10 seconds")
            const before = sim.network.totals()
            yield* sim.advance("200 seconds")
            const rate = (key: keyof Counters) => (sim.network.totals()[key] - before[key]) / 4 / 200
            return { datagrams: rate("datagramBytesSent"), connections: rate("connectionBytesSent") }
          })
      )
    const { connections, datagrams } = idle(Swim.defaults.watchedNeighbors)
    // the periodic syncs use connections too
    const keepAlives = connections - idle(0).connections
    assert.isAtMost(keepAlives, 1)
    assert.isAtMost(datagrams + keepAlives, 75)
  })

  it("needs no extra datagram for the summary of its replicas", () => {
    const { datagrams } = traffic(16, Flags.layer)
    assert.isAtMost(datagrams, 2.1)
  })
})
