/** A write does not wait for the first sync, because these programs would then hang or get a wrong result. */
import { Address, Gossip, MemoryTransport, Readiness, ReplicaStore, ReplicatedMap, Swim } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Fiber, Layer, Option, Schema } from "effect"

class Texts extends ReplicatedMap.Service<Texts>()("Texts", { key: Schema.String, value: Schema.String }) {}

const ready = Readiness.Readiness.use((readiness) => readiness.await)
const set = (key: string, value: string) => Texts.use((texts) => texts.set(key, value))
const get = (key: string) => Texts.use((texts) => Effect.map(texts.get(key), Option.getOrNull))

const stopped = { nodes: 2, start: false, gossip: { seeds: ["n0"] }, layer: Texts.layer } as const

const Registration = Layer.provideMerge(Layer.effectDiscard(set("host", "up")), Texts.layer)

it.simulation(
  "a node that writes in a layer starts 45 s before its seed",
  { ...stopped, layer: Registration },
  (sim) =>
    Effect.gen(function*() {
      const start = yield* Effect.forkChild(sim.start("n1"))
      yield* sim.advance("45 seconds")
      yield* sim.start("n0")
      yield* Fiber.join(start)
      yield* sim.on("n1", ready)
      assert.strictEqual(yield* sim.on("n1", get("host")), "up")
    })
)

const withDisks = { ...stopped, parts: ReplicaStore.layerKeyValueStore() }

it.simulation(
  "a node with a disk writes while its seed is away, and delivers the write later",
  withDisks,
  (sim) =>
    Effect.gen(function*() {
      yield* sim.start("n1")
      yield* sim.on("n1", set("sale", "tea"))
      yield* sim.advance("1 minute")
      yield* sim.start("n0")
      yield* sim.advance("1 minute")
      assert.strictEqual(yield* sim.on("n0", get("sale")), "tea")
    })
)

const CleanUp = Layer.effectDiscard(
  Effect.addFinalizer(() => Effect.ignore(Texts.use((texts) => texts.delete("host"))))
)
const withCleanUp = { ...stopped, layer: Layer.provideMerge(CleanUp, Texts.layer) }

it.simulation(
  "a delete in a finalizer does not delay the stop of a node that has not joined",
  withCleanUp,
  (sim) =>
    Effect.gen(function*() {
      yield* sim.start("n1")
      const begin = sim.now()
      yield* sim.stop("n1")
      // Docker kills a process after 10 s.
      assert.isBelow(sim.now() - begin, 10_000)
    })
)

for (const [title, wait] of [["readiness", ready], ["awaitSynced", Texts.use((texts) => texts.awaitSynced)]] as const) {
  it.simulation(
    `a write after ${title} replaces an earlier write that was not awaited`,
    stopped,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.start("n0")
        yield* sim.start("n1")
        const writeTwice = Effect.gen(function*() {
          const first = yield* Effect.forkChild(set("state", "starting"))
          yield* wait
          yield* set("state", "ready")
          yield* Fiber.join(first)
        })
        yield* sim.on("n1", writeTwice)
        assert.strictEqual(yield* sim.on("n1", get("state")), "ready")
      })
  )
}

for (const seeds of [[], ["10.0.0.1:7946"]]) {
  const Main = Texts.layer.pipe(
    Layer.provideMerge(Gossip.layer({ name: "a", seeds })),
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") })]),
    Layer.provide(MemoryTransport.layerNetwork)
  )
  it.effect(`a single node with ${seeds.length} seeds writes and reads while TestClock stands still`, () =>
    Effect.gen(function*() {
      yield* set("tea", "3")
      assert.strictEqual(yield* get("tea"), "3")
    }).pipe(Effect.provide(Main)))
}
