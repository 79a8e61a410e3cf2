/**
 * The questions about the service and the stop of a node. Each derives its answer, so the node stores no phase for them.
 *
 * | after the node has been ready        | `/ready` | `wantsWork` | `takesWork` | `standsForCluster` | `isAnyPartStopping` | `isNodeStopping` |
 * | ------------------------------------ | -------- | ----------- | ----------- | ------------------ | ------------------- | ---------------- |
 * | a map opens                          | no       | yes         | yes         | yes                | no                  | no               |
 * | another condition is missing         | no       | no          | yes         | yes                | no                  | no               |
 * | a second application starts          | no       | no          | yes         | yes                | no                  | no               |
 * | one of two applications stops        | yes      | yes         | yes         | yes                | yes                 | no               |
 * | all applications close their layers  | yes      | no          | no          | yes                | yes                 | yes              |
 * | the node has left, and keeps running | no       | no          | yes         | no                 | yes                 | no               |
 *
 * `/ready` asks `Readiness.check`. Before the node has been ready, the first four answers are no.
 */
import type { Readiness } from "./Readiness.ts"

type Service = Readiness["Service"]

/** The node stops right after its last application. If only one of two stops, the node keeps running for the other. */
export const areApplicationsStopping = (readiness: Service): boolean => readiness.builds.areAllStopping()

/**
 * Whether the node has had its data, and its applications stay. A pool's server then accepts calls, and a store may get the
 * ready mark. A stopping node can look ready, because a collection removes its condition when it closes.
 */
export const takesWork = (readiness: Service): boolean =>
  readiness.hasBeenReadyUnsafe() && !areApplicationsStopping(readiness)

/**
 * Whether callers should choose this node, so that a pool lists it. A map that opens at run time does not count, because only
 * its own reads wait for its first sync.
 */
export const wantsWork = (readiness: Service): boolean => takesWork(readiness) && readiness.isReadyButForLateSyncs()

/** Whether a starting peer may join through this node. It has the cluster's data, even while a condition is missing. */
export const standsForCluster = (readiness: Service, hasLeft: boolean): boolean =>
  readiness.hasBeenReadyUnsafe() && !hasLeft

/** Whether the status warns tools that the node's data can be incomplete, because some of its collections may have closed. */
export const isAnyPartStopping = (readiness: Service, isLeaving: boolean): boolean =>
  isLeaving || readiness.builds.isAnyStopping()

/**
 * Whether a failure of the node counts as a part of its stop. That stop begins with the finalizers of the applications, which
 * run before the node departs.
 */
export const isNodeStopping = (readiness: Service, isDeparting: boolean): boolean =>
  isDeparting || areApplicationsStopping(readiness)
