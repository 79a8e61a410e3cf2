/** Says why a node that keeps asking for its cluster is not ready. `joinDecision.ts` has the numbered rules. */
import type { Address } from "../../../Address.ts"
import { discoverySeed } from "../../../membership/seedNames.ts"
import { describeMissingCluster, existingSetting, listNames } from "../../waitTexts.ts"
import { discoveryFailure } from "../lookupResults.ts"
import { type Evidence, findReadyAcceptance, isFromReadyNode, mayOmitMembers, type Time } from "./joinDecision.ts"

/**
 * Why the node is not ready. A `Wait` may end soon. So does `AwaitsMembers`, the wait of rule 4. A `Refusal` is a problem
 * that makes reads fail: a ready node refuses this node, or another cause, such as an outage, has lasted for `joinTimeout`.
 */
export interface Obstacle {
  readonly _tag: "Refusal" | "Wait" | "AwaitsMembers"
  readonly text: string
}

interface Circumstances extends Time {
  readonly startedAt: number
  readonly hasMembers: boolean
  /** A sentence about the ready nodes that the discovery lists, if there are any. */
  readonly listedNodes: string | undefined
  readonly needsCluster: boolean
  readonly isOutsider: boolean
  readonly awaitsMembers: boolean
  readonly seeds: ReadonlyArray<Address>
}

const describeAwaitedMembers = (joinTimeout: number): string =>
  `no seed is ready, so this node waits up to ${joinTimeout / 1000} s for running members to contact it. `
  + "If no other process can have data, set GOSSIP_INITIAL_CLUSTER_STATE=new to start at once"

const describeOutsider = (seeds: ReadonlyArray<Address>): string =>
  `it has found no cluster at ${describeSeeds(seeds)}, and starts none, because these seeds do not list it. `
  + "Correct `seeds` (GOSSIP_SEEDS), or start a seed node. To let this node start a new cluster, "
  + "set GOSSIP_INITIAL_CLUSTER_STATE=new"

/** Names the places at which the node looks for its cluster. */
export const describeSeeds = (seeds: ReadonlyArray<Address>): string =>
  listNames(seeds.map((seed) => seed === discoverySeed ? "the addresses from the discovery" : seed))

const discoveryRemedy = "Check that this node can reach the service or the folder that its discovery reads"

const dnsRemedy = "Check the name server. If no other node runs, let the name also list nodes that are not ready, " +
  "or add this node's IP address to `seeds` (GOSSIP_SEEDS) for this start only"

/** Says whom a node with `needsCluster` waits for. */
const describeNeed = ({ outage }: Evidence, { listedNodes, seeds }: Circumstances): string => {
  if (outage !== undefined) return describeMissingCluster(outage.cause)
  if (listedNodes !== undefined) {
    return `${listedNodes}. Because ${existingSetting}, start one node without this setting if you stop them`
  }
  if (seeds.length === 0) return describeMissingCluster("it has no seeds")
  return describeMissingCluster(`no node that has been ready answers at ${describeSeeds(seeds)}`)
}

/** Returns what a node that keeps asking should report, if anything. */
export const findObstacle = (evidence: Evidence, circumstances: Circumstances): Obstacle | undefined => {
  const { answers, firstContact, outage, refusal } = evidence
  const { hasMembers, isOutsider, joinTimeout, listedNodes, needsCluster, now, startedAt } = circumstances
  // The node that has refused may have stopped since, and the operator then needs another remedy.
  const isOutdated = (needsCluster || isOutsider) && now > evidence.deadline && !answers.some(isFromReadyNode)
  if (refusal !== undefined && !isOutdated) return { _tag: "Refusal", text: refusal }
  if (findReadyAcceptance(answers) !== undefined) return undefined

  // A cause becomes a problem when it has lasted for `joinTimeout`.
  const toObstacle = (text: string, since: number): Obstacle => ({
    _tag: now - since >= joinTimeout ? "Refusal" : "Wait",
    text
  })
  if (needsCluster) {
    // A seed that waits by rule 4 reads its maps and builds its other layers only afterwards, so its wait does not count.
    const waitOfSeed = mayOmitMembers(circumstances.seeds) ? joinTimeout : 0
    const since = firstContact === undefined ? startedAt : firstContact + waitOfSeed
    return toObstacle(describeNeed(evidence, circumstances), since)
  }
  const causes: Array<Obstacle> = []
  if (outage !== undefined) {
    const remedy = outage.cause === discoveryFailure ? discoveryRemedy : dnsRemedy
    causes.push(toObstacle(`${outage.cause}, so the other nodes are unknown. ${remedy}`, outage.since))
  }
  if (listedNodes !== undefined) causes.push(toObstacle(listedNodes, startedAt))
  if (causes.length > 0) return causes.find(({ _tag }) => _tag === "Refusal") ?? causes[0]
  if (isOutsider && now >= evidence.deadline) return { _tag: "Refusal", text: describeOutsider(circumstances.seeds) }
  // An outsider must not get the advice of this text, because its seeds may be wrong.
  if (circumstances.awaitsMembers && !isOutsider) {
    return { _tag: "AwaitsMembers", text: describeAwaitedMembers(joinTimeout) }
  }
  return hasMembers ? { _tag: "Wait", text: "no ready seed has answered yet" } : undefined
}
