/** Each feature refuses a value that CBOR cannot hold. It fails with a typed error, and stores or sends nothing. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Option, Result, Schema, type Scope } from "effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Crdt from "../../../src/crdt/Crdt.ts"
import type { Membership } from "../../../src/membership/Membership.ts"
import * as Metadata from "../../../src/membership/Metadata.ts"
import type { LocalNode } from "../../../src/node/LocalNode.ts"
import * as Presence from "../../../src/presence/Presence.ts"
import * as ReplicatedMap from "../../../src/replication/ReplicatedMap.ts"
import * as MemberRpc from "../../../src/rpc/MemberRpc.ts"
import * as Topic from "../../../src/topic/Topic.ts"

class Point {
  readonly x = 1
}

const cycle: Array<unknown> = []
cycle.push(cycle)

const tooDeep = Array.from({ length: 513 }).reduce((inner) => [inner], 0)

const Tree: Schema.Codec<unknown, unknown> = Schema.Array(Schema.suspend(() => Tree))

describe.each<[string, Schema.Codec<unknown, unknown>, unknown, string]>([
  ["a class instance", Schema.Unknown, new Point(), "the type Point is not plain data"],
  ["an Option", Schema.Unknown, Option.some(1), "such as an Option, is not plain data"],
  ["a cycle", Schema.Unknown, cycle, "contains itself"],
  ["a cycle in Json", Schema.Json, cycle, "JSON"],
  ["a cycle in a recursive schema", Tree, cycle, "call stack"],
  ["a value with 513 levels", Schema.Unknown, tooDeep, "more than 512 levels"]
])("%s", (_, value, bad, problem) => {
  class Values extends ReplicatedMap.Service<Values>()("Values", { key: Schema.String, value }) {}
  class Online extends Presence.Service<Online>()("Online", { key: Schema.String, value }) {}
  class Role extends Metadata.Service<Role>()("Role", { value }) {}
  class Events extends Topic.Service<Events>()("Events", { payload: value }) {}
  const Calls = RpcGroup.make(Rpc.make("Put", { payload: { value } }), Rpc.make("Get", { success: value }))
  const layer = Layer.mergeAll(Values.layer, Online.layer, Role.layer, Events.layer)
  type Services = Layer.Success<typeof layer> | LocalNode | Membership | Scope.Scope

  const onNode =
    (test: () => Generator<Effect.Effect<unknown, { readonly _tag: string }, Services>, void>, allowDefects = false) =>
    () => Simulation.runSync({ nodes: 1, seed: 1, layer, allowDefects }, (sim) => sim.on("n0", Effect.gen(test)))

  const assertFails = <A, R>(
    effect: Effect.Effect<A, { readonly message: string; readonly reason: { readonly _tag: string } }, R>,
    tag: string
  ) =>
    Effect.map(Effect.orDie(Effect.flip(Effect.asVoid(effect))), ({ message, reason }) => {
      assert.strictEqual(reason._tag, tag)
      assert.include(message, problem)
    })

  it(
    "is refused by a map",
    onNode(function*() {
      const values = yield* Values
      yield* assertFails(values.set("a", bad), "InvalidValue")
      assert.deepStrictEqual(yield* values.get("a"), Option.none())
    })
  )

  it(
    "is refused by presence",
    onNode(function*() {
      const online = yield* Online
      yield* assertFails(online.set("a", bad), "InvalidValue")
      assert.isEmpty(yield* online.entries)
    })
  )

  it(
    "is refused as metadata",
    onNode(function*() {
      const role = yield* Role
      yield* assertFails(role.set(bad), "InvalidMetadata")
      assert.deepStrictEqual(yield* role.get, Option.none())
    })
  )

  it(
    "is refused by a topic",
    onNode(function*() {
      const events = yield* Events
      const received: Array<unknown> = []
      yield* events.listen({ onMessage: ({ payload }) => Effect.sync(() => received.push(payload)) })
      yield* assertFails(events.publish(bad), "InvalidPayload")
      yield* events.publish([])
      yield* Effect.sleep("1 second")
      assert.deepStrictEqual(received, [[]])
    })
  )

  // This test allows defects, because the server reports a bad reply as a defect of its handler.
  it(
    "is refused as the payload and as the reply of a call",
    onNode(function*() {
      const received: Array<unknown> = []
      const handlers = Calls.toLayer({
        Put: (payload) => Effect.asVoid(Effect.sync(() => received.push(payload.value))),
        Get: () => Effect.succeed(bad)
      })
      yield* Layer.build(Layer.provide(MemberRpc.layerServer(Calls), handlers))
      const client = (yield* MemberRpc.client(Calls)).to("n0")
      yield* assertFails(client.Put({ value: bad }), "RpcClientDefect")
      yield* assertFails(client.Get(), "RpcClientDefect")
      yield* client.Put({ value: [] })
      assert.deepStrictEqual(received, [[]])
    }, true)
  )

  it("is refused by a CRDT", () => {
    const Register = Crdt.MVRegister(value)
    const delta = Register.set(Register.empty, { node: "a", incarnation: 1 }, bad)
    assert(Result.isFailure(delta))
    assert.strictEqual(delta.failure.kind, "InvalidArgument")
    assert.include(delta.failure.message, problem)
  })
})
