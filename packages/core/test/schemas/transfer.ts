/** Sends a value between two releases of an application, which have different schemas for it. */
import { Simulation } from "@effect-gossip/testkit"
import { Effect, Layer, Option, Schema, Stream } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { Crdt, Membership, Metadata, Presence, ReplicatedCrdt, ReplicatedMap, Topic } from "../../src/index.ts"
import * as MemberRpc from "../../src/rpc/MemberRpc.ts"

export type Codec = Schema.Codec<unknown, unknown>

/** Stands for the error that a feature documents for a value that it cannot read. */
export const unreadable = "unreadable"

/** Declares each feature with this schema. */
const release = (value: Codec) => {
  class Values extends ReplicatedMap.Service<Values>()("Values", { key: Schema.String, value }) {}
  class Keys extends ReplicatedMap.Service<Keys>()("Keys", { key: value, value: Schema.Null }) {}
  const register = Crdt.MVRegister(value)
  class Register extends ReplicatedCrdt.Service<Register>()("Register", { crdt: register }) {}
  class Online extends Presence.Service<Online>()("Online", { key: Schema.String, value }) {}
  class News extends Topic.Service<News>()("News", { payload: value }) {}
  class Role extends Metadata.Service<Role>()("Role", { value }) {}
  const Calls = RpcGroup.make(
    Rpc.make("Put", { payload: { value } }),
    Rpc.make("Get", { success: value }),
    Rpc.make("Fail", { error: Schema.TaggedStruct("Failed", { value }) }),
    Rpc.make("Watch", { success: value, stream: true })
  )
  const layer = Layer.mergeAll(Values.layer, Keys.layer, Register.layer, Online.layer, News.layer, Role.layer)
  return { Values, Keys, register, Register, Online, News, Role, Calls, layer }
}

/** Writes a value through each feature, and returns what another node reads. */
export const transfer = (from: Codec, value: unknown, to: Codec) => {
  const seen: Record<string, unknown> = {}
  const see = (feature: string, read: unknown) => Effect.sync(() => {
    seen[feature] = read
  })
  const record = <R>(
    feature: string,
    error: string,
    read: Effect.Effect<unknown, { readonly reason: { readonly _tag: string } }, R>
  ) =>
    Effect.matchEffect(read, {
      onSuccess: (result) => see(feature, result),
      onFailure: ({ reason }) => see(feature, reason._tag === error ? unreadable : reason._tag)
    })
  const writer = release(from)
  const reader = release(to)
  const layer = ({ name }: Simulation.SimulatedNode) => {
    const { Calls, layer } = name === "writer" ? writer : reader
    const handlers = Calls.toLayer({
      Put: (payload) => see("payload", payload.value),
      Get: () => Effect.succeed(value),
      Fail: () => Effect.fail({ _tag: "Failed" as const, value }),
      Watch: () => Stream.make(value)
    })
    return Layer.merge(layer, Layer.provide(MemberRpc.layerServer(Calls), handlers))
  }
  const write = Effect.gen(function*() {
    yield* (yield* writer.Values).set("k", value)
    yield* (yield* writer.Keys).set(value, null)
    yield* (yield* writer.Register).update((state, self) => writer.register.set(state, self, value))
    yield* (yield* writer.Online).set("k", value)
    yield* (yield* writer.News).publish(value)
    yield* (yield* writer.Role).set(value)
    const put = (yield* MemberRpc.client(writer.Calls)).to("reader").Put({ value })
    yield* record("payload", "RpcClientDefect", Effect.map(put, () => seen.payload))
  })
  const read = Effect.gen(function*() {
    yield* record("value", "UnreadableEntry", Effect.map((yield* reader.Values).get("k"), Option.getOrThrow))
    const [entry] = yield* (yield* reader.Keys).entries
    yield* see("key", ReplicatedMap.isReadable(entry!) ? entry[0] : unreadable)
    yield* record("crdt", "UnreadableState", Effect.map((yield* reader.Register).value, ([first]) => first))
    yield* record("presence", "UnreadableEntry", Effect.map((yield* reader.Online).get("k"), ([first]) => first?.value))
    const members = yield* (yield* Membership.Membership).knownMembers
    const role = (yield* reader.Role).decode(members.find(({ id }) => id === "writer")!)
    yield* record("metadata", "InvalidMetadata", Effect.map(role, Option.getOrThrow))
    const client = (yield* MemberRpc.client(reader.Calls)).to("writer")
    yield* record("reply", "RpcClientDefect", client.Get())
    const failure = Effect.catchTag(client.Fail(), "Failed", (error) => Effect.succeed(error.value))
    yield* record("error", "RpcClientDefect", failure)
    yield* record("stream", "RpcClientDefect", Effect.map(Stream.runCollect(client.Watch()), ([first]) => first))
  })
  Simulation.runSync(
    { nodes: ["writer", "reader"], layer, minimumLogLevel: "None" },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
        yield* sim.on(
          "reader",
          reader.News.use((news) =>
            news.listen({ onMessage: ({ payload }) => see("topic", payload), onGap: () => see("topic", unreadable) })
          )
        )
        yield* sim.on("writer", write)
        yield* sim.advance("5 seconds")
        yield* sim.on("reader", read)
      })
  )
  return seen
}

const features = ["value", "key", "crdt", "presence", "topic", "metadata", "payload", "reply", "error", "stream"]

/** The result of `transfer` if each feature reads this value. */
export const everywhere = (value: unknown) => Object.fromEntries(features.map((feature) => [feature, value]))
