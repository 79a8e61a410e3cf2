import { ClusterBus, Heartbeat, Swim } from "@effect-gossip/core"
import { GossipRateLimiter } from "@effect-gossip/services"
import { Operation } from "@effect-gossip/testkit"
import { Duration, Effect, Layer } from "effect"
import { RateLimiter } from "effect/persistence"

export const Store = RateLimiter.RateLimiterStore

export const layer = Layer.provideMerge(RateLimiter.layer, GossipRateLimiter.layerStore)

/** Sends requests at the same time, and returns the number of admitted ones. */
export const burst = (count: number, options: Parameters<RateLimiter.RateLimiter["consume"]>[0]) =>
  Effect.map(
    Effect.replicateEffect(Effect.isSuccess(RateLimiter.RateLimiter.use(({ consume }) => consume(options))), count, {
      concurrency: count
    }),
    (results) => results.filter(Boolean).length
  )

export const minutes = (duration: Duration.Input) => Math.round(Duration.toMinutes(duration))

export const deploys = [
  ["a deploy of one node", 1, Swim, [Operation.rollingDeploy({ surge: 1 })]],
  ["a deploy with the same names", 2, Swim, [Operation.rollingDeploy({ names: "same" })]],
  ["a deploy with new names", 3, Heartbeat, [Operation.rollingDeploy()]],
  ["blue/green", 3, ClusterBus, [Operation.blueGreen()]],
  ["scaling from 3 to 6 to 1", 3, Swim, [Operation.scale(6), Operation.scale(1)]]
] as const
