/** What the worker of `bursts.system.test.ts` and its caller share. */
import { Topic } from "@effect-gossip/core"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc, RpcGroup } from "effect/rpc"

/** The milliseconds for which the handler blocks its process. */
const payload = { millis: Schema.Int }

export class Jobs extends RpcGroup.make(
  Rpc.make("Run", { payload }),
  /** Waits until so many handlers have run, and returns the most that have run in one turn of the event loop. */
  Rpc.make("AwaitBurst", { payload: { count: Schema.Int }, success: Schema.Int })
) {}

export class Chat extends Topic.Service<Chat>()("bursts/Chat", { payload: Schema.Struct(payload) }) {}

export const Plain = Entity.make("Plain", [Rpc.make("Run", { payload })])

export const Stored = Entity.make("Stored", [
  Rpc.make("Run", { payload }),
  Rpc.make("SetTimer", { payload: { ...payload, at: Schema.Finite } }),
  Rpc.make("AddTasks", { payload: { ...payload, count: Schema.Int } })
])

export const listeners = 40

export const layerNode = (localDirectory: string) => LeaseNode.layer({ localDirectory, socket: false })

export const shardingConfig = { shardsPerGroup: 4 }
