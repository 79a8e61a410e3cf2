import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { RpcClientError } from "effect/rpc/RpcClientError"
import { inspect } from "node:util"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"

const Group = RpcGroup.make(Rpc.make("Ping"))

it.simulation(
  "console.error prints the message and the stack of a failed call",
  { nodes: 2 },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const client = yield* sim.on("n0", MemberRpc.client(Group))
      const error = yield* sim.on("n0", Effect.flip(client.to("n1").Ping()))
      assert.instanceOf(error, RpcClientError)
      assert.match(inspect(error), /^RpcClientError.*`MemberRpc.layerServer`.*\n\s+at /)
    })
)
