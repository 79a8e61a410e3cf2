import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as ReplicationMetrics from "../../../../src/replication/metrics.ts"
import { logTo } from "../../../support/logs.ts"
import { maps, numbers } from "../../maps.ts"

it("does not report an entry as dropped that has only expired a moment earlier at a peer", () => {
  const lines: Array<string> = []
  const dropped = Simulation.runSync(
    { nodes: 2, seed: 1, layer: maps, parts: logTo(lines), minimumLogLevel: "Info" },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        yield* sim.stop("n1")
        // Ten entries expire in each second, for two minutes.
        for (let key = 0; key < 1200; key++) {
          yield* numbers(sim, "n0", (numbers) => numbers.set(key, 1, { timeToLive: 30_000 + 100 * key }))
        }
        // A real process needs some time for a chunk of its first sync. The slow link stands for that time.
        const slowLink = yield* sim.network.setLink("all", "all", { latency: "700 millis" })
        yield* sim.start("n1")
        assert.strictEqual(yield* numbers(sim, "n1", (numbers) => numbers.size), 1200)
        yield* slowLink.reset
        yield* sim.advance("3 minutes")
        return sim.count("n1", ReplicationMetrics.replicaEntriesDropped)
      })
  )
  assert.deepStrictEqual(lines.filter((line) => line.startsWith("dropped")), [])
  assert.strictEqual(dropped, 0)
})
