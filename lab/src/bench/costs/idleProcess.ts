/** A process with one idle node. */
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, References } from "effect"
import { idleAfter } from "./idleAfter.ts"

idleAfter(Effect.void).pipe(
  Effect.provide(NodeGossip.layer({ cluster: "idle" })),
  Effect.provideService(References.MinimumLogLevel, "Error"),
  NodeRuntime.runMain
)
