/** The operations with Effect that need a pool of twelve nodes. */
import { Gossip } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { NodeGossip } from "@effect-gossip/node"
import { Effect, Layer, Schedule } from "effect"
import { RpcGroup } from "effect/rpc"
import { hotKey, type Operations, repeatEffect as repeat } from "./inputs.ts"

const size = 12

const NoCalls = RpcGroup.make()

export const withPool = Effect.fnUntraced(function*(cluster: string) {
  const Node = MemberRpc.layerPool("workers", NoCalls).pipe(Gossip.provideNode(NodeGossip.layer({ cluster })))
  const nodes = yield* Effect.replicateEffect(Layer.build(Layer.fresh(Node)), size)
  const pool = yield* Effect.provideContext(MemberRpc.pool("workers", NoCalls), nodes[0]!)
  yield* pool.members.pipe(
    Effect.repeat({ until: (members) => members.length === size, schedule: Schedule.spaced("100 millis") }),
    Effect.timeout("1 minute")
  )
  return { "choice among 12 members of a pool": repeat((index) => pool.ownerOf(hotKey(index))) } satisfies Operations
})
