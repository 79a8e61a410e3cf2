import { GossipCluster } from "@effect-gossip/cluster"
import { Address, Gossip, Lease, MemoryTransport, Swim } from "@effect-gossip/core"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { MessageStorage, RunnerStorage } from "effect/cluster"

const node = (name: string, port: number) =>
  Gossip.layer({ name }).pipe(
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.makeUnsafe({ host: "10.0.0.1", port }) })]),
    Layer.provide(MemoryTransport.layerNetwork)
  )

const runner = (name: string, port: number) =>
  GossipCluster.layer({ storage: "none", voters: [name], clientOnly: true }).pipe(
    Layer.provide(node(name, port)),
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
      const layer = Layer.provide(GossipCluster.layer<"none", ["a"]>(options as never), node("a", 1))
      assert.include((yield* Effect.flip(Layer.build(layer))).message, "expected none, sql or byo")
    })
)

it.effect("a runner starts after another one of the same layer", () =>
  Layer.build(Layer.provide(runner("b", 2), runner("a", 1))))

// the type of a layer cannot tell whether optional voters are there, and so it promises a `Lease`
for (const [title, optional] of Object.entries({ missing: {}, undefined: { voters: undefined } })) {
  it.effect(`with ${title} voters, a runner provides the leases of its node`, () =>
    Effect.provide(
      Lease.Lease,
      GossipCluster.layer({ storage: "none", clientOnly: true, ...optional as { voters?: Array<string> } }).pipe(
        Layer.provide(Lease.layer({ voters: ["a"] })),
        Layer.provide(node("a", 1))
      )
    ))
}
