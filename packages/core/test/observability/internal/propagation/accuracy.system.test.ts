import { DirectMail, DirectMailWithRepair, Gossip, PushThenPull, RumorMongering, Topic } from "@effect-gossip/core"
import { Fault, Latency, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Redacted, Schema, Stream } from "effect"
import { keyOf } from "../../../transport/internal/sealing/sealing.ts"
import { assertNear, measure, measureAndCompare, settle } from "./support.ts"

const slow = { latency: "40 millis" } as const

/** Gives each member another offset and another speed. */
const breakClocks = (sim: Simulation.Simulation) =>
  sim.inject(
    sim.running().slice(1).flatMap((name, index) => [
      Fault.clockJump(name, (index % 2 === 0 ? 1 : -1) * 1000 * (1 + index % 20)),
      Fault.clockDrift(name, [0.7, 0.95, 1.1, 1.5][index % 4]!)
    ])
  )

const check = (title: string, options: Simulation.Options, ...faults: Array<Fault.Fault>) =>
  it.simulation(title, { link: slow, ...options }, (sim) =>
    Effect.gen(function*() {
      yield* settle(sim)
      yield* breakClocks(sim)
      yield* sim.inject(faults)
      yield* sim.advance("100 millis")
      yield* measureAndCompare(sim)
    }))

describe("with wrong clocks, the result is within 20% of the true time", () => {
  check("with two nodes", { nodes: 2 })
  check("on fast links", { nodes: 5, link: { latency: 0.2 } })
  check("on slow links", { nodes: 5, link: { latency: "300 millis" } })
  check("with jitter", { nodes: 12, link: { latency: Latency.uniform("36 millis", "44 millis") } })
  check(
    "with another latency on each link",
    { nodes: 6 },
    ...[1, 2, 3, 4, 5].map((index) => Fault.link([`n${index}`], { latency: 7 * index ** 2 }, { to: ["n0"] }))
  )
  for (const seed of [1, 2, 3]) check(`with loss (seed ${seed})`, { nodes: 8, seed }, Fault.link(["n0"], { loss: 0.2 }))
  check("if a member is busy when the query arrives", { nodes: 2 }, Fault.pause("n1", { at: 200, for: 120 }))
  check("if each query waits longer than the canary", { nodes: 2 }, Fault.link(["n1"], { latency: 200 }, { at: 170 }))
  check("with a missing link to the origin", { nodes: 5 }, Fault.missingLink("n0", "n3"))
  check("with a link that carries nothing to the origin", { nodes: 5 }, Fault.oneWayPartition(["n3"], ["n0"]))
  check("with direct mail", { nodes: 6, parts: DirectMail.layer() })
  check("with rumor mongering", { nodes: 10, parts: RumorMongering.layer() })
  check("with push-then-pull in rounds", { nodes: 10, parts: PushThenPull.layer() })
  check("with a cluster key", { nodes: 4, gossip: { keys: Redacted.make(keyOf("canary")) } })
})

it.simulation(
  "in a large cluster, only some members send an ack",
  { nodes: 200, link: slow },
  (sim) =>
    Effect.gen(function*() {
      yield* settle(sim)
      yield* breakClocks(sim)
      yield* sim.advance("100 millis")
      yield* measureAndCompare(sim)
      const acks = sim.count("n0", Gossip.Metrics.messages, { kind: "CanaryAck" })
      assert.approximately(acks, 128, 25)
      assert.strictEqual(sim.count("n0", Gossip.Metrics.messages, { kind: "CanaryQuery" }), acks + 2 * (199 - acks))
    })
)

it.simulation("measures over connections if datagrams are blocked", {
  nodes: 4,
  link: { ...slow, blocksUdp: true }
}, (sim) => settle(sim).pipe(Effect.andThen(sim.advance("20 seconds")), Effect.andThen(measureAndCompare(sim))))

it.simulation(
  "names a paused member, with the time at which it has resumed",
  { nodes: 5, link: slow },
  (sim) =>
    Effect.gen(function*() {
      yield* settle(sim)
      yield* sim.inject(Fault.pause("n2", { for: "2 seconds" }))
      yield* sim.advance("1 millis")
      const { late } = yield* measureAndCompare(sim)
      assert.deepStrictEqual(late.map(({ name }) => name), ["n2"])
      assertNear(late[0]!.millis, 2000)
    })
)

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

it.simulation("a canary takes as long as a message of a topic", {
  nodes: 12,
  link: slow,
  parts: DirectMailWithRepair.layer({ fanOut: 2 }),
  layer: News.layer
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
    let lastAt = 0
    const listen = News.use(({ messages }) =>
      Stream.runForEach(Stream.filter(messages, Topic.isMessage), () => Effect.sync(() => lastAt = sim.now()))
    )
    for (const name of sim.running()) yield* sim.on(name, Effect.forkScoped(listen, { startImmediately: true }))
    const publishedAt = sim.now()
    yield* sim.on("n0", News.use(({ publish }) => publish("real")))
    yield* sim.advance("1 second")
    assertNear((yield* sim.on("n0", measure)).p99, lastAt - publishedAt)
  }))
