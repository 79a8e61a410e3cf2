/** Each feature refuses an ambiguous union at its start, and so before it can write a value or run a handler. */
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Rpc, RpcGroup, RpcMiddleware } from "effect/rpc"
import { Crdt, Metadata, Presence, ReplicatedCrdt, ReplicatedMap, Topic } from "../../src/index.ts"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"

const text = Schema.String
const union = Schema.Union([text, Schema.DateTimeUtc])

type Feature = Layer.Layer<never, Error, Simulation.Services>

const start = (layer: Feature) => Simulation.runSync({ nodes: 1, layer, minimumLogLevel: "None" }, () => Effect.void)

const Replicated = ReplicatedCrdt.Service<"Data">()

const features: Record<string, { readonly layer: Feature }> = {
  "the key of a map": ReplicatedMap.Service<"Data">()("Data", { key: union, value: text }),
  "the value of a map": ReplicatedMap.Service<"Data">()("Data", { key: text, value: union }),
  "the key of presence": Presence.Service<"Data">()("Data", { key: union, value: text }),
  "the value of presence": Presence.Service<"Data">()("Data", { key: text, value: union }),
  "a topic": Topic.Service<"Data">()("Data", { payload: union }),
  metadata: Metadata.Service<"Data">()("Data", { value: union }),
  "an LWWRegister": Replicated("Data", { crdt: Crdt.LWWRegister(union) }),
  "an MVRegister": Replicated("Data", { crdt: Crdt.MVRegister(union) }),
  "an ORSet": Replicated("Data", { crdt: Crdt.ORSet(union) }),
  "the key of an ORMap": Replicated("Data", { crdt: Crdt.ORMap({ key: union, value: Crdt.ORSet(text) }) }),
  "the value of an ORMap": Replicated("Data", { crdt: Crdt.ORMap({ key: text, value: Crdt.ORSet(union) }) })
}

it.each(Object.entries(features))(
  "the layer refuses an ambiguous union in %s, and names the service",
  (_, { layer }) => {
    assert.throws(() => start(layer), /cannot encode the .* Data: a union.*tag/)
  }
)

class Limit extends RpcMiddleware.Service<Limit>()("Limit", { error: Schema.DateTimeUtc }) {}

const calls: Record<string, Rpc.Any> = {
  "the payload": Rpc.make("Charge", { payload: { at: union } }),
  "the reply": Rpc.make("Charge", { success: union }),
  "the error": Rpc.make("Charge", { error: union }),
  "the elements of a stream": Rpc.make("Charge", { success: union, stream: true }),
  "the error of a stream": Rpc.make("Charge", { success: text, error: union, stream: true }),
  "the errors of a call and its middleware": Rpc.make("Charge", { error: text }).middleware(Limit)
}

describe.each(Object.entries(calls))("an ambiguous union in %s", (_, rpc) => {
  const group = RpcGroup.make(rpc as Rpc.Rpc<"Charge">)

  it("is refused by the server", () => {
    const server = Layer.provide(MemberRpc.layerServer(group), group.toLayer({ Charge: () => Effect.void }))
    assert.throws(() => start(server), /of Charge.*union.*tag/)
  })

  it("is refused by the client", () => {
    assert.throws(() => start(Layer.effectDiscard(MemberRpc.client(group))), /of Charge.*union.*tag/)
  })
})
