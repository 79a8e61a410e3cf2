/** The search for deploys and faults that break an invariant of the chat. */
import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { ReplicaStore } from "@effect-gossip/core"
import { Fault, Invariant, Operation, type Simulation } from "@effect-gossip/testkit"
import { Layer, Redacted } from "effect"
import { Chat, type Visits } from "../chat.ts"
import { defaults, Settings } from "../settings.ts"
import { layerExitStatus } from "./exitStatus.ts"
import { invariants, settle } from "./invariants.ts"
import { lastStart } from "./program.ts"

export const faults: Fault.Bounds = {
  operations: Operation.kinds,
  // scaling takes the place of `Join`
  kinds: [...Fault.kinds.filter((kind) => kind !== "Join"), "MissingLink", "Spoofing"],
  minFaults: 0,
  from: "15 seconds",
  within: lastStart,
  clockJumps: ["-10 seconds", "10 seconds"],
  driftRates: [0.9, 1.1]
}

export type Services = Chat | Visits | ClusterTest.Services

const layer = ClusterTest.layer(Chat.layer, { shardingConfig: { shardsPerGroup: 8 } }).pipe(
  Layer.provide([
    ReplicaStore.layerKeyValueStore(),
    // the real pid would change the bytes of a run
    Layer.succeed(Settings, { ...defaults, chimes: "*/10 * * * * *", pid: 1 })
  ])
)

export const cluster: Omit<Simulation.RunOptions<Services, unknown>, "faults"> = {
  nodes: 3,
  hosts: { "chat.local": ({ running }) => running },
  gossip: { seeds: ["chat.local"], keys: Redacted.make("mJ3x0c8Qy1vT5nK7bW2eR9uZ4aH6sD0fG8jL1pO3iYk=") },
  parts: layerExitStatus,
  layer,
  minimumLogLevel: "Warn",
  invariants: [...Object.values(invariants), Invariant.noLeaks],
  checkEvery: "2 seconds",
  settle: settle + 1000
}
