/** Decides from the status documents whether a node can speak for its cluster. */
import { isStartCondition, separations } from "@effect-gossip/core/internal"
import * as Overview from "@effect-gossip/core/Overview"
import type * as Status from "@effect-gossip/core/Status"
import { isLive } from "../memberStatus.ts"

/** Whether a node neither starts nor stops. Only then are its open maps all of its maps. */
export const isServing = ({ isStopping, notReady }: Status.Document): boolean =>
  !isStopping && !notReady.some(isStartCondition)

const sees = ({ members, omitted }: Status.Document, other: Status.Document): boolean => {
  const member = members.find(({ address, name }) => name === other.name && address === other.address)
  return member === undefined ? omitted?.["members"] !== undefined : isLive(member.status)
}

/** Whether two nodes count each other as live. Otherwise a write can be stable at one, although the other lacks it. */
export const areInContact = (a: Status.Document, b: Status.Document): boolean => sees(a, b) && sees(b, a)

/** `doctor` gives a new node some seconds to find its cluster. A command would trust its empty maps meanwhile. */
const findEarlySplit = (reports: ReadonlyArray<Overview.Report>): Status.Problem | undefined => {
  const aged = reports
    .filter(({ document }) => isServing(document))
    .map((report) => ({ ...report, document: { ...report.document, startedAt: 0 } }))
  return Overview.compare(aged).problems.find(({ kind }) => kind === "Split")
}

/** Returns the problem by which a node that has answered is alone, or is separated from the others. */
export const findSeparation = ({ problems, reports }: Overview.Document): Status.Problem | undefined => {
  const answering = new Set(reports.map(({ document }) => document.name))
  const isSeparation = ({ kind, severity }: Status.Problem): boolean =>
    kind === "Alone" || kind === "Split" || (severity === "Error" && separations.has(kind))
  return problems.find((one) => isSeparation(one) && one.nodes.some((name) => answering.has(name)))
    ?? findEarlySplit(reports)
}
