import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"
import * as Topic from "../../src/topic/Topic.ts"

class Reports extends Topic.Service<Reports>()("test/Reports", { payload: Schema.String }) {}
class Files extends ReplicatedMap.Service<Files>()("test/Files", { key: Schema.Int, value: Schema.String }) {}

const options = { nodes: 2, seed: 1, faults: [Fault.link(["n1"], { bandwidth: 8000, latency: 30 })] }

describe("a link with 64 kbit/s", () => {
  it.each([[2, 1_000_000], [10, 200_000]])("carries %i messages of %i bytes within 5 minutes", (count, size) => {
    Simulation.runSync({ ...options, layer: Reports.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        let received = 0
        const messages = yield* sim.on(
          "n1",
          Reports.useSync((reports) => Stream.filter(reports.messages, Topic.isMessage))
        )
        yield* Effect.forkScoped(Stream.runForEach(messages, () => Effect.sync(() => received++)))
        for (let i = 0; i < count; i++) {
          yield* sim.on("n0", Reports.use((reports) => reports.publish(`${i}`.padEnd(size, "x"))))
        }
        yield* sim.until(Effect.sync(() => received === count), { atMost: "5 minutes" })
        for (const name of sim.running()) assert.notInclude((yield* sim.events(name)).map(({ _tag }) => _tag), "Died")
      }))
  })

  it("carries a map of 1 MB within 5 minutes", () => {
    Simulation.runSync({ ...options, layer: Files.layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        for (let i = 0; i < 20; i++) yield* sim.on("n0", Files.use((files) => files.set(i, "x".repeat(50_000))))
        const size = sim.on("n1", Files.use((files) => files.size))
        yield* sim.until(Effect.map(size, (keys) => keys === 20), { atMost: "5 minutes" })
      }))
  })
})
