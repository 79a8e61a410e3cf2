import { Address, Gossip, MemoryTransport, Presence, Readiness, ReplicaStore } from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, Layer, Logger, Scope } from "effect"
import { KeyValueStore } from "effect/persistence"
import { TestClock } from "effect/testing"
import { Carts, fill, keyOf, protocols, schemas, size } from "../support/deploys.ts"
import { logTo } from "../support/logs.ts"

class Online extends Presence.Service<Online>()("test/Online", schemas) {}

const ready = Readiness.Readiness.use((readiness) => readiness.await)
const isReady = Readiness.Readiness.use((readiness) => readiness.isReady)
const environment = Layer.merge(MemoryTransport.layerNetwork, Logger.layer([]))

describe.each(Object.entries(protocols))("under TestClock and without the testkit, nodes with %s", (name, parts) => {
  const start = (host: number, keys?: Gossip.Options["keys"]) =>
    Layer.merge(Carts.layer, Online.layer).pipe(
      Layer.provideMerge(Gossip.layer({ name: `n${host}`, seeds: ["10.0.0.1:1"], keys })),
      Layer.provide([parts, MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${host}:1`) })]),
      Layer.fresh,
      Layer.build,
      Effect.map((context) => Effect.provideContext(context))
    )

  it.effect("sync with a cluster key", () =>
    Effect.gen(function*() {
      const onSeed = yield* start(1, keyOf(1))
      yield* onSeed(fill(3))
      const onNew = yield* start(2, keyOf(1))
      assert.strictEqual(yield* onNew(Effect.andThen(ready, size)), 3)
    }).pipe(Effect.scoped, Effect.provide(environment)))

  it.effect("keep all writes, and log no error, if they stop oldest first", () => {
    const errors: Array<string> = []
    return Effect.gen(function*() {
      const nodes = []
      for (let host = 1; host <= 6; host++) {
        const scope = yield* Scope.fork(yield* Effect.scope)
        const on = yield* Scope.provide(start(host), scope)
        yield* on(ready)
        nodes.push({ on, stop: Scope.close(scope, Exit.void) })
      }
      // until `ClusterBus` has gossiped, its nodes know only their seed, which is the first to stop
      if (name === "ClusterBus") yield* TestClock.adjust("5 seconds")
      for (const [index, { on, stop }] of nodes.entries()) {
        yield* on(Carts.use((carts) => carts.set(index, "")))
        if (index === nodes.length - 1) assert.strictEqual(yield* on(size), nodes.length)
        yield* stop
      }
      assert.deepStrictEqual(errors, [])
    }).pipe(Effect.scoped, Effect.provide([MemoryTransport.layerNetwork, logTo(errors, "Error")]))
  })

  it.effect("become ready only after their timer for a retry if their seed starts last", () =>
    Effect.gen(function*() {
      const onFirst = yield* start(2)
      yield* Effect.repeat(Effect.yieldNow, { times: 100 })
      yield* start(1)
      yield* Effect.repeat(Effect.yieldNow, { times: 1000 })
      assert.isFalse(yield* onFirst(isReady))
      yield* TestClock.adjust("5 seconds")
      assert.isTrue(yield* onFirst(isReady))
    }).pipe(Effect.scoped, Effect.provide(environment)))
})

it.effect("a node restores a large store without an advance of TestClock", () => {
  const node = Carts.layer.pipe(
    Layer.provide(Gossip.layer({ name: "a" })),
    Layer.provide([protocols.Swim, ReplicaStore.layerKeyValueStore()]),
    Layer.provide(MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:1") }))
  )
  return Effect.gen(function*() {
    yield* Effect.provide(fill(1100), node)
    assert.strictEqual(yield* Effect.provide(size, node), 1100)
  }).pipe(Effect.provide([environment, KeyValueStore.layerMemory]))
})
