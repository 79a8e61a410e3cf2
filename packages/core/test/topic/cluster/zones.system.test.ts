import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema, type Scope, Stream } from "effect"
import type { Address } from "../../../src/Address.ts"
import * as Presence from "../../../src/presence/Presence.ts"
import * as ReplicatedMap from "../../../src/replication/ReplicatedMap.ts"
import { inspect } from "../../../src/testing.ts"
import * as Topic from "../../../src/topic/Topic.ts"

const entry = { key: Schema.String, value: Schema.String }
class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}
class Values extends ReplicatedMap.Service<Values>()("Values", entry) {}
class Online extends Presence.Service<Online>()("Online", entry) {}

type Sim = Simulation.Simulation<News | Values | Online>

/** Starts a cluster with one node for each letter of `zones`, and counts what it delivers and sends. */
const start = Effect.fnUntraced(function*(sim: Sim, zones: string) {
  yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
  const heard = sim.nodes.map((): Array<number> => [])
  for (const [index, { name }] of sim.nodes.entries()) {
    const record = () => Effect.sync(() => heard[index]!.push(sim.now()))
    const subscribe = News.use((news) => news.subscribe())
    const follow = Effect.flatMap(
      subscribe,
      (all) => Effect.forkScoped(Stream.runForEach(Stream.filter(all, Topic.isMessage), record))
    )
    yield* sim.on(name, follow)
  }
  yield* sim.advance("10 seconds")
  const indexOf = new Map(sim.nodes.map(({ address }, index) => [address, index]))
  const crosses = ({ from, to }: Record<"from" | "to", Address>) =>
    zones[indexOf.get(from)!] !== zones[indexOf.get(to)!]
  /** The bytes that have reached each node from another zone. */
  const entered = sim.nodes.map(() => 0)
  yield* sim.network.observe((event) => {
    if (event._tag !== "DatagramSent" && event._tag !== "ConnectionDataSent") return
    if (!crosses(event)) return
    entered[indexOf.get(event.to)!]! += event._tag === "ConnectionDataSent" ? event.bytes : event.payload.length
  })
  return { sim, crosses, entered, heard, across: () => entered.reduce((a, b) => a + b) }
})

const simulate = <E>(
  zones: string,
  test: (cluster: Effect.Success<ReturnType<typeof start>>) => Effect.Effect<void, E, Scope.Scope>
) =>
  Simulation.runSync({
    nodes: zones.length,
    seed: 1,
    layer: Layer.mergeAll(News.layer, Values.layer, Online.layer),
    gossip: (_, index) => ({ zone: zones[index]! })
  }, (sim) => Effect.flatMap(start(sim, zones), test))

const publish = (sim: Sim, size = 1) => sim.on("n0", News.use((news) => news.publish("x".repeat(size))))

const three = "abc".repeat(4)
const namesIn = (zone: string) => [...three].flatMap((other, index) => other === zone ? [`n${index}`] : [])

describe("three zones", () => {
  it.each([
    { size: 1000, count: 40, pause: 50 },
    { size: 1000, count: 200, pause: 1 },
    { size: 10_000, count: 10, pause: 200 },
    { size: 200_000, count: 3, pause: 300 }
  ])(
    "get one copy each of $size bytes, with a message every $pause ms",
    ({ count, pause, size }) =>
      simulate(
        three,
        Effect.fnUntraced(function*({ across, heard, sim }) {
          for (let left = count; left > 0; left--) {
            yield* publish(sim, size)
            yield* sim.advance(pause)
          }
          yield* sim.advance("2 seconds")
          assert.deepStrictEqual(heard.map(({ length }) => length), heard.map(() => count))
          assert.isBelow(across() / (2 * count * size), 1.5)
        })
      )
  )

  it("get one copy each of a flood, in which whole zones lag", () =>
    simulate(
      three,
      Effect.fnUntraced(function*({ across, heard, sim }) {
        const [near, far] = [true, false].map((isNear) =>
          sim.nodes.flatMap(({ address }, index) => (three[index] === "a") === isNear ? [address] : [])
        )
        yield* sim.network.setLink(near!, far!, { latency: 10 })
        yield* sim.on("n0", News.use(({ publish }) => Effect.replicateEffect(publish("x".repeat(10_000)), 300)))
        yield* sim.advance("1 second")
        assert.deepStrictEqual(heard.map(({ length }) => length), heard.map(() => 300))
        assert.isBelow(across() / (2 * 300 * 10_000), 1.5)
      })
    ))

  it("get one copy each of a write and of a presence entry", () =>
    simulate(
      three,
      Effect.fnUntraced(function*({ across, sim }) {
        const value = "x".repeat(1000)
        for (let index = 0; index < 40; index++) {
          yield* sim.on("n0", Values.use((values) => values.set(`${index}`, value)))
          yield* sim.on("n1", Online.use((online) => online.track(`${index}`, value)))
          yield* sim.advance(50)
        }
        for (const name of sim.running()) {
          assert.strictEqual(yield* sim.peek(name, Values.use((values) => values.size)), 40)
          assert.lengthOf(yield* sim.peek(name, Online.use((online) => online.get("39"))), 1)
        }
        assert.isBelow(across() / (2 * 80 * 1000), 1.5)
      })
    ))

  it("compare topics, maps and presence mostly inside each zone, but also across", () =>
    simulate(
      three,
      Effect.fnUntraced(function*({ crosses, sim }) {
        const counts = new Map(
          ["RumorDigest", "ReplicaSummary", "PresenceDigest"].map((tag) => [tag, { near: 0, far: 0 }])
        )
        yield* sim.network.observe((event) => {
          if (event._tag !== "DatagramSent") return
          for (const { _tag } of inspect(event.payload).messages) {
            const count = counts.get(_tag)
            if (count !== undefined) count[crosses(event) ? "far" : "near"]++
          }
        })
        for (let index = 0; index < 30; index++) {
          yield* publish(sim)
          yield* sim.on("n0", Values.use((values) => values.set("key", `${index}`)))
          yield* sim.on("n0", Online.use((online) => online.track(`${index}`, "")))
          yield* sim.advance(500)
        }
        // a uniform choice crosses in 8 of 11 cases, and the default one in 1 of 4
        for (const [tag, { far, near }] of counts) assert.closeTo(far / (far + near), 0.25, 0.15, tag)
      })
    ))

  it.each([1000, 200_000])(
    "get messages of %i bytes within 2 s after a gateway loses power",
    (size) =>
      simulate(
        three,
        Effect.fnUntraced(function*({ entered, heard, sim }) {
          yield* publish(sim, 10_000)
          yield* sim.advance(100)
          const gateway = entered.findIndex((bytes) => bytes >= 10_000)
          yield* sim.crash(`n${gateway}`)
          const times: Array<number> = []
          while (times.push(sim.now()) <= 5) {
            yield* publish(sim, size)
            yield* sim.advance(500)
          }
          yield* sim.advance("2 seconds")
          for (const [, ...arrivals] of heard.toSpliced(gateway, 1)) {
            assert.lengthOf(arrivals, 5)
            assert.isBelow(Math.max(...arrivals.map((at, index) => at - times[index]!)), 2000)
          }
        })
      )
  )

  it("get a large message within 2 s if a gateway loses power after it has announced the message", () =>
    simulate(
      three,
      Effect.fnUntraced(function*({ heard, sim }) {
        const publishedAt = sim.now()
        yield* publish(sim, 200_000)
        const gateway = () => heard.findIndex(({ length }, index) => length > 0 && three[index] === "b")
        yield* sim.until(Effect.sync(() => gateway() >= 0), { atMost: "1 second", every: "1 millis" })
        const crashed = gateway()
        yield* sim.crash(`n${crashed}`)
        yield* sim.advance(publishedAt + 2000 - sim.now())
        assert.deepStrictEqual(heard.map(({ length }) => length), heard.map(() => 1))
      })
    ))

  it("deliver bursts to a member without TCP, although its gateway has a connection", () =>
    simulate(
      "abb",
      Effect.fnUntraced(function*({ entered, heard, sim }) {
        yield* publish(sim, 10_000)
        yield* sim.advance(100)
        const gateway = entered.findIndex((bytes) => bytes >= 10_000)
        const blocked = [gateway === 1 ? "n2" : "n1"]
        yield* sim.inject([Fault.resetConnections(blocked), Fault.blockTcp(blocked)])
        yield* sim.advance(100)
        yield* sim.on("n0", News.use(({ publish }) => Effect.replicateEffect(publish("x".repeat(100)), 50)))
        yield* sim.advance("1 second")
        assert.deepStrictEqual(heard.map(({ length }) => length), [51, 51, 51])
      })
    ))

  it("do not slow a publisher that has no link to a gateway", () =>
    simulate(
      "abbb",
      Effect.fnUntraced(function*({ entered, heard, sim }) {
        yield* publish(sim, 10_000)
        yield* sim.advance(100)
        yield* sim.partition(["n0"], [`n${entered.findIndex((bytes) => bytes >= 10_000)}`])
        const startedAt = sim.now()
        yield* sim.on("n0", News.use(({ publish }) => Effect.replicateEffect(publish("x".repeat(10_000)), 300)))
        assert.isBelow(sim.now() - startedAt, 2000)
        yield* sim.advance("2 seconds")
        assert.deepStrictEqual(heard.map(({ length }) => length), heard.map(() => 301))
      })
    ))

  it.each([["all others", undefined], ["the publisher's zone", namesIn("a")]])(
    "catch up after one was cut off from %s for 20 s",
    (_, others) =>
      simulate(
        three,
        Effect.fnUntraced(function*({ heard, sim }) {
          yield* sim.partition(namesIn("b"), others)
          for (let index = 0; index < 20; index++) {
            yield* publish(sim)
            yield* sim.on(`n${index % 2}`, Values.use((values) => values.set(`${index}`, "")))
            yield* sim.on(`n${index % 2}`, Online.use((online) => online.track("key" + index, "")))
            yield* sim.advance("1 second")
          }
          yield* sim.heal
          yield* sim.advance("20 seconds")
          assert.deepStrictEqual(heard.map(({ length }) => length), heard.map(() => 20))
          for (const name of sim.running()) {
            assert.strictEqual(yield* sim.peek(name, Values.use((values) => values.size)), 20)
            for (const key of ["key18", "key19"]) {
              assert.lengthOf(yield* sim.peek(name, Online.use((all) => all.get(key))), 1)
            }
          }
        })
      )
  )

  it("send at most two datagrams per second for each idle node with a map", () =>
    Simulation.runSync(
      { nodes: 9, seed: 1, layer: Values.layer, gossip: (_, index) => ({ zone: three[index]! }) },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", Values.use((values) => values.set("key", "value")))
        yield* sim.advance("90 seconds")
        let datagrams = 0
        yield* sim.network.observe(({ _tag }) => void (datagrams += _tag === "DatagramSent" ? 1 : 0))
        yield* sim.advance("60 seconds")
        assert.isAtMost(datagrams / 9 / 60, 2.1)
      })
    ))
})
