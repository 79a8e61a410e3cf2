/** The definitions that the worker of `bursts.system.test.ts` shares with its caller. */
import { Topic } from "@effect-gossip/core"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc, RpcGroup } from "effect/rpc"

/** The milliseconds for which the handler blocks its process. */
const payload = { millis: Schema.Int }

export class Jobs extends RpcGroup.make(
  Rpc.make("Run", { payload }),
  /** Calls one entity of this process `count` times at once. */
  Rpc.make("CallLocally", { payload: { ...payload, count: Schema.Int } }),
  /** Takes `count` locks at once. */
  Rpc.make("TakeLocks", { payload: { ...payload, count: Schema.Int } }),
  /** Schedules `count` jobs for the same time, until the worker ends. */
  Rpc.make("ScheduleJobs", { payload: { ...payload, count: Schema.Int } }),
  /** Waits until `count` handlers have run, and returns the most that have run in one turn of the event loop. */
  Rpc.make("AwaitBurst", { payload: { count: Schema.Int }, success: Schema.Int })
) {}

export class Chat extends Topic.Service<Chat>()("bursts/Chat", { payload: Schema.Struct(payload) }) {}

export const Plain = Entity.make("Plain", [
  Rpc.make("Run", { payload }),
  /** Blocks in the function of its handler, and not in the effect. */
  Rpc.make("RunAtOnce", { payload })
])

export const Stored = Entity.make("Stored", [
  Rpc.make("Run", { payload }),
  Rpc.make("RunAtOnce", { payload }),
  Rpc.make("SetTimer", { payload: { ...payload, at: Schema.Finite } }),
  Rpc.make("AddTasks", { payload: { ...payload, count: Schema.Int } })
])

/** An entity whose id begins with this prefix blocks while it builds its handlers. */
export const slowPrefix = "slow-"

/** The build of this entity takes a while, so that its first calls all start at once. */
export const lateId = "late"

export const listeners = 40

export const layerNode = (localDirectory: string) => LeaseNode.layer({ localDirectory, socket: false })

export const shardingConfig = { shardsPerGroup: 4 }
