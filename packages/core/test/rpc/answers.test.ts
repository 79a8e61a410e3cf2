import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Schema } from "effect"
import { Rpc, RpcSerialization } from "effect/rpc"

const { codecFor } = Effect.runSync(Effect.provide(RpcSerialization.RpcSerialization, MemberRpc.layerSerialization))

it("each end checks an answer once, and the answer keeps its bytes", () => {
  let checks = 0
  const success = Schema.Int.check(Schema.makeFilter(() => {
    checks++
    return true
  }))
  const codec = codecFor(Rpc.exitSchema(Rpc.make("Count", { success })))
  const bytes = Schema.encodeSync(codec)(Exit.succeed(5)) as Uint8Array
  assert.deepStrictEqual([bytes.toHex(), checks], ["a2645f74616767537563636573736576616c756505", 1])
  assert.deepStrictEqual([Schema.decodeSync(codec)(bytes), checks], [Exit.succeed(5), 2])
})

it("a payload that is an `Exit` keeps its own checks", () => {
  const Success = Schema.Exit(Schema.Int, Schema.String, Schema.Defect()).check(Schema.makeFilter(Exit.isSuccess))
  assert.throws(() => Schema.encodeSync(codecFor(Success))(Exit.fail("no")))
})
