import { Broadcast } from "@effect-gossip/core/Broadcast"
import * as DirectMail from "@effect-gossip/core/DirectMail"
import { Status } from "@effect-gossip/core/Status"
import * as Topic from "@effect-gossip/core/Topic"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"

class News extends Topic.Service<News>()("test/News", { payload: Schema.String }) {}

/** For two minutes, the network drops datagrams above `mtu` bytes, and n0 publishes messages of `size` bytes. */
type Phase = { readonly mtu: number; readonly size: number }

describe("a node on a path whose largest datagram shrinks", () => {
  it.each<[string, ReadonlyArray<Phase>]>([
    ["far below a size that has arrived", [
      { mtu: 1500, size: 1000 },
      { mtu: 600, size: 1200 },
      { mtu: 600, size: 800 }
    ]],
    ["just below that size", [{ mtu: 1500, size: 1200 }, { mtu: 1252, size: 1270 }, { mtu: 1252, size: 1200 }]],
    ["twice", [{ mtu: 1200, size: 1300 }, { mtu: 600, size: 700 }]]
  ])("delivers all messages after the limit has fallen %s", (_title, phases) => {
    Simulation.runSync(
      { nodes: 2, layer: News.layer },
      Effect.fnUntraced(function*(sim) {
        let received = 0
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.on("n1", News.use((news) => news.listen({ onMessage: () => Effect.sync(() => received++) })))
        for (const { mtu, size } of phases) {
          yield* sim.heal
          yield* sim.inject(Fault.link(["n0"], { mtu }))
          for (let count = 0; count < 60; count++) {
            yield* sim.on("n0", News.use((news) => news.publish("x".repeat(size))))
            yield* sim.advance("2 seconds")
          }
        }
        assert.strictEqual(received, 60 * phases.length)

        const { problems } = yield* sim.on("n0", Status.use((status) => status.get))
        const { message } = problems.find(({ kind }) => kind === "SmallDatagrams")!
        const reportedLimit = Number(/more than (\d+) bytes/.exec(message)![1])
        assert.isAtMost(reportedLimit, phases.at(-1)!.mtu)
      })
    )
  })

  it("notices the limit under a steady load, although its small pings still get their answers", () => {
    // Repairs would send datagrams of other sizes, and so reveal the limit by chance.
    const gossip = { broadcast: { retention: "1 hour", antiEntropy: { interval: "20 minutes" } } } as const
    Simulation.runSync(
      { nodes: 2, gossip, parts: DirectMail.layer(), link: { latency: "20 millis" } },
      (sim) => Effect.gen(function*() {
        let received = 0
        // The pause does not divide the interval of the pings, so some rumors leave between a ping and its answer.
        const publish = sim.on("n0", Broadcast.use((broadcast) => broadcast.publish("news", new Uint8Array(900)))).pipe(
          Effect.andThen(sim.advance("197 millis"))
        )
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        yield* sim.on("n1", Broadcast.use((broadcast) => broadcast.subscribe("news", { onRumor: () => received++ })))
        yield* Effect.replicateEffect(publish, 500)
        yield* sim.inject(Fault.link(["n0"], { mtu: 600 }))
        yield* Effect.replicateEffect(publish, 500)

        received = 0
        yield* Effect.replicateEffect(publish, 50)
        assert.strictEqual(received, 50)
      })
    )
  })
})
