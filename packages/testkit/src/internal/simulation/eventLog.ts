/** Keeps the membership events that each node has seen, for `sim.events` and for the trace. */
import type { Membership, MembershipEvent } from "@effect-gossip/core/Membership"
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import type { Node, Shared } from "./nodes.ts"

const memberChanged = (node: string, event: MembershipEvent) => {
  const [member, incarnation] = event._tag === "Conflict"
    ? [event.id, undefined]
    : [event.member.id, event.member.incarnation]
  return { _tag: "MemberChanged", node, member, change: event._tag, incarnation } as const
}

/**
 * Creates the functions that store the membership events of each node. The events also go into the trace if the option
 * `trace` is set, or once `traceChanges` has run.
 */
export const makeEventLog = <R, E>(shared: Shared<R, E>, all: ReadonlyArray<Node<R>>) => {
  const { network, onDefect, options, simulationScope, trace } = shared
  let isTraced = options.trace === true
  const collectEvents = ({ events, info }: Node<R>, membership: Membership["Service"]) =>
    Effect.forkIn(
      membership.changes.pipe(
        Stream.runForEach((event) =>
          Effect.sync(() => {
            events.push({ at: network.now(), ...event })
            if (isTraced) trace.record(memberChanged(info.name, event))
          })
        ),
        Effect.catchDefect((defect) => Effect.sync(() => onDefect(defect))),
        Effect.ignore
      ),
      simulationScope
    )

  const traceChanges = Effect.sync(() => {
    if (isTraced) return
    isTraced = true
    // start with the latest event that each node has seen about each member
    for (const { events, info, process } of all) {
      if (process._tag !== "Running") continue
      const latest = new Map(events.map((event) => [event._tag === "Conflict" ? event.id : event.member.id, event]))
      for (const event of latest.values()) if (event._tag !== "Reaped") trace.record(memberChanged(info.name, event))
    }
  })

  return { collectEvents, traceChanges }
}
