/**
 * The application that the upgrade test installs with each release, so it may use only what the previous release has. It
 * offers a map and a CRDT on disk, a topic and calls over HTTP. Each answer is JSON.
 */
import { Crdt, Gossip, ReplicatedCrdt, ReplicatedMap, Topic } from "@effect-gossip/core"
import * as GossipHttp from "@effect-gossip/core/GossipHttp"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, Layer, Logger, Schema } from "effect"
import { HttpRouter, HttpServerResponse } from "effect/http"
import { Rpc, RpcGroup } from "effect/rpc"
import { createServer } from "node:http"

class Settings extends ReplicatedMap.Service<Settings>()("settings", { key: Schema.String, value: Schema.String }) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("visits", { crdt: Crdt.PNCounter }) {}
class News extends Topic.Service<News>()("news", { payload: Schema.String }) {}

const Calls = RpcGroup.make(Rpc.make("Sign", { payload: { text: Schema.String }, success: Schema.String }))

const Handlers = Calls.toLayer({ Sign: ({ text }) => Effect.succeed(`${text} by ${process.env["GOSSIP_NAME"]}`) })

const Servers = Layer.mergeAll(MemberRpc.layerServer(Calls), MemberRpc.layerPool("signers", Calls)).pipe(
  Layer.provide(Handlers)
)

const Routes = HttpRouter.use(Effect.fnUntraced(function*(router) {
  const settings = yield* Settings
  const visits = yield* Visits
  const news = yield* News
  const client = yield* MemberRpc.client(Calls)
  const pool = yield* MemberRpc.pool("signers", Calls)
  const received: Array<string> = []
  yield* news.listen({ onMessage: ({ payload }) => Effect.sync(() => received.push(payload)) })

  /** Adds a route. The handler gets the parameter `:text` of the path. */
  const route = <E>(
    method: "GET" | "POST" | "DELETE",
    path: `/${string}`,
    handle: (text: string) => Effect.Effect<unknown, E>
  ) => {
    const result = Effect.flatMap(HttpRouter.params, ({ text = "" }) => Effect.orDie(handle(text)))
    return router.add(method, path, Effect.map(result, (json) => HttpServerResponse.jsonUnsafe(json ?? null)))
  }

  yield* route("GET", "/settings", () => settings.entries)
  yield* route("POST", "/settings/:text", (key) => Effect.asVoid(settings.set(key, `value of ${key}`)))
  yield* route("DELETE", "/settings/:text", (key) => Effect.asVoid(settings.delete(key)))
  yield* route("GET", "/visits", () => visits.value)
  yield* route(
    "POST",
    "/visits",
    () => Effect.asVoid(visits.update((state, writer) => Crdt.PNCounter.increment(state, writer)))
  )
  yield* route("GET", "/news", () => Effect.succeed(received))
  yield* route("POST", "/news/:text", (text) => Effect.asVoid(news.publish(text)))
  yield* route("POST", "/call/:text", (name) => client.to(name).Sign({ text: "call" }))
  yield* route("GET", "/pool", () => Effect.map(pool.members, (members) => members.map(({ id }) => id)))
  yield* route("POST", "/pool", () => pool.toAny().Sign({ text: "job" }))
  yield* route("POST", "/pool/:text", (name) => pool.toAny(({ id }) => id === name).Sign({ text: "job" }))
}))

const Server = HttpRouter.serve(Layer.mergeAll(GossipHttp.layer({ dedicated: true }), Routes), { disableLogger: true })
  .pipe(
    Layer.provide(NodeHttpServer.layer(createServer, { host: "127.0.0.1", port: 0 })),
    Layer.provide(Layer.mergeAll(Settings.layer, Visits.layer, News.layer, Servers)),
    Gossip.provideNode(NodeGossip.layer({ host: "127.0.0.1", socket: false })),
    Layer.provide(Logger.layer([Logger.consoleJson]))
  )

NodeRuntime.runMain(Layer.launch(Server))
