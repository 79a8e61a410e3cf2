/** One process of the chat. On SIGINT or SIGTERM it hands its data over, and leaves the cluster. */
import * as Gossip from "@effect-gossip/core/Gossip"
import * as GossipHttp from "@effect-gossip/core/GossipHttp"
import { Readiness } from "@effect-gossip/core/Readiness"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Config, Effect, Layer } from "effect"
import { HttpRouter } from "effect/http"
import cluster from "node:cluster"
import * as Http from "node:http"
import { Chat } from "./chat.ts"
import { Node } from "./node.ts"
import { Routes } from "./routes.ts"

/**
 * When a server closes, Node.js resets its idle connections, including those whose first request it has not read yet. This
 * server gives such a request half of the time of its shutdown, and its answer tells the client not to send another.
 */
class DrainingServer extends Http.Server {
  override closeIdleConnections(): void {
    this.maxRequestsPerSocket = 1
    setTimeout(() => super.closeIdleConnections(), 500).unref()
  }
}

const Server = NodeHttpServer.layerConfig(() => new DrainingServer(), {
  host: Config.String("HOST").pipe(Config.withDefault("127.0.0.1")),
  port: Config.Int("PORT").pipe(Config.withDefault(0)),
  // Wait only 1 s at shutdown, because the streams of open pages never end by themselves.
  gracefulShutdownTimeout: Config.succeed("1 second")
})

/**
 * Makes a worker of `node:cluster` or PM2 wait until its node is ready, before it listens. The workers share one port,
 * so a worker gets requests as soon as it listens.
 */
const WorkerReady = Layer.effectDiscard(Readiness.use((readiness) => cluster.isWorker ? readiness.await : Effect.void))

HttpRouter.serve(Layer.merge(Routes, GossipHttp.layer()), { disableLogger: true }).pipe(
  Layer.tap(() => Effect.sync(() => process.send?.("ready"))),
  Layer.provide(Server),
  Layer.provide(WorkerReady),
  Layer.provide(Chat.layer),
  Gossip.provideNode(Node),
  Layer.launch,
  NodeRuntime.runMain
)
