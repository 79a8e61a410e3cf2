import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as DirectMail from "../../../src/broadcast/DirectMail.ts"
import { inspect } from "../../../src/testing.ts"
import * as Topic from "../../../src/topic/Topic.ts"

class Reports extends Topic.Service<Reports>()("test/Reports", { payload: Schema.String }) {}

/** Counts the messages that each node receives from now on. */
const listen = Effect.fnUntraced(function*(sim: Simulation.Simulation<Reports>) {
  const heard = new Map<string, number>()
  for (const { name } of sim.nodes) {
    heard.set(name, 0)
    const messages = Reports.use((reports) =>
      Effect.forkScoped(
        Stream.runForEach(
          Stream.filter(reports.messages, Topic.isMessage),
          () => Effect.sync(() => heard.set(name, heard.get(name)! + 1))
        )
      )
    )
    yield* sim.on(name, messages)
  }
  return heard
})

describe("a topic", () => {
  it("delivers a burst of messages to all nodes, even if it is larger than the store of a node", () => {
    Simulation.runSync(
      { nodes: 3, seed: 1, layer: Reports.layer, gossip: { broadcast: { maxRumors: 512 } } },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          const heard = yield* listen(sim)
          const numbers = Array.from({ length: 2000 }, (_, i) => i)
          const publish = (i: number) => Reports.use((reports) => reports.publish(`${i}`))
          yield* sim.on("n0", Effect.forEach(numbers, publish, { discard: true }))
          yield* sim.advance("5 seconds")
          assert.deepStrictEqual([...heard.values()], [2000, 2000, 2000])
        })
    )
  })

  it("delivers the batches of a node that stops immediately after its last message", () => {
    Simulation.runSync(
      { nodes: 3, seed: 1, layer: Reports.layer, gossip: { broadcast: { maxRumors: 512 } } },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          const heard = yield* listen(sim)
          const start = sim.now()
          yield* sim.on("n0", Reports.use(({ publish }) => Effect.replicateEffect(publish("x".repeat(100)), 1000)))
          assert.isBelow(sim.now() - start, 1000)
          yield* sim.stop("n0")
          yield* sim.advance("5 seconds")
          assert.deepStrictEqual([heard.get("n1"), heard.get("n2")], [1000, 1000])
        })
    )
  })

  it("large messages cross a slow link only once, even if its streams break and the publisher crashes", () => {
    const nodes = ["n0", "n1", "n2", "branch"]
    const bandwidth = 62_500
    Simulation.runSync(
      { nodes, seed: 1, layer: Reports.layer, faults: [Fault.link(["branch"], { bandwidth, latency: 30 })] },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
          const heard = yield* listen(sim)
          const sent = () => sim.network.totals().connectionBytesSent
          const before = sent()
          for (let i = 0; i < 3; i++) {
            yield* sim.on("n0", Reports.use((reports) => reports.publish(`${i} `.padEnd(700_000, "x"))))
          }
          yield* sim.advance("8 seconds")
          yield* sim.crash("n0")
          yield* sim.advance("5 seconds")
          yield* sim.network.resetConnections()
          // the link needs 34 s to carry all messages once, so the test has no time to send them twice
          yield* sim.advance("30 seconds")
          assert.deepStrictEqual([...heard.values()], [3, 3, 3, 3])
          assert.isBelow(sent() - before, 1.1 * 3 * 3 * 700_000)
        })
    )
  })
})

it("one lost small batch is repaired by two messages", () => {
  // direct mail sends a rumor only once, and anti-entropy comes too late
  const gossip = { broadcast: { antiEntropy: { interval: "50 seconds" } } } as const
  Simulation.runSync(
    { nodes: 2, layer: Reports.layer, parts: DirectMail.layer(), gossip },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        const heard = yield* listen(sim)
        yield* sim.advance("5 seconds")
        const publish = sim.on("n0", Reports.use((reports) => reports.publish("report")))
        yield* sim.partition(["n0"])
        yield* publish
        yield* sim.advance(10)
        yield* sim.heal
        yield* publish
        yield* sim.advance(10)
        const sent: Array<string> = []
        yield* sim.network.observe((event) => {
          if (event._tag === "DatagramSent") sent.push(...inspect(event.payload).messages.map(({ _tag }) => _tag))
        })
        yield* sim.until(Effect.sync(() => heard.get("n1") === 2), { atMost: "1 second" })
        const membership = ["Ping", "Ack", "Alive"]
        assert.deepStrictEqual(sent.filter((tag) => !membership.includes(tag)), ["BatchNack", "Rumor"])
      })
  )
})

class Files extends Topic.Service<Files>()("app/Files", { payload: Schema.Uint8Array }) {}

for (const size of [600_000, 1_048_000]) {
  it.simulation(
    `two messages of ${size} bytes from two publishers arrive if \`maxBytes\` and \`maxPayloadSize\` are 1 MiB`,
    { nodes: 3, layer: Files.layer, gossip: { broadcast: { maxBytes: 1024 * 1024 } } },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        const seen: Array<number | "gap"> = []
        yield* sim.on(
          "n1",
          Files.use((files) =>
            files.listen({
              onMessage: ({ payload }) => Effect.sync(() => seen.push(payload.length)),
              onGap: () => Effect.sync(() => seen.push("gap"))
            })
          )
        )
        const publish = Files.use((files) => files.publish(new Uint8Array(size)))
        for (const node of ["n0", "n2"]) yield* sim.on(node, publish)
        yield* sim.advance("20 seconds")
        assert.deepStrictEqual(seen, [size, size])
      })
  )
}
