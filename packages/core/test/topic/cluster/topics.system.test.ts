import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as DirectMailWithRepair from "../../../src/broadcast/DirectMailWithRepair.ts"
import * as Topic from "../../../src/topic/Topic.ts"
import { generator } from "../../support/generator.ts"

class Reports extends Topic.Service<Reports>()("test/Reports", { payload: Schema.String }) {}

describe("a topic", () => {
  it("with batches, needs at most 6 datagrams per operation in challenge 3e of Gossip Glomers", () => {
    const nodes = 25
    // half of the operations are reads, which need no messages
    const operationsPerSecond = 100
    const seconds = 20
    const strategy = DirectMailWithRepair.layer({
      fanOut: 8,
      batchInterval: "300 millis",
      roundInterval: "1 second"
    })
    Simulation.runSync(
      { nodes, seed: 1, layer: Reports.layer, parts: strategy, link: { latency: 100 } },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "20 seconds" })
          const published: Array<number> = []
          const delays: Array<Array<number>> = []
          const now = Effect.sync(() => sim.now())
          for (const { name } of sim.nodes) {
            yield* sim.on(
              name,
              Reports.use((reports) =>
                Effect.forkScoped(
                  Stream.runForEach(
                    Stream.filter(reports.messages, Topic.isMessage),
                    ({ payload }) =>
                      Effect.map(now, (now) => {
                        delays[Number(payload)]!.push(now - published[Number(payload)]!)
                      })
                  )
                )
              )
            )
          }
          const random = generator("clients")
          const sent = () => sim.network.totals().datagramsSent
          // measure the traffic of membership alone, to subtract it later
          yield* sim.advance("5 seconds")
          const start = sent()
          yield* sim.advance(1000 * seconds)
          const idle = sent() - start
          for (let i = 0; i < seconds * operationsPerSecond / 2; i++) {
            delays.push([])
            published.push(yield* now)
            yield* sim.on(
              random.pick(sim.nodes).name,
              Reports.use((reports) => reports.publish(`${i}`))
            )
            yield* sim.advance(2000 / operationsPerSecond)
          }
          const total = sent() - start - 2 * idle
          yield* sim.advance("5 seconds")
          const latencies = delays.map((each) => Math.max(...each)).sort((a, b) => a - b)
          assert(delays.every(({ length }) => length === nodes))
          assert.isAtMost(total / seconds / operationsPerSecond, 6)
          assert.isBelow(latencies[latencies.length / 2]!, 700)
        })
    )
  })
})
