import {
  Address,
  Broadcast,
  Gossip,
  LocalNode,
  Membership,
  MemoryTransport,
  Protocol,
  ReplicatedMap,
  Swim,
  Topic
} from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Cause, Context, Effect, Exit, Layer, Logger, Schema, type Scope, Stream } from "effect"
import { TestClock } from "effect/testing"
import * as SimulatedNetwork from "../../src/SimulatedNetwork.ts"
import * as Simulation from "../../src/Simulation.ts"
import * as TestNodes from "../../src/TestNodes.ts"
import { bug, defectOf, throwBug } from "./defects.ts"

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}
class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

const App = Layer.mergeAll(News.layer, Prices.layer)
type Work = Effect.Effect<unknown, Error, Simulation.Services | Layer.Success<typeof App> | Scope.Scope>

const program = (work: Work) => (sim: Simulation.Simulation<Layer.Success<typeof App>>) =>
  Effect.andThen(sim.on("n0", work), sim.advance("3 seconds"))

const listenAndPublish = <E>(onMessage: () => Effect.Effect<void, E>, count = 1) =>
  Effect.gen(function*() {
    const news = yield* News
    yield* news.listen({ onMessage })
    for (let index = 0; index < count; index++) yield* news.publish("tea")
  })

describe("a defect in a simulated node", () => {
  const broken = Protocol.make({
    name: "broken",
    messages: Schema.Union([Schema.TaggedStruct("broken/Hello", {})]),
    make: () => ({ start: throwBug, receive: () => {} })
  })

  const sources: Record<string, Work> = {
    "a listener of topic News": listenAndPublish(() => Effect.sync(throwBug)),
    "a listener of map Prices": Prices.use((prices) => Effect.andThen(prices.listen(throwBug), prices.set("tea", 3))),
    "a listener of the membership": Membership.Membership.use((membership) => membership.listen(throwBug)),
    "a listener of a stream": Gossip.listen(Stream.die(bug), () => Effect.void),
    "the subscriber of topic raw": Broadcast.Broadcast.use(({ publish, subscribe }) =>
      Effect.andThen(subscribe("raw", { onRumor: throwBug }), publish("raw", Uint8Array.of(1)))
    ),
    "the protocol broken": LocalNode.LocalNode.use((node) => node.attach(broken))
  }

  it.each(Object.keys(sources))("ends the run with the original error: %s", (source) => {
    const defect = defectOf(Simulation.runSyncExit({ nodes: 1, layer: App }, program(sources[source]!)))
    assert.include(defect, { source, node: "n0", cause: bug })
  })

  it("names the node and the virtual time, and shows the stack of the original error", () => {
    const exit = Simulation.runSyncExit({ nodes: 2, layer: App }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance(5000 - sim.now())
        yield* sim.on("n1", listenAndPublish(() => Effect.die(bug)))
        yield* sim.advance("1 hour")
      }))
    const text = Exit.isFailure(exit) ? Cause.pretty(exit.cause) : ""
    assert.include(text, "a listener of topic News has a defect on node n1 at 5 s: Error: my bug")
    assert.include(text, "defects.test.ts")
  })

  it("does not end the run with `allowDefects`", () => {
    const work = Effect.all(Object.values(sources), { discard: true })
    Simulation.runSync({ nodes: 1, layer: App, allowDefects: true }, program(work))
  })

  it("is not hidden by the limit for log lines, or by a logger of the application", () => {
    let calls = 0
    const handler = () => ++calls <= 20 ? Effect.fail("a typed error") : Effect.die(bug)
    const work = Effect.provide(listenAndPublish(handler, 21), Logger.layer([]))
    assert.strictEqual(defectOf(Simulation.runSyncExit({ nodes: 1, layer: App }, program(work))).cause, bug)
    assert.strictEqual(calls, 21)
  })

  it("is neither a typed error nor a defect that the application has only logged", () => {
    const work = Effect.all([
      listenAndPublish(() => Effect.fail(bug)),
      Effect.logError("an outage", Cause.die(bug))
    ])
    Simulation.runSync({ nodes: 1, layer: App }, program(work))
  })

  it("does not count once its process has crashed, but counts during an orderly stop", () => {
    const endWith = (end: "crash" | "stop") =>
      Simulation.runSyncExit({ nodes: 1 }, (sim) =>
        Effect.gen(function*() {
          const lastWords = Effect.scoped(Effect.andThen(Gossip.listen(Stream.make(1), throwBug), Effect.sleep(10)))
          yield* sim.on("n0", Effect.addFinalizer(() => lastWords))
          yield* sim[end]("n0")
          yield* sim.advance("1 second")
        }))
    assert.isTrue(Exit.isSuccess(endWith("crash")))
    assert.strictEqual(defectOf(endWith("stop")).cause, bug)
  })

  it("breaks a search", () => {
    const work = sources["the protocol broken"]!
    const result = Simulation.explore({
      nodes: 1,
      layer: App,
      seeds: 1,
      faults: { kinds: ["ClockDrift"] },
      program: program(work)
    })
    assert.include(Simulation.format(result), "the protocol broken has a defect on node n0")
  })

  it.effect("fails the close of a simulation from `make`", () =>
    Effect.gen(function*() {
      const run = Effect.flatMap(Simulation.make({ nodes: 1, layer: App }), program(sources["a listener of a stream"]!))
      const exit = yield* Effect.exit(Effect.provide(Effect.scoped(run), SimulatedNetwork.layer()))
      assert.strictEqual(defectOf(exit).cause, bug)
    }))
})

describe("a defect in a node of `TestNodes`", () => {
  const node = (name: string, address: string) =>
    News.layer.pipe(
      Layer.provideMerge(Gossip.layer({ name, seeds: ["10.0.0.1:7946"] })),
      Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe(address) })])
    )

  /** The listener starts in the fiber of the test, which has no services of node b. */
  const run = (listen: (news: News["Service"]) => Effect.Effect<void, never, Scope.Scope>, allowDefects?: boolean) =>
    Effect.gen(function*() {
      const [a, b] = yield* TestNodes.start([node("a", "10.0.0.1:7946"), node("b", "10.0.0.2:7946")], { allowDefects })
      yield* listen(Context.get(b, News))
      yield* TestClock.setTime(5000)
      yield* Context.get(a, News).publish("tea")
      yield* TestClock.adjust("1 second")
    }).pipe(Effect.scoped, Effect.provide([MemoryTransport.layerNetwork, Logger.layer([])]), Effect.exit)

  it.effect("fails the close of their scope", () =>
    Effect.gen(function*() {
      const defect = defectOf(yield* run((news) => news.listen({ onMessage: throwBug })))
      assert.include(defect, { node: "b", cause: bug })
      assert.closeTo(defect.at, 5000, 1000)
    }))

  it.effect("includes a listener that the test has started on a stream", () =>
    Effect.gen(function*() {
      const defect = defectOf(yield* run(() => Gossip.listen(Stream.make(1), throwBug)))
      assert.include(defect.message, "a listener of a stream has a defect in the test")
    }))

  it.effect("does not fail the test with `allowDefects`", () =>
    Effect.flatten(run((news) => news.listen({ onMessage: throwBug }), true)))
})
