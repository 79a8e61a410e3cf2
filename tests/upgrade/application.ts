/** The application that the upgrade test installs with each release: a map on disk, with an HTTP API. */
import { Gossip, ReplicaStore, ReplicatedMap, Swim } from "@effect-gossip/core"
import * as GossipHttp from "@effect-gossip/core/GossipHttp"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Config, Effect, Layer, Logger, Option, Schema } from "effect"
import { HttpRouter, HttpServerRequest, HttpServerResponse } from "effect/http"
import { createServer } from "node:http"
import { hostname } from "node:os"

/** Settings that all processes share. Each process can change them. */
class Settings extends ReplicatedMap.Service<Settings>()("settings", { key: Schema.String, value: Schema.String }) {}

const key = Effect.map(HttpRouter.params, (params) => params["key"] ?? "")

const Routes = Layer.mergeAll(
  GossipHttp.layer({ dedicated: true }),
  HttpRouter.add(
    "GET",
    "/settings/:key",
    Effect.gen(function*() {
      const settings = yield* Settings
      return Option.match(yield* settings.get(yield* key), {
        onNone: () => HttpServerResponse.empty({ status: 404 }),
        onSome: (value) => HttpServerResponse.text(value)
      })
    })
  ),
  HttpRouter.add(
    "PUT",
    "/settings/:key",
    Effect.gen(function*() {
      const settings = yield* Settings
      const request = yield* HttpServerRequest.HttpServerRequest
      yield* settings.set(yield* key, yield* request.text)
      return HttpServerResponse.empty()
    })
  )
)

// in a container, the host name is the name of the container or pod
const name = Config.String("GOSSIP_NAME").pipe(Config.withDefault(hostname()))

// `layerFromEnv` also reads GOSSIP_SEEDS, GOSSIP_CLUSTER and other options
const Node = Layer.unwrap(Effect.map(name, (name) => Gossip.layerFromEnv({ name, store: "byo" }))).pipe(
  Layer.provide(Swim.layer()),
  Layer.provide(Layer.unwrap(Effect.map(
    Config.String("GOSSIP_DIRECTORY").pipe(Config.withDefault("data")),
    (directory) => ReplicaStore.layerFileSystem({ directory })
  ))),
  Layer.provide(NodeServices.layer),
  Layer.provide(UdpTransport.layerConfig({
    host: Config.succeed("127.0.0.1"),
    port: Config.Int("GOSSIP_PORT").pipe(Config.withDefault(7946)),
    advertise: Config.String("GOSSIP_ADVERTISE").pipe(Config.withDefault(undefined))
  }))
)

const Server = HttpRouter.serve(Routes, { disableLogger: true }).pipe(
  Layer.provide(NodeHttpServer.layerConfig(createServer, {
    host: Config.succeed("127.0.0.1"),
    port: Config.Int("PORT").pipe(Config.withDefault(8080))
  })),
  Layer.provide(Settings.layer),
  Gossip.provideNode(Node),
  Layer.provide(Logger.layer([Logger.consoleJson]))
)

NodeRuntime.runMain(Layer.launch(Server))
