/** The excerpts that the README shows, with their imports. This file only declares layers, and starts nothing. */
import { ClusterBus, Gossip, ReplicatedMap, RumorMongering, Topic } from "@effect-gossip/core"
import { NodeGossip, TlsTransport } from "@effect-gossip/node"
import { Layer, Schema } from "effect"

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}
class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

const RumorNode = NodeGossip.layer({
  cluster: "shop",
  broadcast: { antiEntropy: { mode: "pull" } }
}).pipe(
  Layer.provide([RumorMongering.layer({ mode: "push", k: 2 }), ClusterBus.layer()])
)

const App = Layer.mergeAll(News.layer, Flags.layer)
const Main = App.pipe(Gossip.provideNode(NodeGossip.layer({ cluster: "shop" })))

const Tls = TlsTransport.layer({ host: "0.0.0.0", port: 7946, cert: "tls.crt", key: "tls.key", ca: "ca.crt" })
const TlsNode = NodeGossip.layer({ cluster: "shop", seeds: ["shop:7946"] }).pipe(Layer.provide(Tls))

export { Main, RumorNode, TlsNode }
