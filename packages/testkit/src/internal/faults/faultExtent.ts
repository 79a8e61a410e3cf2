/** Tells how long a fault lasts, and which nodes it refers to. */
import type { Fault } from "../../Fault.ts"
import * as Operation from "../../Operation.ts"

/**
 * Returns the duration of a fault in milliseconds: 0 for a fault without a duration, and `Infinity` for a fault without
 * an end. An operation gives 0, because its duration is not known in advance.
 */
export const durationOf = (fault: Fault): number =>
  fault._tag === "ClockJump" || fault._tag === "ResetConnections" || Operation.isOperation(fault)
    ? 0
    : fault.for ?? Infinity

/** Whether a fault changes the cluster for good: a crash, a kill or a join without a duration. Nothing heals it. */
export const isPermanent = (fault: Fault): boolean =>
  ["Crash", "Kill", "Join"].includes(fault._tag) && durationOf(fault) === Infinity

/** Returns the nodes that a fault refers to. */
export const nodesOf = (fault: Fault): ReadonlyArray<string> => {
  if (fault._tag === "RollingDeploy") return fault.group ?? []
  if (Operation.isOperation(fault)) return []
  switch (fault._tag) {
    case "Partition":
    case "ResetConnections":
      return [...fault.group, ...fault.from ?? []]
    case "OneWayPartition":
      return [...fault.from, ...fault.to ?? []]
    case "Link":
    case "Block":
      return [...fault.group, ...fault.to ?? []]
    case "StoreOutage":
    case "Lookups":
      return fault.group ?? []
    default:
      return [fault.node]
  }
}
