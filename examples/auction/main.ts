import { GossipCluster } from "@effect-gossip/cluster"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Layer } from "effect"
import { App } from "./server.ts"

App.pipe(
  Layer.provide(GossipCluster.layer({ storage: "none" })),
  Layer.provide(NodeGossip.layer({ cluster: "auction" })),
  Layer.launch,
  NodeRuntime.runMain
)
