/** The program of `networks.ts`: only a node. */
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Layer } from "effect"

NodeGossip.layer().pipe(Layer.launch, NodeRuntime.runMain)
