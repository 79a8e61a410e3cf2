import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip } from "@effect-gossip/core"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Layer } from "effect"
import { App } from "./server.ts"

App.pipe(
  Layer.provide(GossipCluster.layer({ storage: "leases" })),
  Gossip.provideNode(LeaseNode.layer({ cluster: "auction" })),
  Layer.launch,
  NodeRuntime.runMain
)
