/**
 * Decides whether the nodes that `TestNodes.start` has built are ready to use, and describes what they still wait for.
 *
 * Each new node must be ready, and must know the other new nodes of its cluster. Nodes from an earlier call of `start`
 * need a weaker rule, because the test may have cut some of them off. For example, a and b run, c is cut off, and the
 * test starts d with the seed a:
 *
 * 1. d must know at least one of the earlier nodes that are its seeds, or that have d as a seed. Here that is a.
 *    If no seed of d is the address of a running node, as with a host name or a mistake, any earlier node counts.
 * 2. d and each node that its members consider alive must know each other. Here these are a and b, but not c.
 */
import type { ObservedNode } from "@effect-gossip/core/internal/testing"
import { isLive } from "@effect-gossip/core/Membership"
import * as Effect from "effect/Effect"

/** Returns what the observer knows about this process of the node. An earlier process with the same name does not count. */
const recordOf = (observer: ObservedNode, { self }: ObservedNode) => {
  const member = observer.membership.getUnsafe(self.id)
  return member?.address === self.address && member.incarnation >= self.incarnation ? member : undefined
}

const knows = (observer: ObservedNode, node: ObservedNode): boolean => {
  const member = recordOf(observer, node)
  return member !== undefined && isLive(member)
}

const areLinkedBySeeds = (a: ObservedNode, b: ObservedNode): boolean =>
  a.seeds.includes(b.self.address) || b.seeds.includes(a.self.address)

const namesOf = (nodes: ReadonlyArray<ObservedNode>): string => nodes.map(({ self }) => self.id).join(", ")

/** Returns the nodes that a new node must know, and that must know it. `others` are the other nodes of its cluster. */
const expectedPeers = (node: ObservedNode, others: ReadonlyArray<ObservedNode>, started: ReadonlySet<ObservedNode>) => {
  const members = others.filter((other) => knows(node, other))
  const hasFoundEarlierNode = members.some((member) => !started.has(member))
  const hasRunningSeed = [node, ...others].some(({ self }) => node.seeds.includes(self.address))
  const hasOnlyUnknownSeeds = node.seeds.length > 0 && !hasRunningSeed
  return others.filter((other) => {
    if (started.has(other)) return true
    if (!hasFoundEarlierNode) return hasOnlyUnknownSeeds || areLinkedBySeeds(node, other)
    return [node, ...members].some((observer) => observer !== other && recordOf(observer, other)?.status === "Alive")
  })
}

/**
 * Returns one sentence for each thing that a new node still waits for, such as "b does not know c". `started` are the
 * new nodes, and `running` are all nodes of the test that have not stopped.
 */
export const findObstacles = Effect.fnUntraced(
  function*(started: ReadonlySet<ObservedNode>, running: ReadonlySet<ObservedNode>) {
    const staying = [...running].filter((node) => node.membership.getUnsafe(node.self.id)?.status !== "Left")
    const obstacles: Array<string> = []
    for (const node of staying.filter((node) => started.has(node))) {
      const name = node.self.id
      for (const { reason } of yield* node.readiness.check) obstacles.push(`${name} is not ready: ${reason}`)

      const others = staying.filter((other) => other !== node && other.cluster === node.cluster)
      const peers = expectedPeers(node, others, started)
      const unknown = peers.filter((peer) => !knows(node, peer))
      if (unknown.length > 0) {
        const seeds = node.seeds.length === 0 ? "it has no seeds" : `its seeds: ${node.seeds.join(", ")}`
        obstacles.push(`${name} at ${node.self.address} does not know ${namesOf(unknown)} (${seeds})`)
      }
      const unaware = peers.filter((peer) => !started.has(peer) && !knows(peer, node))
      if (unaware.length > 0) obstacles.push(`${name} is not known to ${namesOf(unaware)}`)
    }
    return obstacles
  }
)
