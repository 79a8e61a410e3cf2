/**
 * The storage `byo` of `GossipCluster`.
 *
 * `byo` means "bring your own": the application provides the `RunnerStorage`.
 */
import type * as Gossip from "@effect-gossip/core/Gossip"
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { RunnerInfo } from "../../runnerInfo.ts"
import * as DatabaseRunners from "./databaseRunners.ts"
import { expiringLocks } from "./times.ts"

/**
 * Takes runners, locks and machine ids from the `RunnerStorage` in the context, and reads its list of runners whenever
 * gossip reports a change. That storage must keep a runner and its locks for `shardLockExpiration` after each refresh.
 */
export const layer: Layer.Layer<RunnerStorage, never, RunnerStorage | ShardingConfig | Gossip.Services> = Layer
  .effectContext(Effect.gen(function*() {
    return yield* DatabaseRunners.make(yield* RunnerStorage, expiringLocks(yield* ShardingConfig))
  })).pipe(Layer.provide(RunnerInfo.layer))
