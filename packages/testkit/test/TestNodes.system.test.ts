import {
  Address,
  Gossip,
  Membership,
  MemoryTransport,
  Readiness,
  ReplicatedMap,
  Swim,
  Topic
} from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Clock, Context, Effect, Exit, Fiber, Layer, Logger, Option, Random, Schema, Scope, Stream } from "effect"
import { SecureRandom } from "effect/crypto"
import { TestClock } from "effect/testing"
import * as SimulatedNetwork from "../src/SimulatedNetwork.ts"
import * as TestNodes from "../src/TestNodes.ts"

class Prices extends ReplicatedMap.Service<Prices>()("test/Prices", { key: Schema.String, value: Schema.Int }) {}
class News extends Topic.Service<News>()("test/News", { payload: Schema.String }) {}

const addressOf = (host: number) => Address.fromStringUnsafe(`10.0.0.${host}:7946`)

const Features = Layer.mergeAll(Prices.layer, News.layer)

/** Returns the layer of a node whose application runs `atStart` while it is built. */
const node = <E, R>(host: number, seeds: ReadonlyArray<number>, atStart: Effect.Effect<unknown, E, R>) =>
  Layer.effectDiscard(atStart).pipe(
    Layer.provideMerge(Features),
    Layer.provideMerge(Gossip.layer({ name: `n${host}`, seeds: seeds.map(addressOf) })),
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: addressOf(host) })])
  )

const onNetwork = Effect.provide(MemoryTransport.layerNetwork)
const read = Prices.use((prices) => prices.get("tea"))

const waits: Record<string, Effect.Effect<unknown, Error, Prices | Gossip.Services>> = {
  "does not wait": Effect.void,
  "reads a map": read,
  "waits for readiness": Readiness.Readiness.use((readiness) => readiness.await)
}

describe("TestNodes.start", () => {
  describe.each(Object.entries(waits))("with a layer that %s", (_, atStart) => {
    for (const [situation, seeds] of [["both are seeds", [1, 2]], ["the seed is the second", [2]]] as const) {
      it.effect(`starts two nodes that reach each other if ${situation}`, () =>
        Effect.gen(function*() {
          const [a, b] = yield* TestNodes.start([node(1, seeds, atStart), node(2, seeds, atStart)])
          const heard = yield* Effect.forkChild(
            Stream.runHead(Stream.filter(Context.get(b, News).messages, Topic.isMessage))
          )
          yield* TestClock.adjust("1 second")
          yield* Context.get(a, News).publish("sale")
          yield* Context.get(a, Prices).set("tea", 250)
          yield* TestClock.adjust("1 second")
          assert.strictEqual(Option.getOrThrow(yield* Fiber.join(heard)).payload, "sale")
          assert.deepStrictEqual(yield* Effect.provideContext(read, b), Option.some(250))
        }).pipe(onNetwork))
    }
  })

  it.effect("advances the clock until a node goes on without a seed that never starts", () =>
    Effect.gen(function*() {
      yield* TestNodes.start([node(1, [1, 2], read)])
      assert.closeTo(yield* Clock.currentTimeMillis, 30_000, 1000)
    }).pipe(onNetwork))

  it.effect("advances the clock while the nodes stop", () =>
    Effect.gen(function*() {
      const slowStop = Effect.addFinalizer(() => Effect.sleep("2 seconds"))
      yield* Effect.scoped(TestNodes.start([node(1, [1], slowStop)]))
      assert.closeTo(yield* Clock.currentTimeMillis, 2000, 100)
    }).pipe(onNetwork))

  it.effect("names the layer that waits for a node that never starts", () =>
    Effect.gen(function*() {
      const layers = [node(3, [3], Effect.void), node(1, [2], read)]
      const error = yield* Effect.flip(TestNodes.start(layers, { atMost: "10 seconds" }))
      assert.include(error.message, "by 10s, but these layers are not built: layers[1]. ")
    }).pipe(onNetwork))

  it.effect("reports a wait that cannot be interrupted", () =>
    Effect.gen(function*() {
      const layers = [node(1, [2], Effect.uninterruptible(read))]
      assert.strictEqual((yield* Effect.flip(TestNodes.start(layers, { atMost: "1 second" })))._tag, "TimeoutError")
    }).pipe(onNetwork))

  it.effect("lets the test end with an error if a finalizer never ends", () =>
    Effect.gen(function*() {
      const Stuck = Layer.effectDiscard(Effect.addFinalizer(() => Effect.never))
      const exit = yield* Effect.exit(Effect.scoped(TestNodes.start([Layer.empty, Stuck])))
      assert.include(String(exit), "these layers have not stopped: layers[1]. ")
    }))

  it.effect("lets the test end with an error if a resource is never acquired", () =>
    Effect.gen(function*() {
      const Stuck = Layer.effectDiscard(Effect.acquireRelease(Effect.never, () => Effect.void))
      const { message } = yield* Effect.flip(TestNodes.start([Stuck], { atMost: "1 second" }))
      assert.include(message, "these layers are not built: layers[0]. ")
    }))

  it.live("says that it needs a TestClock", () =>
    Effect.gen(function*() {
      const exit = yield* Effect.exit(TestNodes.start([Layer.effectDiscard(Effect.never)]))
      assert.include(String(exit), "TestNodes needs a TestClock")
    }))

  it.effect("fails with the error of a layer while another layer waits", () =>
    Effect.gen(function*() {
      const layers = [node(1, [3], read), node(2, [3], Effect.fail("no config"))]
      assert.strictEqual(yield* Effect.flip(TestNodes.start(layers)), "no config")
    }).pipe(onNetwork))
})

describe("TestNodes.start on a SimulatedNetwork", () => {
  const bareNode = (host: number, options?: Partial<Gossip.Options>) =>
    Gossip.layer({ name: `n${host}`, seeds: [addressOf(1)], ...options }).pipe(
      Layer.provide([Swim.layer(), SimulatedNetwork.layerTransport({ address: addressOf(host) })])
    )
  const shop = (host: number) => Layer.provideMerge(Prices.layer, bareNode(host))
  const simulated = Effect.provide([SimulatedNetwork.layer({ link: { latency: "20 millis" } }), Logger.layer([])])
  const disconnect = (host: number) =>
    SimulatedNetwork.SimulatedNetwork.use((network) => network.disconnect(addressOf(host)))
  const statusAt = (services: Context.Context<Membership.Membership>, name: string) =>
    Context.get(services, Membership.Membership).getUnsafe(name)?.status

  it.effect("returns nodes that can read a map, even if their layers hide Readiness", () =>
    Effect.gen(function*() {
      const hidden = (host: number) => Layer.provide(Prices.layer, bareNode(host))
      const [, b] = yield* TestNodes.start([hidden(1), hidden(2)])
      assert.deepStrictEqual(yield* Context.get(b, Prices).get("tea"), Option.none())
    }).pipe(simulated))

  it.effect("returns nodes that all detect an immediate failure of their seed", () =>
    Effect.gen(function*() {
      const [, ...others] = yield* TestNodes.start([1, 2, 3, 4].map(shop))
      yield* disconnect(1)
      yield* TestClock.adjust("30 seconds")
      for (const services of others) {
        const view = ["n1", "n2", "n3", "n4"].map((name) => statusAt(services, name))
        assert.deepStrictEqual(view, ["Dead", "Alive", "Alive", "Alive"])
      }
    }).pipe(simulated))

  it.effect("waits until the earlier nodes know a new node, except for one that is cut off", () =>
    Effect.gen(function*() {
      const [, b] = yield* TestNodes.start([bareNode(1), bareNode(2), bareNode(3)])
      yield* disconnect(3)
      yield* TestNodes.start([bareNode(4)])
      assert.strictEqual(statusAt(b, "n4"), "Alive")
    }).pipe(simulated))

  it.effect("waits until the only seed is back in its cluster after a restart", () =>
    Effect.gen(function*() {
      const scope = yield* Scope.make()
      yield* Scope.provide(TestNodes.start([bareNode(1)]), scope)
      const [b] = yield* TestNodes.start([bareNode(2)])
      yield* Scope.close(scope, Exit.void)
      const [a] = yield* TestNodes.start([bareNode(1)])
      assert.deepStrictEqual([statusAt(a, "n2"), statusAt(b, "n1")], ["Alive", "Alive"])
    }).pipe(simulated))

  it.effect("starts two clusters with different names", () =>
    Effect.gen(function*() {
      const [a] = yield* TestNodes.start([bareNode(1), bareNode(2, { cluster: "other", seeds: [] })])
      assert.isUndefined(statusAt(a, "n2"))
    }).pipe(simulated))

  it.effect("fails if a node goes on alone because its seed is wrong", () =>
    Effect.gen(function*() {
      const lost = bareNode(2, { seeds: [addressOf(9)], joinTimeout: "1 second" })
      const { message } = yield* Effect.flip(TestNodes.start([bareNode(1), lost], { atMost: "5 seconds" }))
      assert.include(message, "- n2 at 10.0.0.2:7946 does not know n1 (its seeds: 10.0.0.9:7946)")
    }).pipe(simulated))

  it.effect("fails if a node of a later call goes on alone because its seed is wrong", () =>
    Effect.gen(function*() {
      yield* TestNodes.start([bareNode(1)])
      const lost = bareNode(2, { seeds: [addressOf(9)], joinTimeout: "1 second" })
      const { message } = yield* Effect.flip(TestNodes.start([lost], { atMost: "5 seconds" }))
      assert.include(message, "- n2 at 10.0.0.2:7946 does not know n1 (its seeds: 10.0.0.9:7946)")
    }).pipe(simulated))

  it.effect("gives a reason only once if several parts of a node wait for the same thing", () =>
    Effect.gen(function*() {
      const cold = (name: string) =>
        Layer.effectDiscard(Readiness.Readiness.use((readiness) => readiness.add(name, "it is cold")))
      const layer = Layer.provide(Layer.merge(cold("users"), cold("orders")), bareNode(1))
      const { message } = yield* Effect.flip(TestNodes.start([layer], { atMost: "1 second" }))
      assert.deepStrictEqual(message.split("\n").slice(1), ["- n1 is not ready: it is cold"])
    }).pipe(simulated))

  it.effect("names each node that is not ready, with its reason", () =>
    Effect.gen(function*() {
      const Cold = Layer.effectDiscard(Readiness.Readiness.use((readiness) => readiness.add("cache", "it is cold")))
      const layers = [1, 2].map((host) => Layer.provide(Cold, bareNode(host)))
      const { message } = yield* Effect.flip(TestNodes.start(layers, { atMost: "1 second" }))
      assert.include(message, "- n1 is not ready: it is cold\n- n2 is not ready: it is cold")
    }).pipe(simulated))

  it.effect("returns an unready node with the option until", () =>
    Effect.gen(function*() {
      const [b] = yield* TestNodes.start([bareNode(2)], { until: "built" })
      assert.isFalse(yield* Context.get(b, Readiness.Readiness).isReady)
    }).pipe(simulated))

  it.effect("stops isolated nodes at the same time", () =>
    Effect.gen(function*() {
      yield* Effect.scoped(Effect.gen(function*() {
        const hosts = [1, 2, 3, 4]
        const nodes = yield* TestNodes.start(hosts.map(shop))
        yield* Effect.forEach(hosts, disconnect)
        for (const services of nodes) yield* Context.get(services, Prices).set("tea", 3)
      }))
      // One node waits for at most its `leaveTimeout` of 20 s.
      assert.isBelow(yield* Clock.currentTimeMillis, 22_000)
    }).pipe(simulated))

  it.effect("lets the test open and close a map on a running node", () =>
    Effect.gen(function*() {
      const [a, b] = yield* TestNodes.start([shop(1), bareNode(2)])
      const write = TestNodes.run(Prices.use((prices) => prices.set("tea", 3)))
      yield* write.pipe(Effect.provide(Prices.layer), Effect.provideContext(b))
      assert.deepStrictEqual(yield* Effect.provideContext(read, a), Option.some(3))
    }).pipe(simulated))
})

describe("the randomness of TestNodes.start", () => {
  /** Starts two processes, and then a third. Returns the first random number and the first secret of each. */
  const draw = (options?: TestNodes.StartOptions) =>
    Effect.gen(function*() {
      const values: Array<string> = []
      const Process = Layer.effectDiscard(Effect.gen(function*() {
        const secure = Option.getOrThrow(yield* Effect.serviceOption(SecureRandom.SecureRandom))
        values.push(String(yield* Random.next), String(yield* secure.randomBytes(8)))
      }))
      yield* TestNodes.start([Process, Process], options)
      yield* TestNodes.start([Process])
      return values
    }).pipe(Effect.scoped, Effect.provide(TestClock.layer()))

  it.live("is the same in each run", () =>
    Effect.gen(function*() {
      assert.deepStrictEqual(yield* draw(), yield* draw())
    }))

  it.live("differs for each process and each seed", () =>
    Effect.gen(function*() {
      const values = [...yield* draw(), ...yield* draw({ seed: 2 })]
      assert.strictEqual(new Set(values).size, 12)
    }))
})

it.effect("TestNodes.start refuses an empty list of layers", () =>
  Effect.gen(function*() {
    assert.include(String(yield* Effect.exit(TestNodes.start([]))), "has received no layers")
  }))

describe("TestNodes.run", () => {
  it.effect("advances the clock until a node has left", () =>
    Effect.gen(function*() {
      const [a, b] = yield* TestNodes.start([node(1, [1], read), node(2, [1], read)])
      yield* TestNodes.run(Context.get(b, Membership.Membership).leave)
      assert.strictEqual(Context.get(a, Membership.Membership).getUnsafe("n2")?.status, "Left")
    }).pipe(onNetwork))

  it.effect("does not advance the clock for an effect that does not wait", () =>
    Effect.gen(function*() {
      assert.strictEqual(yield* TestNodes.run(Effect.succeed(7)), 7)
      assert.strictEqual(yield* Clock.currentTimeMillis, 0)
    }))

  it.effect("interrupts an effect that never ends, and fails", () =>
    Effect.gen(function*() {
      let isInterrupted = false
      const never = Effect.onInterrupt(Effect.never, () => Effect.sync(() => isInterrupted = true))
      assert.include((yield* Effect.flip(TestNodes.run(never, { atMost: "1 second" }))).message, "still waits")
      assert.isTrue(isInterrupted)
    }))
})
