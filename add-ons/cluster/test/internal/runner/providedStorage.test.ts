import { GossipCluster } from "@effect-gossip/cluster"
import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import { TestNodes } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Exit, Layer, Scope } from "effect"
import { MessageStorage, RunnerStorage, Sharding } from "effect/cluster"
import { TestClock } from "effect/testing"

const node = (name: string, port: number) =>
  Gossip.layer({ name }).pipe(
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.makeUnsafe({ host: "10.0.0.1", port }) })]),
    Layer.provide(MemoryTransport.layerNetwork)
  )

const runner = (name: string, port: number) =>
  GossipCluster.layer({ storage: "leases", clientOnly: true }).pipe(
    Layer.provide([node(name, port), LeaseStore.layerMemory]),
    Layer.fresh
  )

const storages: Record<string, Layer.Layer<never>> = {
  MessageStorage: MessageStorage.layerNoop,
  RunnerStorage: RunnerStorage.layerMemory
}

for (const [name, storage] of Object.entries(storages)) {
  it.effect(`a provided ${name} fails the start without byo`, () =>
    Effect.gen(function*() {
      const { message } = yield* Effect.flip(Layer.build(Layer.provide(runner("a", 1), storage)))
      assert.include(message, `would ignore the provided ${name}`)
    }))
}

it.effect.each([undefined, {}, { storage: "memory" }])(
  "the options %j fail the start",
  (options) =>
    Effect.gen(function*() {
      const layer = Layer.provide(GossipCluster.layer<"leases">(options as never), node("a", 1))
      assert.include((yield* Effect.flip(Layer.build(layer))).message, "expected leases, sql or byo")
    })
)

it.effect("the storage sql without a client fails the start, and says that a URL is not enough", () =>
  Effect.gen(function*() {
    const layer = Layer.provide(GossipCluster.layer<"leases">({ storage: "sql" } as never), node("a", 1))
    assert.match((yield* Effect.flip(Layer.build(layer))).message, /needs a SqlClient.*GOSSIP_DATABASE_URL/)
  }))

it.effect("a lockTimeout that cannot be read exactly fails the start", () =>
  Effect.gen(function*() {
    const options = { storage: "sql", lockTimeout: { seconds: 5, minutes: NaN } }
    const layer = Layer.provide(GossipCluster.layer<"leases">(options as never), node("a", 1))
    assert.match((yield* Effect.flip(Layer.build(layer))).message, /option lockTimeout: .*not a number/)
  }))

it.effect("the storage byo fails the start if one of its layers is missing, and names that layer", () =>
  Effect.gen(function*() {
    const layer = Layer.provide(GossipCluster.layer<"leases">({ storage: "byo" } as never), node("a", 1))
    const problemWith = (provided: Layer.Layer<never>) =>
      Effect.map(Effect.flip(Layer.build(Layer.provide(layer, provided))), ({ message }) => message)
    assert.include(yield* problemWith(MessageStorage.layerNoop), "byo needs a layer for RunnerStorage")
    assert.include(yield* problemWith(RunnerStorage.layerMemory), "byo needs a layer for MessageStorage")
  }))

it.effect("a runner starts although it sees the storage of another runner, and stops without that one", () =>
  Effect.gen(function*() {
    const first = yield* Layer.build(runner("a", 1))
    assert.isDefined(Context.getOrUndefined(first, MessageStorage.MessageStorage))
    const scope = yield* Scope.fork(yield* Effect.scope)
    const second = yield* Layer.buildWithScope(Layer.provide(runner("b", 2), Layer.succeedContext(first)), scope)
    const areShutDown = Effect.forEach([first, second], (runner) => Context.get(runner, Sharding.Sharding).isShutdown)
    assert.deepStrictEqual(yield* areShutDown, [false, false])
    yield* Scope.close(scope, Exit.void)
    assert.deepStrictEqual(yield* areShutDown, [false, true])
  }))

it.effect("a runner without a lease store fails the start", () =>
  Effect.gen(function*() {
    const error = yield* Effect.flip(
      Layer.build(Layer.provide(GossipCluster.layer({ storage: "leases" }), node("a", 1)))
    )
    assert.nestedPropertyVal(error, "reason._tag", "NoLeaseStore")
  }))

it.effect("a runner shares leases that have their own options and store", () =>
  Effect.gen(function*() {
    const layer = GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 2 } }).pipe(
      Layer.provideMerge(Layer.provide(Lease.layer({ duration: "5 seconds" }), LeaseStore.layerMemory)),
      Layer.provideMerge(node("a", 1))
    )
    const [context] = yield* TestNodes.start([layer])
    yield* TestClock.adjust("20 seconds")
    const leases = Context.get(context, Lease.Lease)
    assert.strictEqual(leases.duration, 5000)
    assert.deepStrictEqual(["default:1", "default:2"].map((shard) => leases.holds(shard)), [true, true])
  }))
