import type * as Broadcast from "@effect-gossip/core/Broadcast"
import type { GossipError } from "@effect-gossip/core/Gossip"
import type { Strategy } from "@effect-gossip/core/Strategy"
import type * as Duration from "effect/Duration"
import type * as Layer from "effect/Layer"
import { type ClusterOptions, defaults as cluster } from "../../support/conformance.ts"

/** Time limits for messages to reach all nodes, in virtual time. */
export interface Bounds {
  /** Time limit on a network without loss or partitions. */
  readonly spread: Duration.Input
  /** Time limit on a lossy network, or after a partition has healed. */
  readonly repaired: Duration.Input
}

/** Options of the suite. */
export interface Options extends ClusterOptions {
  /** The strategy, for example `DirectMailWithRepair.layer()`. */
  readonly strategy: Layer.Layer<Strategy, GossipError>

  /** The option `broadcast` of each node. The tests assume the default `maxPayloadSize` and `retention`. */
  readonly broadcast?: Broadcast.Options | undefined

  /** Cluster sizes, 3 or more. Each test runs once for each of these sizes. Default: 8. */
  readonly nodes?: ReadonlyArray<number> | undefined

  /** Time limits, which may depend on the cluster size. Default: {@link defaults}. */
  readonly bounds?: Partial<Bounds> | ((nodes: number) => Partial<Bounds>) | undefined

  /**
   * Whether the strategy sends messages even when there is nothing to broadcast, as a strategy that only pulls must do.
   * If false, the suite checks that idle nodes send no messages. Default: false.
   */
  readonly talksWhenIdle?: boolean | undefined
}

/** Defaults of {@link Options}. */
export const defaults:
  { readonly [K in Exclude<keyof Options, "strategy" | "broadcast" | "groups">]-?: Exclude<Options[K], undefined> } &
  {
    readonly bounds: Bounds
  } = {
    nodes: [8],
    bounds: { spread: "10 seconds", repaired: "1 minute" },
    talksWhenIdle: false,
    ...cluster
  }
