/** The excerpts that the README shows, with their imports. This file only declares layers, and starts nothing. */
import { ClusterBus, RumorMongering } from "@effect-gossip/core"
import { NodeGossip, TlsTransport } from "@effect-gossip/node"
import { Layer } from "effect"

const RumorNode = NodeGossip.layer({
  cluster: "shop",
  broadcast: { antiEntropy: { mode: "pull" } }
}).pipe(
  Layer.provide([RumorMongering.layer({ mode: "push", k: 2 }), ClusterBus.layer()])
)

const Tls = TlsTransport.layer({ host: "0.0.0.0", port: 7946, cert: "tls.crt", key: "tls.key", ca: "ca.crt" })
const TlsNode = NodeGossip.layer({ cluster: "shop", seeds: ["shop:7946"] }).pipe(Layer.provide(Tls))

export { RumorNode, TlsNode }
