/** The defaults of `Lease.layer` on a node. `LeaseNode.layer` sets them. */
import type { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import type { LeaseError, LeaseStoreFailed } from "../errors.ts"
import type { LeaseStore } from "../LeaseStore.ts"

export interface NodeLeases {
  /** Absent if another layer has started the node. The error `NoLeaseStore` chooses its advice by this field. */
  readonly startedBy?: "LeaseNode"
  /** Returns the same store each time. With local discovery, the first run of this effect opens the SQLite file. */
  readonly openStore?: Effect.Effect<LeaseStore["Service"], LeaseError<LeaseStoreFailed> | GossipError<InvalidOption>>
  /** True if the store is a table in the database of the option `databaseUrl`, and the start has not opened it. */
  readonly hasUncheckedTable?: boolean
  /** The lease duration, in milliseconds. */
  readonly duration?: number | undefined
  /** All fencing tokens of the node are higher than this number. */
  readonly lastToken?: number | undefined
}

/**
 * This is a `Context.Reference` with an empty default, and not a required service. Environment variables decide at run
 * time whether a node has a store, so the type of its layer cannot promise one.
 */
export const NodeLeases: Context.Reference<NodeLeases> = Context.Reference<NodeLeases>(
  "@effect-gossip/lease/internal/nodeLeases/NodeLeases",
  { defaultValue: () => ({}) }
)
