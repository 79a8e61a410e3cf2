import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as TestNodes from "@effect-gossip/testkit/TestNodes"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Scheduler from "effect/Scheduler"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import * as TestClock from "effect/testing/TestClock"
import * as Address from "../../../src/Address.ts"
import * as DirectMail from "../../../src/broadcast/DirectMail.ts"
import * as DirectMailWithRepair from "../../../src/broadcast/DirectMailWithRepair.ts"
import * as PushThenPull from "../../../src/broadcast/PushThenPull.ts"
import * as RumorMongering from "../../../src/broadcast/RumorMongering.ts"
import * as Gossip from "../../../src/Gossip.ts"
import * as MembershipMetrics from "../../../src/membership/metrics.ts"
import * as Swim from "../../../src/membership/Swim.ts"
import * as ReplicatedMap from "../../../src/replication/ReplicatedMap.ts"
import * as Topic from "../../../src/topic/Topic.ts"
import * as MemoryTransport from "../../../src/transport/MemoryTransport.ts"

class News extends Topic.Service<News>()("test/News", {
  payload: Schema.Struct({ at: Schema.Finite, body: Schema.Uint8Array })
}) {}

class Prices extends ReplicatedMap.Service<Prices>()("test/Prices", { key: Schema.Int, value: Schema.String }) {}

type Sim = Simulation.Simulation<News | Prices>

/** A flood of 600 messages of 10 kB fills this store three times. */
const smallStore = { broadcast: { maxBytes: 2 * 1024 * 1024 } }

const run = <E>(
  options: Partial<Pick<Simulation.Options<News>, "nodes" | "gossip" | "parts" | "link">>,
  test: (sim: Sim) => Effect.Effect<void, E, Scope.Scope>
) =>
  Simulation.runSync(
    { nodes: 3, seed: 1, layer: Layer.merge(News.layer, Prices.layer), ...options },
    (sim) => Effect.andThen(sim.until(sim.isAgreed, { atMost: "10 seconds" }), test(sim))
  )

/** Records the delay of each message at a node, and the gaps. */
const listen = Effect.fnUntraced(function*(sim: Sim, name: string, work: Effect.Effect<unknown> = Effect.void) {
  const heard = { delays: [] as Array<number>, gaps: 0 }
  yield* sim.on(
    name,
    Effect.gen(function*() {
      const messages = yield* (yield* News).subscribe({ onGap: () => Effect.sync(() => heard.gaps++) })
      yield* Effect.forkScoped(
        Stream.runForEach(messages, ({ payload }) => Effect.map(work, () => heard.delays.push(sim.now() - payload.at)))
      )
    })
  )
  return heard
})

const outcome = ({ delays, gaps }: Effect.Success<ReturnType<typeof listen>>) => ({ messages: delays.length, gaps })

/** Publishes bursts with a pause of 1 ms. Returns the total time, and the longest time of a burst. */
const publish = (sim: Sim, name: string, { bursts = 1, count = 600, size = 10_000 } = {}) =>
  sim.on(
    name,
    Effect.gen(function*() {
      const { publish } = yield* News
      const body = new Uint8Array(size)
      const start = sim.now()
      let longest = 0
      for (let burst = 0; burst < bursts; burst++) {
        const at = sim.now()
        for (let i = 0; i < count; i++) yield* publish({ at, body })
        longest = Math.max(longest, sim.now() - at)
        yield* Effect.sleep(1)
      }
      return { millis: sim.now() - start, longest }
    })
  )

describe("a busy topic", () => {
  it.each([[5, 100], [2, 10_000]])("delivers %i messages of %i bytes each millisecond, within 3 ms", (count, size) => {
    run({}, (sim) =>
      Effect.gen(function*() {
        const { delays } = yield* listen(sim, "n1")
        const { millis } = yield* publish(sim, "n0", { bursts: 400, count, size })
        yield* sim.advance(3)
        assert.isBelow(millis, 420)
        assert.lengthOf(delays, 400 * count)
        assert.isAtMost(Math.max(...delays.slice(delays.length / 2)), 3)
      }))
  })

  it.each([
    ["the default strategy", {}],
    ["relays", { nodes: 7, parts: DirectMailWithRepair.layer({ fanOut: 2 }) }],
    ["direct mail", { parts: DirectMail.layer() }],
    ["rumor mongering", { parts: RumorMongering.layer() }],
    ["push-then-pull", { parts: PushThenPull.layer() }],
    ["a latency of 100 ms", { link: { latency: 100 } }]
  ])("loses nothing of two floods that exceed the store, with %s", (_, options) => {
    run({ gossip: smallStore, ...options }, (sim) =>
      Effect.gen(function*() {
        const heard = yield* listen(sim, "n2")
        yield* Effect.forEach(["n0", "n1"], (name) => publish(sim, name, { count: 400 }), { concurrency: 2 })
        yield* sim.advance("3 seconds")
        assert.deepStrictEqual(outcome(heard), { messages: 800, gaps: 0 })
      }))
  })

  it.each([
    ["has a link of 1.5 MB/s", Fault.link(["n2"], { bandwidth: 1_500_000, latency: 10 })],
    ["gets no datagrams", Fault.blockUdp(["n2"])],
    ["loses its connections", Fault.resetConnections(["n2"], { at: 10 })]
  ])("slows a short flood down to a member that %s", (_, fault) => {
    run({ gossip: smallStore }, (sim) =>
      Effect.gen(function*() {
        const heard = yield* listen(sim, "n2")
        yield* publish(sim, "n0", { count: 2 })
        yield* sim.advance("1 second")
        yield* sim.inject(fault)
        const before = sim.network.totals().connectionBytesSent
        yield* publish(sim, "n0")
        yield* sim.advance("3 seconds")
        assert.deepStrictEqual(outcome(heard), { messages: 602, gaps: 0 })
        assert.isBelow(sim.network.totals().connectionBytesSent - before, 1.2 * 2 * 600 * 10_000)
        for (const { name } of sim.nodes) assert.strictEqual(sim.count(name, MembershipMetrics.suspicions), 0)
      }))
  })

  it.each([
    ["only the publisher cannot reach", Fault.missingLink("n0", "n2")],
    ["accepts no connections", Fault.blockTcp(["n2"])]
  ])("reaches a member that %s", (_, fault) => {
    run({}, (sim) =>
      Effect.gen(function*() {
        const heard = yield* listen(sim, "n2")
        yield* sim.inject(fault)
        yield* publish(sim, "n0", { bursts: 600, count: 2, size: 100 })
        yield* sim.advance("1 second")
        assert.deepStrictEqual(outcome(heard), { messages: 1200, gaps: 0 })
      }))
  })

  it.each([
    ["has no link to the publisher", {}, Fault.missingLink("n0", "n2")],
    ["cannot send to the publisher", {}, Fault.oneWayPartition(["n2"], ["n0"])],
    ["gets nothing from the publisher", {}, Fault.oneWayPartition(["n0"], ["n2"])],
    ["shares its missing links with others", { nodes: 6 }, Fault.link(["n0"], { loss: 1 }, { to: ["n2", "n3", "n4"] })],
    ["has no link, with rumor mongering", { parts: RumorMongering.layer() }, Fault.missingLink("n0", "n2")]
  ])("delivers ordinary traffic to a member that %s, and reports what it loses of a flood", (_, options, fault) => {
    run({ gossip: smallStore, ...options }, (sim) =>
      Effect.gen(function*() {
        const heard = yield* listen(sim, "n2")
        yield* publish(sim, "n0", { count: 100 })
        yield* sim.inject(fault)
        const ordinaryTraffic = Effect.andThen(publish(sim, "n0", { count: 5 }), sim.advance(100))
        yield* Effect.replicateEffect(ordinaryTraffic, 50)
        yield* sim.advance("3 seconds")
        assert.deepStrictEqual(outcome(heard), { messages: 350, gaps: 0 })

        // The publisher gets no acks from this member, so it cannot slow down for it.
        yield* publish(sim, "n0")
        yield* sim.advance("70 seconds")
        const { gaps, messages } = outcome(heard)
        assert.isTrue(messages === 950 || gaps > 0)
        yield* ordinaryTraffic
        yield* sim.advance("3 seconds")
        assert.deepStrictEqual(outcome(heard), { messages: messages + 5, gaps })
      }))
  })

  it("slows down to subscribers that need the CPU, but not to one that waits", () => {
    run({ nodes: 2, link: { latency: 0 }, gossip: smallStore }, (sim) =>
      Effect.gen(function*() {
        // the flood is larger than the buffer of a subscriber
        const work = Effect.replicateEffect(Effect.yieldNow, 10)
        const busy = [yield* listen(sim, "n0", work), yield* listen(sim, "n1", work)]
        const waiting = yield* listen(sim, "n1", Effect.sleep(1))
        const { millis } = yield* publish(sim, "n0", { count: 1000, size: 50_000 })
        yield* sim.advance("5 seconds")
        for (const heard of busy) assert.deepStrictEqual(outcome(heard), { messages: 1000, gaps: 0 })
        assert.isAbove(waiting.gaps, 0)
        assert.isBelow(millis, 100)
      }))
  })

  it("loses nothing at a subscriber that is paused for 5 s, at 10,000 messages per second", () => {
    run({}, (sim) =>
      Effect.gen(function*() {
        const heard = yield* listen(sim, "n2")
        yield* sim.inject(Fault.pause("n2", { at: 200, for: 5000 }))
        const { longest } = yield* publish(sim, "n0", { bursts: 5500, count: 10, size: 100 })
        yield* sim.advance("1 second")
        assert.deepStrictEqual(outcome(heard), { messages: 55_000, gaps: 0 })
        assert.isAtMost(longest, 1000)
      }))
  })

  it("waits one second for a paused subscriber at full rate, which then learns of its gap", () => {
    run({ gossip: smallStore }, (sim) =>
      Effect.gen(function*() {
        const [healthy, paused] = [yield* listen(sim, "n1"), yield* listen(sim, "n2")]
        yield* sim.inject(Fault.pause("n2", { for: 5000 }))
        const { millis } = yield* publish(sim, "n0")
        assert.isBelow(millis, 1500)
        yield* sim.advance("15 seconds")
        assert.deepStrictEqual(outcome(healthy), { messages: 600, gaps: 0 })
        assert.isAbove(paused.gaps, 0)
      }))
  })

  it("keeps the order in which concurrent publishers have called `publish`", () => {
    run({ nodes: 2, gossip: smallStore }, (sim) =>
      Effect.gen(function*() {
        const { publish, subscribe } = yield* sim.on("n0", News)
        const messages = yield* subscribe({ onGap: Effect.fail })
        let calls = 0
        const publisher = (size: number) =>
          Effect.replicateEffect(Effect.suspend(() => publish({ at: calls++, body: new Uint8Array(size) })), 200).pipe(
            // a fiber could otherwise yield between its number and its call
            Effect.provideService(Scheduler.PreventSchedulerYield, true)
          )
        yield* sim.on("n0", Effect.forEach([10, 100, 1000, 10_000, 100], publisher, { concurrency: "unbounded" }))
        const order = (yield* Stream.runCollect(Stream.take(messages, 1000))).map(({ payload }) => payload.at)
        assert.deepStrictEqual(order, order.toSorted((a, b) => a - b))
      }))
  })

  it("waits one second for a member that has crashed", () => {
    run({ gossip: smallStore }, (sim) =>
      Effect.gen(function*() {
        const heard = yield* listen(sim, "n1")
        yield* sim.crash("n2")
        const { millis } = yield* publish(sim, "n0")
        assert.isBelow(millis, 1500)
        yield* sim.advance(10)
        assert.deepStrictEqual(outcome(heard), { messages: 600, gaps: 0 })
      }))
  })

  it("loses nothing if the publisher stops right after a flood", () => {
    run({ gossip: smallStore, link: { latency: 20 } }, (sim) =>
      Effect.gen(function*() {
        const all = [yield* listen(sim, "n1"), yield* listen(sim, "n2")]
        yield* publish(sim, "n0")
        yield* sim.stop("n0")
        yield* sim.advance("3 seconds")
        for (const heard of all) assert.deepStrictEqual(outcome(heard), { messages: 600, gaps: 0 })
      }))
  })

  it("does not hold the writes of a map back", () => {
    run({ gossip: smallStore, link: { latency: 10 } }, (sim) =>
      Effect.gen(function*() {
        const flood = yield* Effect.forkScoped(publish(sim, "n0", { count: 1000 }))
        for (let key = 0; key < 6; key++) {
          yield* sim.on("n0", Prices.use((prices) => prices.set(key, "new")))
          yield* sim.advance(100)
          assert.deepStrictEqual(yield* sim.on("n1", Prices.use((prices) => prices.get(key))), Option.some("new"))
        }
        assert.isUndefined(flood.pollUnsafe())
      }))
  })

  it.effect("delivers a flood while `TestClock` stands still", () =>
    Effect.gen(function*() {
      const node = (host: number) =>
        News.layer.pipe(
          Layer.provide(Gossip.layer({ name: `n${host}`, seeds: ["10.0.0.1:7946"], ...smallStore })),
          Layer.provide(Swim.layer()),
          Layer.provide(MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${host}:7946`) }))
        )
      const [a, b] = yield* TestNodes.start([node(1), node(2)])
      yield* TestClock.adjust("1 second")
      const messages = yield* Context.get(b, News).subscribe()
      const all = yield* Effect.forkScoped(Stream.runDrain(Stream.take(messages, 5000)))
      const message = { at: 0, body: new Uint8Array(1000) }
      yield* Effect.replicateEffect(Context.get(a, News).publish(message), 5000, { discard: true })
      yield* Fiber.join(all)
    }).pipe(Effect.provide(MemoryTransport.layerNetwork)))
})
