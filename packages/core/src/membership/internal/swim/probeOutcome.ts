/**
 * Decides what follows when the time of a probe is up, and no ack has arrived in a datagram. `probing.ts` runs the
 * probes, and carries out this decision.
 *
 * The first row that applies decides:
 *
 * | situation                           | `Periodic`          | `Check`   | `OnDemand`          |
 * | ----------------------------------- | ------------------- | --------- | ------------------- |
 * | the target has acked over TCP       | answer              | answer    | answer              |
 * | the target is dead or has left      | -                   | -         | -                   |
 * | the target has a new incarnation    | -                   | -         | repeat the probe    |
 * | the target is unreachable           | warn                | no answer | warn, and no answer |
 * | otherwise                           | suspect, no answer  | no answer | suspect, no answer  |
 *
 * "Answer" and "no answer" are signals to the rest of the protocol, where they can decide a running suspicion. A member
 * is _unreachable_ if it runs, but never answers this node, for example because it advertises a wrong address.
 *
 * Only a periodic probe reaches this table if its target is dead or has left. `probing.ts` discards the other kinds in
 * that case, even after an ack over TCP.
 */

/**
 * - `Periodic`: the one probe of a period. Only this kind changes the local health.
 * - `Check`: an immediate probe, for example of a suspect. If it fails, it starts no suspicion.
 * - `OnDemand`: an immediate probe that the application has requested.
 */
export type ProbeKind = "Periodic" | "Check" | "OnDemand"

/**
 * The best answer that a probe has got so far.
 *
 * - `Refused`: the host of the target has refused the TCP connection, as it does after the process has ended.
 * - `AckByTcp`: the target has acked over a connection. The probe stays open, because a datagram may still follow.
 * - `AckByDatagram`: the target has acked, directly or through a relay. This settles the probe at once.
 */
export type Answer = "None" | "Refused" | "AckByTcp" | "AckByDatagram"

/** The facts that the node knows when the time of a probe is up. */
export interface Evidence {
  readonly kind: ProbeKind
  readonly answer: Exclude<Answer, "AckByDatagram">
  /** The number of relays that should have sent a nack. It is 0 if none was asked, or if nacks are turned off. */
  readonly expectedNacks: number
  readonly nacks: number
  /** Whether the target is dead or has left. */
  readonly isGone: boolean
  /** Whether the target has announced a new incarnation since the probe began. */
  readonly hasNewIncarnation: boolean
  /** Whether the target has never answered this node at its address. */
  readonly isNeverReached: boolean
  /** The milliseconds since the target has refuted a suspicion. Infinity if it has not, or is suspected again. */
  readonly timeSinceRefutation: number
}

export type Action = "ReportAnswer" | "ReportNoAnswer" | "Suspect" | "WarnOfAddress" | "Repeat"

export interface Outcome {
  /** The label under which the metric `gossip_probes_total` counts the probe. */
  readonly result: "tcp" | "failed"
  /** The change of the local health score, in which a higher score is worse. */
  readonly healthChange: number
  readonly actions: ReadonlyArray<Action>
}

/** How long after its refutation this node does not suspect an unreachable member again, in milliseconds. */
const unreachableTime = 10 * 60_000

export const outcomeOf = (evidence: Evidence): Outcome => {
  const { answer, isGone, kind } = evidence
  const isPeriodic = kind === "Periodic"
  if (answer === "AckByTcp") {
    return { result: "tcp", healthChange: isPeriodic ? -1 : 0, actions: ["ReportAnswer"] }
  }
  // A member that is gone need not answer, so the failure says nothing about this node either.
  if (isGone) return { result: "failed", healthChange: 0, actions: [] }
  const healthChange = isPeriodic ? healthChangeAfterFailure(evidence) : 0
  return { result: "failed", healthChange, actions: actionsAfterFailure(evidence) }
}

/**
 * Each relay should have sent at least a nack. If nacks are missing, the connection of this node itself may be the
 * problem. For example, the score worsens by 2 if one of three relays has sent a nack.
 *
 * But a refusal has made the round trip in time, so it counts like an ack. Otherwise a node whose relays were killed
 * too would blame itself. In a crash loop, it would then probe more slowly than new processes join and are killed.
 */
const healthChangeAfterFailure = ({ answer, expectedNacks, nacks }: Evidence): number => {
  if (answer === "Refused") return -1
  return expectedNacks > 0 ? expectedNacks - nacks : 1
}

const actionsAfterFailure = (evidence: Evidence): ReadonlyArray<Action> => {
  const { hasNewIncarnation, isNeverReached, kind, timeSinceRefutation } = evidence
  // The failure says nothing about the new incarnation. But the application still waits for the result of its probe.
  if (hasNewIncarnation) return kind === "OnDemand" ? ["Repeat"] : []
  // An unreachable member is not suspected, because it would only refute the suspicion again.
  const isUnreachable = isNeverReached && timeSinceRefutation < unreachableTime
  switch (kind) {
    case "Periodic":
      return isUnreachable ? ["WarnOfAddress"] : ["Suspect", "ReportNoAnswer"]
    case "Check":
      return ["ReportNoAnswer"]
    case "OnDemand":
      return isUnreachable ? ["WarnOfAddress", "ReportNoAnswer"] : ["Suspect", "ReportNoAnswer"]
  }
}
