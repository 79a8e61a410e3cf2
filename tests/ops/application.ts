/** The program of `pnpm test:ops`: a node under load. */
import { Gossip } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Layer } from "effect"
import { Load } from "./load.ts"

Load.pipe(Gossip.provideNode(NodeGossip.layer()), Layer.launch, NodeRuntime.runMain)
