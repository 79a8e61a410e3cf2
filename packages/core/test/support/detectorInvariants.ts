/** Invariants that only our own failure detectors must keep, in addition to `Invariant.membership`. */
import { isLive } from "@effect-gossip/core/Membership"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type * as Fault from "../../../testkit/src/Fault.ts"
import { durationOf, nodesOf } from "../../../testkit/src/internal/faults/faultExtent.ts"
import { millis } from "../../../testkit/src/internal/faults/faultFields.ts"
import { type Invariant, ofEvents, watching } from "../../../testkit/src/Invariant.ts"

/**
 * No node declares another node dead unless a fault has affected one of the two within the given time. Faults at other
 * nodes do not count. For example, a node with a bad connection must not convince others that a healthy node is dead.
 *
 * A fault between two groups affects only the smaller group. For example, a partition between one node and four others
 * affects only the single node. The size of a group includes its crashed nodes, but not the nodes that have left.
 * Corruption affects all nodes, because it can forge membership updates.
 */
export const bystanders = (options: { readonly within: Duration.Input }): Invariant =>
  ofEvents("bystanders", (simulation) => {
    const within = millis(options.within)
    const active = new Map<number, { readonly fault: Fault.Fault; readonly touched: Set<string> }>()
    const left = new Set<string>()
    const members = () => simulation.nodes.map(({ name }) => name).filter((name) => !left.has(name))
    const touchedAt = new Map<string, number>()
    const touch = (names: Iterable<string>, at: number) => {
      for (const name of names) touchedAt.set(name, at)
    }
    // Runs after a node has started or left. A fault between two groups affects the smaller group, and the other group
    // may now be the smaller one. Its nodes are then added to the affected nodes.
    const regroup = () => {
      for (const { fault, touched } of active.values()) {
        for (const name of touchedBy(fault, members())) touched.add(name)
      }
    }
    const isBystander = (name: string, now: number) =>
      now - (touchedAt.get(name) ?? -Infinity) >= within &&
      ![...active.values()].some(({ touched }) => touched.has(name))
    return (event) => {
      switch (event._tag) {
        case "FaultBegan": {
          const touched = touchedBy(event.fault, members())
          touch(touched, event.at)
          if (durationOf(event.fault) > 0) active.set(event.id, { fault: event.fault, touched })
          return undefined
        }
        case "FaultEnded":
          touch(active.get(event.id)?.touched ?? [], event.at)
          active.delete(event.id)
          return undefined
        case "NodeStarted":
          left.delete(event.node)
          regroup()
          if (event.at > 0) touch([event.node], event.at)
          return undefined
        case "NodeStopped":
          left.add(event.node)
          regroup()
          touch([event.node], event.at)
          return undefined
        case "NodeCrashed":
          touch([event.node], event.at)
          return undefined
        case "MemberChanged": {
          if (event.change !== "Died") return undefined
          const member = simulation.nodes.find(({ id }) => id === event.member)?.name
          if (member === undefined || !isBystander(member, event.at) || !isBystander(event.node, event.at)) {
            return undefined
          }
          return `${event.node} declares ${event.member} dead, although no fault affects either node`
        }
        default:
          return undefined
      }
    }
  })

/** Returns the nodes that a fault affects. All other nodes stay connected to each other. */
const touchedBy = (fault: Fault.Fault, all: ReadonlyArray<string>): Set<string> => {
  const size = (group: Fault.Group) => all.filter((name) => group.includes(name)).length
  const smaller = (group: Fault.Group, others: Fault.Group = all.filter((name) => !group.includes(name))) =>
    new Set(size(others) < size(group) ? others : group)
  switch (fault._tag) {
    case "Partition":
      return smaller(fault.group, fault.from)
    case "OneWayPartition":
      return smaller(fault.from, fault.to)
    case "Block":
    case "Link":
      if (fault._tag === "Link" && fault.link.corruption !== undefined) return new Set(all)
      return fault.to === undefined ? new Set(fault.group) : smaller(fault.group, fault.to)
    // These faults give no node a reason to declare another dead. A member opens a new connection after a reset, and
    // needs no host name lookups after it has joined.
    case "ResetConnections":
    case "StoreOutage":
    case "Lookups":
      return new Set()
    default:
      return new Set(nodesOf(fault))
  }
}

const rank = { Joined: 0, Refuted: 0, Updated: 0, Suspected: 1, Died: 2, Left: 3 } as const

/**
 * Membership updates are monotonic (SWIM, section 4.2): a node applies no update with a lower incarnation. Within one
 * incarnation it changes a member from alive to suspect to dead or left, and never in the opposite direction.
 *
 * A member that the node has reaped (removed from its table) may return with any incarnation. The invariant does not
 * hold on links with corruption, which can forge updates.
 */
export const monotonicUpdates: Invariant = ofEvents("membership updates never go back", () => {
  const views = new Map<string, Map<string, { readonly incarnation: number; readonly rank: number }>>()
  return (event) => {
    // a new process remembers nothing
    if (event._tag === "NodeStarted") views.delete(event.node)
    if (event._tag !== "MemberChanged" || event.incarnation === undefined || event.change === "Conflict") {
      return undefined
    }
    const { change, incarnation, member, node } = event
    const view = views.get(node) ?? new Map()
    views.set(node, view)
    if (change === "Reaped") {
      view.delete(member)
      return undefined
    }
    const before = view.get(member)
    const isSame = before?.incarnation === incarnation
    // Ignore a change of metadata within one incarnation, because it may also happen while the member is suspected.
    if (change === "Updated" && isSame) return undefined
    if (before === undefined || before.incarnation < incarnation || (isSame && before.rank <= rank[change])) {
      view.set(member, { incarnation, rank: rank[change] })
      return undefined
    }
    return `${node} saw ${member} as ${change.toLowerCase()} in incarnation ${incarnation} after a newer update`
  }
})

/**
 * A member is declared dead only after it has been suspected for at least `time`. This gives the member a chance to
 * refute the suspicion.
 *
 * The invariant does not hold on links with corruption, which can forge updates.
 */
export const timeToRefute = (time: Duration.Input): Invariant =>
  ofEvents("suspects have time to refute", () => {
    const suspected = new Map<string, number>()
    return (event) => {
      if (event._tag !== "MemberChanged") return undefined
      const incarnation = `${event.member} in incarnation ${event.incarnation}`
      if (event.change === "Suspected" && !suspected.has(incarnation)) suspected.set(incarnation, event.at)
      if (event.change !== "Died") return undefined
      const since = suspected.get(incarnation)
      // Allow a tolerance of 1 ms, because timers are only accurate to a millisecond.
      if (since !== undefined && event.at - since > millis(time) - 1) return undefined
      return `${event.node} declares ${incarnation} dead ${
        since === undefined ? "without a suspicion" : `after ${event.at - since} ms of suspicion`
      }`
    }
  })

/**
 * No node lists a member that died or left more than `retention` ago. Include the protocol's clean-up interval in
 * `retention`.
 */
export const reaping = (retention: Duration.Input): Invariant =>
  watching("dead members are reaped", (simulation) => {
    const goneSince = new Map<string, number>()
    const key = (id: string, incarnation: number | undefined) => `${id} in incarnation ${incarnation}`
    return Effect.as(
      simulation.observe((event) => {
        if (event._tag !== "MemberChanged" || (event.change !== "Died" && event.change !== "Left")) return
        const gone = key(event.member, event.incarnation)
        if (!goneSince.has(gone)) goneSince.set(gone, event.at)
      }),
      Effect.gen(function*() {
        for (const name of simulation.running()) {
          for (const member of yield* simulation.knownMembers(name)) {
            if (isLive(member)) continue
            const gone = key(member.id, member.incarnation)
            const since = goneSince.get(gone)
            if (since === undefined || simulation.now() - since <= millis(retention)) continue
            return yield* Effect.fail(
              `${name} still lists ${gone}, which has been gone for ${simulation.now() - since} ms`
            )
          }
        }
      })
    )
  })
