import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"

const Api = RpcGroup.make(Rpc.make("Ping"), Rpc.make("Lines", { success: Schema.String, stream: true }))
const Handlers = Api.toLayer({ Ping: () => Effect.void, Lines: () => Stream.empty })
const layer = Layer.provide(MemberRpc.layerServer(Api), Handlers)

it.simulation(
  "a call on a closed client says that it has not run",
  { nodes: 2, layer },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      const closed = yield* sim.on("n0", Effect.scoped(MemberRpc.client(Api)))
      for (const call of [closed.to("n1").Ping(), Stream.runDrain(closed.to("n1").Lines())]) {
        const error = yield* sim.on("n0", Effect.flip(call))
        assert.strictEqual(error.reason._tag, "SocketOpenError")
        assert.include(error.message, "was not called: the client was closed")
      }
    })
)
