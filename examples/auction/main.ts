import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Layer } from "effect"
import { App } from "./server.ts"

App.pipe(
  Layer.provide(GossipCluster.layer({ storage: "leases" })),
  Gossip.provideNode(NodeGossip.layer({ cluster: "auction" })),
  Layer.launch,
  NodeRuntime.runMain
)
