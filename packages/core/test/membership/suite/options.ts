import type { GossipError } from "@effect-gossip/core/Gossip"
import type { MembershipProtocol } from "@effect-gossip/core/Membership"
import type * as Duration from "effect/Duration"
import type * as Layer from "effect/Layer"
import { type ClusterOptions, defaults as cluster } from "../../support/conformance.ts"

/**
 * Time limits for changes of membership, in virtual time and without loss.
 */
export interface Bounds {
  /** Maximum time from the start of a node until all nodes know it. */
  readonly joined: Duration.Input
  /** Maximum time from a crash until all nodes see the member as `Dead`. */
  readonly crashed: Duration.Input
  /** Maximum time from the moment when a node leaves until all nodes see the member as `Left`. */
  readonly left: Duration.Input
  /** Maximum time from a change of metadata until all nodes know it. */
  readonly updated: Duration.Input
  /** Maximum time from a restart until all nodes see the new process. */
  readonly restarted: Duration.Input
  /** Maximum time from the end of a partition or loss until all nodes agree. */
  readonly healed: Duration.Input
}

/**
 * Options of the suite.
 */
export interface Options extends ClusterOptions {
  /** The protocol, for example `Swim.layer()`. */
  readonly membership: Layer.Layer<MembershipProtocol, GossipError>

  /**
   * Cluster sizes, 4 or more. Each test runs once for each of these sizes. The duration of a test grows with the square
   * of the size. Default: 5.
   */
  readonly nodes?: ReadonlyArray<number> | undefined

  /** Time limits, which may depend on the cluster size. Default: {@link defaults}. */
  readonly bounds?: Partial<Bounds> | ((nodes: number) => Partial<Bounds>) | undefined

  /**
   * Whether the minority side of a partition declares the unreachable nodes dead. If false, the suite checks that a
   * minority declares no node dead. Default: true.
   */
  readonly minorityDeclaresDeath?: boolean | undefined

  /**
   * Duration of a long partition. The partition must be longer than all timeouts of the protocol. Default: 3 minutes.
   */
  readonly outage?: Duration.Input | undefined
}

/**
 * Defaults of {@link Options}. The time limits suit a protocol with one probe or heartbeat per second and up to 50
 * nodes.
 */
export const defaults:
  { readonly [K in Exclude<keyof Options, "membership" | "groups">]-?: Exclude<Options[K], undefined> } &
  {
    readonly bounds: Bounds
  } = {
    nodes: [5],
    bounds: {
      joined: "5 seconds",
      crashed: "30 seconds",
      left: "3 seconds",
      updated: "3 seconds",
      restarted: "10 seconds",
      healed: "2 minutes"
    },
    minorityDeclaresDeath: true,
    outage: "3 minutes",
    ...cluster
  }
