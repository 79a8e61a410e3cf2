import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import * as DirectMailWithRepair from "../../../src/broadcast/DirectMailWithRepair.ts"
import { Status } from "../../../src/node/Status.ts"
import * as Topic from "../../../src/topic/Topic.ts"

class Bulk extends Topic.Service<Bulk>()("test/Bulk", { payload: Schema.Uint8Array }) {}
class Alarm extends Topic.Service<Alarm>()("test/Alarm", { payload: Schema.Uint8Array }) {}

type Sim = Simulation.Simulation<Bulk | Alarm>

const run = <E>(
  options: Pick<Simulation.Options<Bulk>, "nodes" | "seed" | "gossip" | "parts">,
  test: (sim: Sim) => Effect.Effect<void, E, Scope.Scope>
) =>
  Simulation.runSync(
    { seed: 1, link: { latency: 0.25 }, layer: Layer.merge(Bulk.layer, Alarm.layer), ...options },
    (sim) => Effect.andThen(sim.until(sim.isAgreed, { atMost: "10 seconds" }), test(sim))
  )

/** Gives each link of a node 1 Mbit/s. */
const slowDown = (sim: Sim, name: string) => sim.inject(Fault.link([name], { bandwidth: 125_000 }))

const listen = Effect.fnUntraced(function*(sim: Sim, name: string, topic: typeof Bulk | typeof Alarm = Bulk) {
  const heard = { messages: 0, gaps: 0 }
  const onGap = () => Effect.sync(() => heard.gaps++)
  const messages = yield* sim.on(
    name,
    Effect.gen(function*() {
      return yield* (yield* topic).subscribe({ onGap })
    })
  )
  yield* Effect.forkScoped(Stream.runForEach(messages, () => Effect.sync(() => heard.messages++)))
  return heard
})

/** Publishes up to `size` bytes each 20 ms on n0. */
const flood = Effect.fnUntraced(function*(sim: Sim, size: number) {
  const published = { bytes: 0, isOn: true }
  const bulk = Effect.gen(function*() {
    for (let at = sim.now(); published.isOn; at += 20) {
      if (at > sim.now()) yield* Effect.sleep(at - sim.now())
      for (let left = size; left > 0; left -= 10_000) yield* (yield* Bulk).publish(new Uint8Array(10_000))
      published.bytes += size
    }
  })
  yield* sim.on("n0", Effect.forkScoped(bulk))
  return published
})

/** Returns the bytes per second of a flood, after the slow start of TCP. */
const rateOf = Effect.fnUntraced(function*(sim: Sim) {
  const published = yield* flood(sim, 80_000)
  yield* sim.advance("4 seconds")
  const before = published.bytes
  yield* sim.advance("4 seconds")
  return (published.bytes - before) / 4
})

const problems = (sim: Sim) =>
  Effect.map(
    sim.on("n0", Status.use((status) => status.get)),
    ({ problems }) => problems.map(({ kind, nodes }) => [kind, ...nodes].join(" "))
  )

describe("a slow member", () => {
  it.each([
    ["while the store has room", 4, "n3", {}],
    ["while it fills the store", 4, "n3", { broadcast: { maxBytes: 4 * 1024 * 1024 } }],
    ["if it is the only member", 2, "n1", {}]
  ])("does not delay a quiet topic %s", (_, nodes, slow, gossip) => {
    run({ nodes, gossip }, (sim) =>
      Effect.gen(function*() {
        const heard = yield* listen(sim, slow, Alarm)
        yield* slowDown(sim, slow)
        yield* flood(sim, 20_000)
        for (let count = 0; count < 5; count++) {
          yield* sim.advance("2 seconds")
          const start = sim.now()
          yield* sim.on("n0", Alarm.use((alarm) => alarm.publish(new Uint8Array(1))))
          assert.strictEqual(sim.now(), start)
        }
        yield* sim.advance("3 seconds")
        assert.deepStrictEqual(heard, { messages: 5, gaps: 0 })
      }))
  })

  it("delays no other member, and is a problem until it has caught up", () => {
    run({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        const [fast, slow] = [yield* listen(sim, "n1"), yield* listen(sim, "n2"), yield* slowDown(sim, "n2")]
        const published = yield* flood(sim, 20_000)
        yield* sim.advance(10_010)
        published.isOn = false
        assert.deepStrictEqual([fast, yield* problems(sim)], [{ messages: 1002, gaps: 0 }, ["MemberLags n2"]])
        yield* sim.advance("50 seconds")
        assert.deepStrictEqual([slow, yield* problems(sim)], [fast, []])
      }))
  })

  it("is a problem also without a subscriber", () => {
    run({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* slowDown(sim, "n2")
        yield* flood(sim, 20_000)
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual(yield* problems(sim), ["MemberLags n2"])
      }))
  })

  const zoned = { nodes: 4, gossip: (_: unknown, index: number) => ({ zone: index < 2 ? "a" : "b" }) }

  it.each([
    ["in its zone", "n2", "n3", zoned],
    ["in its zone", "n3", "n2", zoned],
    ["in its group", "n1", "n2", { nodes: 5, parts: DirectMailWithRepair.layer({ fanOut: 2 }) }]
  ])("is replaced as a relay %s (%s)", (_, slow, other, options) => {
    run(options, (sim) =>
      Effect.gen(function*() {
        const [heard] = [yield* listen(sim, other), yield* slowDown(sim, slow)]
        const published = yield* flood(sim, 20_000)
        yield* sim.advance(6010)
        assert.deepStrictEqual(heard, { messages: published.bytes / 10_000, gaps: 0 })
      }))
  })

  it("catches up without TCP", () => {
    run({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject([Fault.blockTcp(["n2"]), Fault.link(["n2"], { latency: 20 })])
        const heard = yield* listen(sim, "n2")
        yield* sim.on("n0", Bulk.use((bulk) => Effect.replicateEffect(bulk.publish(new Uint8Array(1000)), 2500)))
        yield* sim.advance("15 seconds")
        assert.deepStrictEqual(heard, { messages: 2500, gaps: 0 })
      }))
  })

  it("gets a gap beyond the retention, and then the later messages", () => {
    run({ nodes: 3, gossip: { broadcast: { retention: "5 seconds" } } }, (sim) =>
      Effect.gen(function*() {
        const [heard] = [yield* listen(sim, "n2"), yield* slowDown(sim, "n2")]
        const published = yield* flood(sim, 20_000)
        yield* sim.advance("15 seconds")
        published.isOn = false
        yield* sim.advance("40 seconds")
        const { gaps, messages } = heard
        yield* sim.on("n0", Bulk.use((bulk) => bulk.publish(new Uint8Array(1))))
        yield* sim.advance("1 second")
        assert.isAbove(gaps, 0)
        assert.deepStrictEqual(heard, { messages: messages + 1, gaps })
      }))
  })
})

describe("a publisher", () => {
  it.each([2, 4])("with slow links loses nothing of a burst of 20 MB among %i nodes", (nodes) => {
    run({ nodes }, (sim) =>
      Effect.gen(function*() {
        const [heard] = [yield* listen(sim, "n1"), yield* slowDown(sim, "n0")]
        yield* sim.on("n0", Bulk.use((bulk) => Effect.replicateEffect(bulk.publish(new Uint8Array(50_000)), 400)))
        yield* sim.advance("1 minute")
        assert.deepStrictEqual(heard, { messages: 400, gaps: 0 })
      }))
  })

  it("with a slow link keeps two busy topics to the pace of that link", () => {
    run({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* slowDown(sim, "n0")
        let published = 0
        const send = ({ publish }: Topic.Topic<Uint8Array>) =>
          Effect.replicateEffect(Effect.map(publish(new Uint8Array(20_000)), () => published++), 150)
        yield* sim.on("n0", Effect.all([Effect.forkScoped(Bulk.use(send)), Effect.forkScoped(Alarm.use(send))]))
        yield* sim.advance("10 seconds")
        // the link carries 62 messages in this time, and two windows hold 40 more
        assert.isBelow(published, 110)
      }))
  })

  it.each([1, 2, 3])("among three regions keeps 3 MB/s, with seed %i", (seed) => {
    run({ nodes: 6, seed }, (sim) =>
      Effect.gen(function*() {
        const region = (index: number) => sim.nodes.filter((_, at) => at % 3 === index).map(({ address }) => address)
        for (const [a, b, latency] of [[0, 1, 40], [1, 2, 55], [0, 2, 75]] as const) {
          yield* sim.network.setLink(region(a), region(b), { latency })
        }
        assert.isAbove(yield* rateOf(sim), 3_000_000)
      }))
  })

  it("reaches 1.7 MB/s if all members are 150 ms away", () => {
    run({ nodes: 3 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.link(["n0"], { latency: 75 }))
        assert.isAtLeast(yield* rateOf(sim), 1_700_000)
      }))
  })
})

it("a new process fetches no batches from before its subscription for a hole", () => {
  run(
    { nodes: 2, gossip: { broadcast: { antiEntropy: { interval: "50 seconds" } } } },
    (sim) =>
      Effect.gen(function*() {
        const publish = sim.on("n0", Bulk.use((bulk) => bulk.publish(new Uint8Array(1000))))
        yield* sim.stop("n1")
        yield* Effect.replicateEffect(publish, 100)
        yield* sim.advance("5 seconds")
        yield* sim.start("n1")
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        const heard = yield* listen(sim, "n1")
        const before = sim.network.totals().datagramBytesSent
        yield* sim.partition(["n0"])
        yield* publish
        yield* sim.advance("500 millis")
        yield* sim.heal
        yield* publish
        yield* sim.advance("2 seconds")
        assert.deepStrictEqual(heard, { messages: 2, gaps: 0 })
        assert.isBelow(sim.network.totals().datagramBytesSent - before, 10_000)
      })
  )
})
