/** The invariants that make up `Invariant.membership`. */
import { Metrics as GossipMetrics } from "@effect-gossip/core/Gossip"
import { isLive, type Member } from "@effect-gossip/core/Membership"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type * as Metric from "effect/Metric"
import type { Invariant } from "../../Invariant.ts"
import type { Simulation } from "../../Simulation.ts"
import { IsFinalCheck } from "../simulation/checks.ts"
import { eventually, watching } from "./constructors.ts"

/**
 * Completeness (Chandra and Toueg 1996): no running node sees a node that is down as alive or suspect.
 *
 * The invariant must hold once there has been no fault for the duration `within`. After a crash, this duration is
 * measured from the moment of the crash.
 */
export const completeness = (options: { readonly within: Duration.Input }): Invariant =>
  eventually("completeness", options, (simulation) =>
    Effect.gen(function*() {
      const running = new Set(runningNodes(simulation).map(({ id }) => id))
      for (const name of simulation.running()) {
        for (const member of yield* simulation.knownMembers(name)) {
          if (isLive(member) && !running.has(member.id)) {
            return yield* Effect.fail(`${name} still sees ${member.id} as ${member.status.toLowerCase()}`)
          }
        }
      }
    }))

/**
 * Accuracy: every running node sees every other running node as alive or suspect. The invariant must hold once there
 * has been no fault for the duration `within`.
 */
export const accuracy = (options: { readonly within: Duration.Input }): Invariant =>
  eventually("accuracy", options, (simulation) =>
    Effect.gen(function*() {
      const running = runningNodes(simulation)
      for (const { name } of running) {
        const members = new Map((yield* simulation.knownMembers(name)).map((member) => [member.id, member]))
        for (const { id: other } of running) {
          const member = members.get(other)
          if (member === undefined) return yield* Effect.fail(`${name} does not know ${other}`)
          if (!isLive(member)) {
            return yield* Effect.fail(`${name} sees ${other} as ${member.status.toLowerCase()}`)
          }
        }
      }
    }))

/**
 * Convergence: all running nodes see the same live members, each alive, with its current incarnation and address.
 *
 * The invariant must hold once there has been no fault for the duration `within`.
 */
export const convergence = (options: { readonly within: Duration.Input }): Invariant =>
  eventually("convergence", options, (simulation) =>
    Effect.gen(function*() {
      if (yield* simulation.isAgreed) return
      // Look for the first difference, so that the violation can name it.
      for (const name of simulation.running()) {
        const views = (yield* simulation.knownMembers(name)).filter(isLive)
        for (const { id: other, name: node } of runningNodes(simulation)) {
          const self = (yield* simulation.knownMembers(node)).find((member) => member.id === other)
          const seen = views.find((member) => member.id === other)
          const isElsewhere = seen !== undefined && self !== undefined && seen.address !== self.address
          if (isElsewhere) return yield* Effect.fail(`${name} sees ${other} at ${seen.address}, not at ${self.address}`)
          if (seen?.status === "Alive" && seen.incarnation === self?.incarnation) continue
          const seenStatus = seen === undefined ? "not there" : formatStatus(seen)
          const ownStatus = self === undefined ? "" : `, which is ${formatStatus(self)}`
          return yield* Effect.fail(`${name} sees ${other} as ${seenStatus}${ownStatus}`)
        }
        if (views.length !== simulation.running().length) return yield* Effect.fail("the nodes see different members")
      }
    }))

/** A node never sees a member's incarnation decrease, as long as it remembers that member. */
export const incarnations: Invariant = watching("incarnations never go back", (simulation) =>
  Effect.sync(() => {
    const views = new Map<string, { readonly startCount: number; readonly seen: Map<string, Member> }>()
    return Effect.gen(function*() {
      for (const name of simulation.running()) {
        const startCount = simulation.startCountOf(name)
        let view = views.get(name)
        // a new process remembers nothing
        if (view?.startCount !== startCount) {
          view = { startCount, seen: new Map() }
          views.set(name, view)
        }
        const { seen } = view
        const members = yield* simulation.knownMembers(name)
        for (const member of members) {
          const former = seen.get(member.id)
          if (former === member) continue
          seen.set(member.id, member)
          if (former?.address === member.address && former.incarnation > member.incarnation) {
            return yield* Effect.fail(
              `${name} changed ${member.id} from incarnation ${former.incarnation} back to ${member.incarnation}`
            )
          }
        }
        if (seen.size === members.length) continue
        // Forget the members that the node has removed from its table, because they may return with any incarnation.
        const listed = new Set(members.map((member) => member.id))
        for (const id of [...seen.keys()]) if (!listed.has(id)) seen.delete(id)
      }
    })
  }))

/** No node sends a datagram that is larger than the limit of its transport. */
export const datagramSize = (options?: {
  /** Limit in bytes. Default: 1400, which is the default of all transports. */
  readonly limit?: number | undefined
}): Invariant =>
  watching("no datagram is too large", (simulation) => {
    const limit = options?.limit ?? 1400
    let problem: string | undefined
    const watchDatagrams = simulation.observe((event) => {
      if (event._tag === "DatagramSent" && event.payload.length > limit) {
        problem ??= `${event.from} sent ${event.payload.length} bytes, more than ${limit}`
      }
    })
    const checkSent = Effect.suspend(() => problem === undefined ? Effect.void : Effect.fail(problem))
    const checkDropped = ofMetrics(simulation, ({ attributes, id }) => {
      const isTooLarge = id === GossipMetrics.drops.id && attributes?.["reason"] === "TooLarge"
      return isTooLarge ? `${attributes["node"]} dropped a message that is too large for a datagram` : undefined
    })
    return Effect.as(watchDatagrams, Effect.andThen(checkSent, checkDropped))
  })

/** The mailbox and the send queue of a node never exceed their capacities. */
export const capacities = (options?: {
  /** Default: 4096, which is the default of a node. */
  readonly mailbox?: number | undefined
  /** Default: 4096, which is the default of a node. */
  readonly sendQueue?: number | undefined
}): Invariant =>
  watching("queues do not exceed their capacity", (simulation) => {
    const limits = new Map<string, number>([
      [GossipMetrics.mailboxPeak.id, options?.mailbox ?? 4096],
      [GossipMetrics.sendQueuePeak.id, options?.sendQueue ?? 4096]
    ])
    return Effect.succeed(ofMetrics(simulation, (series) => {
      const limit = limits.get(series.id)
      return limit === undefined || series.type !== "Gauge" || series.state.value <= limit
        ? undefined
        : `${series.id} of ${series.attributes?.["node"]} is ${series.state.value}, more than ${limit}`
    }))
  })

/**
 * Checks all metrics once per second, and at the end of the run. The checked values never decrease, so a violation is
 * still visible at the next check. Checking more often would slow down the run.
 */
const ofMetrics = (
  simulation: Simulation,
  judge: (series: Metric.Metric.Snapshot) => string | undefined
): Effect.Effect<void, string> => {
  let next = 0
  return IsFinalCheck.use((isFinalCheck) => {
    if (simulation.now() < next && !isFinalCheck) return Effect.void
    next = simulation.now() + 1000
    for (const series of simulation.metrics()) {
      const problem = judge(series)
      if (problem !== undefined) return Effect.fail(problem)
    }
    return Effect.void
  })
}

const runningNodes = (simulation: Simulation) => {
  const running = new Set(simulation.running())
  return simulation.nodes.filter(({ name }) => running.has(name))
}

const formatStatus = (member: Member): string => `${member.status.toLowerCase()} in incarnation ${member.incarnation}`
