/**
 * Additional invariants for the searches for planted bugs. Most of them observe events, so that they also notice
 * violations between two checks.
 */
import { Metrics as GossipMetrics } from "@effect-gossip/core/Gossip"
import type { Member } from "@effect-gossip/core/Membership"
import * as Invariant from "@effect-gossip/testkit/Invariant"
import type { Simulation } from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as MemberMetadata from "../../src/membership/memberMetadata.ts"
import { decode } from "../support/wire.ts"

/** No node suspects another one. */
export const noSuspicion = Invariant.ofEvents(
  "no node is suspected",
  () => (event) =>
    event._tag === "MemberChanged" && event.change === "Suspected"
      ? `${event.node} suspects ${event.member}`
      : undefined
)

/**
 * A node never declares a member dead if the member was always reachable. Use this invariant only with schedules that
 * consist of partitions. For `millis` after the end of a partition, deaths are ignored, because updates may still be in
 * transit.
 */
export const onlyTheCutOffDie = (millis: number) =>
  Invariant.ofEvents("a node declares only unreachable members dead", () => {
    const cuts = new Map<number, ReadonlySet<string>>()
    const past: Array<ReadonlySet<string>> = []
    let healedAt = -Infinity
    return (event) => {
      if (event._tag === "FaultBegan" && event.fault._tag === "Partition") {
        cuts.set(event.id, new Set(event.fault.group))
        past.push(new Set(event.fault.group))
      }
      if (event._tag === "FaultEnded") {
        cuts.delete(event.id)
        healedAt = event.at
      }
      if (event._tag !== "MemberChanged" || event.change !== "Died") return undefined
      const { at, member, node } = event
      if (at - healedAt < millis || past.some((group) => group.has(node) !== group.has(member))) return undefined
      return `${node} declared ${member} dead, which it could always reach`
    }
  })

/**
 * No node in a minority declares a member dead. Use this invariant only with schedules that contain a single partition.
 */
export const minoritiesDeclareNobody = Invariant.ofEvents("a minority declares nobody dead", ({ nodes }) => {
  let cutOff: ReadonlySet<string> | undefined
  return (event) => {
    if (event._tag === "FaultBegan" && event.fault._tag === "Partition") cutOff = new Set(event.fault.group)
    if (event._tag === "FaultEnded") cutOff = undefined
    if (event._tag !== "MemberChanged" || event.change !== "Died" || cutOff === undefined) return undefined
    const { member, node } = event
    const isCutOff = cutOff.has(node)
    const side = isCutOff ? cutOff.size : nodes.length - cutOff.size
    return side > nodes.length / 2
      ? undefined
      : `${node} declared ${member} dead, with ${side} of ${nodes.length} nodes`
  }
})

/**
 * Each process handles a membership update only once, even if several copies arrive. The invariant sees only datagrams.
 * Use it without faults, because nodes send updates over a connection after a peer was silent.
 */
export const updatesAreHandledOnce = Invariant.watching("updates are handled once", (simulation) => {
  const names = new Map<string, string>(simulation.nodes.map(({ address, name }) => [address, name]))
  const underWay = new Map<number, Uint8Array>()
  const heard = new Map<string, Set<string>>()
  const updates = ["Alive", "Suspect", "Dead", "Left"] as const
  return Effect.as(
    simulation.observe((event) => {
      if (event._tag === "NodeStarted") heard.delete(event.node)
      if (event._tag === "DatagramSent") underWay.set(event.id, event.payload)
      if (event._tag !== "DatagramDelivered") return
      const name = names.get(event.to)!
      const different = heard.get(name) ?? new Set()
      heard.set(name, different)
      const { encoded, messages } = decode(underWay.get(event.id)!)
      messages.forEach(({ _tag }, index) => {
        if (updates.some((tag) => tag === _tag)) different.add(encoded[index]!.join())
      })
    }),
    Effect.suspend(() => {
      for (const name of simulation.running()) {
        let handled = 0
        for (const kind of updates) {
          handled += simulation.count(name, GossipMetrics.messages, { kind, direction: "in" })
        }
        const different = heard.get(name)?.size ?? 0
        if (handled > different) return Effect.fail(`${name} handled ${handled} updates, of which ${different} differ`)
      }
      return Effect.void
    })
  )
})

const everyView = (
  simulation: Simulation,
  problem: (member: Member, observer: string) => string | undefined
): Effect.Effect<void, string> =>
  Effect.gen(function*() {
    for (const name of simulation.running()) {
      for (const member of yield* Effect.orDie(simulation.knownMembers(name))) {
        const wrong = problem(member, name)
        if (wrong !== undefined) return yield* Effect.fail(wrong)
      }
    }
  })

const utf8 = new TextEncoder()

/** Returns the metadata that a node must have for {@link metadataIsKept}. */
export const metadataOf = (name: string): Uint8Array => utf8.encode(`I am ${name}`)

/** Name of the metadata section that these tests use. */
export const section = "test"

/** All nodes see the original metadata of each member. */
export const metadataIsKept = Invariant.always(
  "metadata is kept",
  (simulation) =>
    everyView(
      simulation,
      (member, name) =>
        Option.getOrUndefined(MemberMetadata.sections(member))?.get(section)?.join() === metadataOf(member.id).join()
          ? undefined
          : `${name} sees ${member.id} with metadata of ${member.metadata.length} bytes`
    )
)

/** After a member leaves, every node that still lists it sees it as `Left`, not as `Dead`. */
export const leaversHaveLeft = (within: string & `${number} seconds`) =>
  Invariant.eventually(
    "a leave is not seen as a death",
    { within },
    (simulation) =>
      everyView(simulation, ({ id, status }, name) =>
        simulation.running().includes(id) || status === "Left"
          ? undefined
          : `${name} sees ${id}, which has left, as ${status.toLowerCase()}`)
  )
