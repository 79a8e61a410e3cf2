/** Measures the listeners of a channel, a map or a presence service. Each has its own scope, as a connection has. */
import * as Gossip from "@effect-gossip/core/Gossip"
import * as Presence from "@effect-gossip/core/Presence"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Topic from "@effect-gossip/core/Topic"
import * as NodeGossip from "@effect-gossip/node/NodeGossip"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as References from "effect/References"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import { channelOf, countEvent, kind, measureHeap, publishToEach, type Workload } from "./workload.ts"

const schemas = { key: Schema.String, value: Schema.Boolean }

class Chat extends Topic.Service<Chat>()("bench/Chat", { payload: Schema.String }) {}

class Flags extends ReplicatedMap.Service<Flags>()("bench/Flags", schemas) {}

class Online extends Presence.Service<Online>()("bench/Online", schemas) {}

type Listen = (handler: () => Effect.Effect<void>, index: number) => Effect.Effect<void, never, Scope.Scope>

const makeHandler = () => (): Effect.Effect<void> => Effect.sync(countEvent)

const Features = Layer.mergeAll(Chat.layer, Flags.layer, Online.layer)

await Effect.gen(function*() {
  const [chat, flags, online] = yield* Effect.all([Chat, Flags, Online])
  yield* Effect.all([flags.awaitSynced, online.awaitSynced])
  const run = Effect.runPromiseWith(yield* Effect.context<never>())
  const inOwnScopes = (listen: Listen, notify: Workload<never>["notify"]): Workload<Scope.Closeable> => ({
    listen: async (index) => {
      const scope = Scope.makeUnsafe()
      await run(Scope.provide(listen(makeHandler(), index), scope))
      return scope
    },
    end: (scope) => run(Scope.close(scope, Exit.void)),
    notify
  })
  const workloads: Record<string, Workload<Scope.Closeable>> = {
    channel: inOwnScopes(
      (handler, index) => chat.channel(channelOf(index)).listen(handler),
      publishToEach((channel) => run(chat.channel(channel).publish("hello")))
    ),
    map: inOwnScopes((handler) => flags.listen(handler), () => run(flags.set("a", true))),
    presence: inOwnScopes((handler) => online.listen(handler), () => run(online.set("a", true)))
  }
  return yield* Effect.promise(() => measureHeap(workloads[kind]!))
}).pipe(
  Effect.provide(Gossip.provideNode(Features, NodeGossip.layer({ cluster: "listeners" }))),
  Effect.provideService(References.MinimumLogLevel, "Error"),
  Effect.runPromise
)
