/** The calls and the node that the programs of `../poolDeploy.system.test.ts` share. */
import { NodeGossip } from "@effect-gossip/node"
import { Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"

export class Jobs extends RpcGroup.make(
  Rpc.make("Run", { payload: { id: Schema.Int } }),
  Rpc.make("Count", { payload: { id: Schema.Int }, success: Schema.Int, stream: true })
) {}

/** The elements of each stream. */
export const counts = [1, 2, 3, 4]

/** The `leaveTimeout` is long enough for each handler, but too short for a worker's backlog. */
export const Node = NodeGossip.layer({ cluster: "pool-deploy", leaveTimeout: "3 seconds" })
