/**
 * Decides what a leaving node logs if no member has taken its data. The first row that applies decides:
 *
 * | outcome        | condition                                                     | log line                           |
 * | -------------- | ------------------------------------------------------------- | ---------------------------------- |
 * | all but `Last` |                                                               | error: data may be lost            |
 * | `Last`         | a lookup of the seeds has failed, and the data is not on disk | error: data may be lost            |
 * | `Last`         | this node may be cut off from a dead member                   | warning: it may lack the data      |
 * | `Last`         |                                                               | none, because the last peer leaves |
 *
 * The third row exists because a firewall that rejects connections looks like the crash of each peer. `mayBeCutOff` in
 * `leaving.ts` decides that case.
 */
import type { Handoff } from "../../Lifecycle.ts"
import type { HandoffResult } from "./handoff.ts"

/** How a handoff has ended. {@link problems} explains the cases that `HandoffResult` lacks. */
export type Outcome = HandoffResult | "NotJoined" | "Ended" | "Late"

interface Facts {
  /** A clause about the failure of the latest lookups of the seeds, if they have failed. */
  readonly lookupFailure: string | undefined
  /** Whether a member that this node takes for dead may still run. */
  readonly mayBeCutOff: boolean
}

export const problems = {
  Unwanted: "no member has opened it",
  Unreachable: "no member is reachable",
  NotJoined: "this node has not joined the cluster",
  Ended: "the node has ended",
  Defect: "its code has a defect",
  Late: "no member has confirmed it in time. Check the network, or raise `leaveTimeout`"
}

export const describeLoss = ({ name }: Handoff, problem: string): string =>
  `could not hand off ${name}, so data may be lost: ${problem}`

const describeLastStop = ({ name, storage }: Handoff): string =>
  storage === "Memory"
    ? `no member stays to take over ${name}, so this data is lost unless a node has stored it on disk. ` +
      "If one of the dead members returns, it may have an older copy"
    : `no member stays to take over ${name}. If one of the dead members returns, it may lack this data`

/** Returns the log line, if the outcome needs one. */
export const describeOutcome = (
  handoff: Handoff,
  outcome: Exclude<Outcome, "HandedOff">,
  { lookupFailure, mayBeCutOff }: Facts
): { readonly level: "Error" | "Warn"; readonly text: string } | undefined => {
  if (outcome !== "Last") return { level: "Error", text: describeLoss(handoff, problems[outcome]) }
  if (lookupFailure !== undefined && handoff.storage !== "Disk") {
    const problem = `this node could not look for a node that stays, because ${lookupFailure}`
    return { level: "Error", text: describeLoss(handoff, problem) }
  }
  return mayBeCutOff ? { level: "Warn", text: describeLastStop(handoff) } : undefined
}
