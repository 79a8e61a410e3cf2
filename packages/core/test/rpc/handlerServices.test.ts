import * as TestNodes from "@effect-gossip/testkit/TestNodes"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Option, Schema, Stream } from "effect"
import { Rpc, RpcGroup, RpcSerialization, RpcServer } from "effect/rpc"
import { Address, Gossip, MemoryTransport, Swim } from "../../src/index.ts"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"

const Database = Context.Reference("@effect-gossip/core/test/rpc/handlerServices.test/Database", {
  defaultValue: () => "none"
})

const Orders = RpcGroup.make(
  Rpc.make("One", { success: Schema.String }),
  Rpc.make("Many", { success: Schema.String, stream: true })
)

type Place = "server" | "handlers" | "node"

const servers = {
  layerServer: MemberRpc.layerServer(Orders),
  layerPool: MemberRpc.layerPool("rpc", Orders, { concurrency: 1 }),
  layerServerProtocol: RpcServer.layer(Orders).pipe(
    Layer.provide(MemberRpc.layerServerProtocol()),
    Layer.provide(MemberRpc.layerSerialization)
  )
}

describe.each(Object.entries(servers))("a handler of %s", (_, server) => {
  /** Returns the different results of `read`, in calls that start at once, in calls that wait, and in a stream. */
  const readInHandlers = Effect.fnUntraced(
    function*(read: Effect.Effect<string>, given: Partial<Record<Place, Layer.Layer<never>>>) {
      const Handlers = Orders.toLayer({ One: () => Effect.delay(read, 10), Many: () => Stream.fromEffect(read) })
      const transport = MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:7946") })
      const Node = Layer.provide(Gossip.layer({ name: "a" }), [Swim.layer(), transport, given.node ?? Layer.empty])
      const [node] = yield* TestNodes.start([server.pipe(
        Layer.provide([given.server ?? Layer.empty, Layer.provide(Handlers, given.handlers ?? Layer.empty)]),
        Gossip.provideNode(Node)
      )])
      const orders = (yield* Effect.provideContext(MemberRpc.pool("rpc", Orders), node)).toAny()
      const member = (yield* Effect.provideContext(MemberRpc.client(Orders), node)).to("a")
      const client = server === servers.layerPool ? orders : member
      const calls = Effect.all([client.One(), client.One(), Stream.mkString(client.Many())], { concurrency: 3 })
      return [...new Set((yield* TestNodes.run(Effect.replicateEffect(calls, 2))).flat())]
    },
    Effect.provide(MemoryTransport.layerNetwork)
  )

  it.effect.each<ReadonlyArray<Place>>([["server", "handlers", "node"], ["handlers", "node"], ["node"]])(
    "gets the service of the first layer that has it: %s",
    (places) =>
      Effect.gen(function*() {
        const given = Object.fromEntries(places.map((place) => [place, Layer.succeed(Database, place)]))
        assert.deepStrictEqual(yield* readInHandlers(Database, given), places.slice(0, 1))
      })
  )

  const contentType = Effect.map(
    Effect.serviceOption(RpcSerialization.RpcSerialization),
    Option.match({ onNone: () => "none", onSome: ({ contentType }) => contentType })
  )

  it.effect("keeps the serialization of its layer", () =>
    Effect.gen(function*() {
      const found = yield* readInHandlers(contentType, { handlers: RpcSerialization.layerJson })
      assert.deepStrictEqual(found, ["application/json"])
    }))

  it.effect("does not get the serialization of the server", () =>
    Effect.gen(function*() {
      assert.deepStrictEqual(yield* readInHandlers(contentType, {}), ["none"])
    }))
})
