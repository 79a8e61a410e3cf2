/** One process of the link shortener. On SIGINT or SIGTERM, it hands its latest writes over, and leaves the cluster. */
import { Gossip } from "@effect-gossip/core"
import * as GossipHttp from "@effect-gossip/core/GossipHttp"
import { Dashboard } from "@effect-gossip/dashboard"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Config, Layer } from "effect"
import { HttpRouter } from "effect/http"
import { createServer } from "node:http"
import { Routes } from "./routes.ts"
import { Shortener } from "./Shortener.ts"

// `effect-gossip dev` gives each process its own PORT.
const Server = NodeHttpServer.layerConfig(createServer, {
  host: Config.String("HOST").pipe(Config.withDefault("127.0.0.1")),
  port: Config.Int("PORT").pipe(Config.withDefault(3000))
})

// `GossipHttp` adds routes such as /ready and /metrics, and `Dashboard` adds /dashboard.
const AllRoutes = Layer.mergeAll(Routes, GossipHttp.layer(), Dashboard.layer())

const App = HttpRouter.serve(AllRoutes, { disableLogger: true }).pipe(
  Layer.provide(Server),
  Layer.provide(Shortener.layer)
)
const Main = App.pipe(Gossip.provideNode(NodeGossip.layer({ cluster: "shortener" })))

NodeRuntime.runMain(Layer.launch(Main))
