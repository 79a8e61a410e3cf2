/**
 * Combines the problems that the nodes report about themselves with the problems that the comparison of their status
 * documents has found.
 *
 * One fault usually causes many reports. For example, a node with a wrong key also reports that it has not joined. This
 * module drops such symptoms, and merges equal reports, so that each cause appears once.
 */
import { describeAbsence, isAbsence } from "../../../internal/reporting/absenceProblems.ts"
import type { Problem } from "../../../node/Status.ts"
import { blame, type Documents, groupBy, isAboutLink, isAboutPath, list } from "./nodes.ts"

/** A problem, and the node that has reported it. */
interface Reported extends Problem {
  readonly reporter: string
}

/** The kinds of problems that prevent nodes from forming one cluster. */
export const separations: ReadonlySet<string> = new Set([
  "WrongCluster",
  "WrongTransport",
  "WrongKey",
  "WrongProtocol",
  "WrongAddress",
  "Loopback",
  "NameConflict"
])

/** The kinds of problems that even a healthy node reports if another fault separates it from other nodes. */
const symptoms = new Set(["NotJoined", "Alone", "BlockedTcp"])

/**
 * The kinds of problems that `BlockedTcp` on the same link explains. Their own remedies, such as publishing
 * less, add nothing to that of `BlockedTcp`.
 */
const symptomsOfBlockedTcp = new Set(["SmallDatagrams", "MemberLags"])

/** Replaces "this node" and "this process" in a text with the name of the node that has written it. */
const withName = (text: string, name: string): string => text.replaceAll(/\bthis (node|process)\b/gi, () => name)

/** Returns a key for the link between two nodes, which is the same for both directions. */
const linkOf = (one: string, other: string): string => JSON.stringify([one, other].sort())

/** Merges the reports of one problem from several nodes into a single problem. */
const merge = (group: ReadonlyArray<Reported>): Problem => {
  const nodes = isAboutLink(group[0]!)
    ? blame(group.flatMap(({ nodes, reporter }) => nodes.map((node) => [reporter, node] as const)))
    : [...new Set(group.flatMap(({ nodes }) => nodes))]
  const { reporter, ...first } = group.find((one) => one.nodes.some((node) => nodes.includes(node))) ?? group[0]!
  const message = withName(first.message, reporter)
  const reporters = [...new Set([reporter, ...group.map((one) => one.reporter)])]
  const isClear = reporters.length === 1 && message !== first.message
  return {
    ...first,
    severity: group.some(({ severity }) => severity === "Error") ? "Error" : "Warning",
    nodes,
    message: isClear ? message : `${message} Reported by ${list(reporters)}.`,
    remedy: withName(first.remedy, reporter)
  }
}

/**
 * Returns the problems that the nodes report. If a node listens only on a loopback address (the problem `Loopback`),
 * leaves out the reports about network paths to or from that node. Its address is their cause, and its peers are not to
 * blame.
 */
export const reportedIn = (documents: Documents, compared: ReadonlyArray<Problem>): Array<Reported> => {
  const hidden = new Set(compared.filter(({ kind }) => kind === "Loopback").flatMap(({ nodes }) => nodes))
  return documents.flatMap(({ name, problems }) => problems.map((one) => ({ ...one, reporter: name })))
    .filter((one) => !isAboutPath(one) || ![one.reporter, ...one.nodes].some((name) => hidden.has(name)))
}

/**
 * Returns the final list of problems, with each cause once.
 *
 * @param compared the problems that the comparison has found. They replace the reports of the same kind
 */
export const joinCauses = (documents: Documents, compared: ReadonlyArray<Problem>): Array<Problem> => {
  const reported = reportedIn(documents, compared)
  const comparedKinds = new Set(compared.map(({ kind }) => kind))
  const apart = new Set(
    [...compared, ...reported]
      .filter(({ kind, severity }) => severity === "Error" && (separations.has(kind) || kind === "Split"))
      .flatMap(({ nodes }) => nodes)
  )
  // The nodes that each kind of problem names. For a kind that the comparison finds, the reports do not count.
  const trusted = [...compared, ...reported.filter(({ kind }) => !comparedKinds.has(kind))]
  const namedBy = new Map<string, ReadonlySet<string>>(
    groupBy(trusted, ({ kind }) => kind).map((group) => [group[0]!.kind, new Set(group.flatMap(({ nodes }) => nodes))])
  )
  namedBy.set("Split", apart)
  const blockedLinks = new Set(
    reported.filter(({ kind }) => kind === "BlockedTcp")
      .flatMap(({ nodes, reporter }) => nodes.map((node) => linkOf(reporter, node)))
  )
  const silent = compared.filter(({ kind }) => kind === "Silent").flatMap(({ nodes }) => nodes)
  const running = new Set([...documents.map(({ name }) => name), ...silent])
  const explained = new Set(
    [...compared, ...reported].filter(({ kind, severity }) => severity === "Error" && kind !== "NotReady")
      .flatMap(({ nodes }) => nodes)
  )

  /** Returns false if a report is only a symptom or a duplicate of another problem. */
  const isCause = (problem: Reported): boolean => {
    const { kind, nodes, reporter } = problem
    if (isAboutLink(problem) && [reporter, ...nodes].some((name) => apart.has(name))) return false
    if (comparedKinds.has(kind) || (apart.size > 0 && symptoms.has(kind))) return false
    if (kind === "WrongKey" && comparedKinds.has("WrongTransport")) return false
    if (kind === "BlockedTcp") return !nodes.some((node) => silent.includes(node))
    if (symptomsOfBlockedTcp.has(kind)) return !nodes.some((node) => blockedLinks.has(linkOf(reporter, node)))
    if (problem.symptomOf?.some((cause) => namedBy.get(cause)?.has(reporter))) return false
    return kind !== "NotReady" || !explained.has(reporter)
  }
  // Removes the members that still run from a report about dead or suspected members. The comparison has a more precise
  // problem for those members.
  const withoutRunning = (problem: Reported): Array<Reported> => {
    const { kind, nodes, reporter } = problem
    if (!isAbsence(kind)) return [problem]
    return describeAbsence(kind, nodes.filter((node) => !running.has(node))).map((one) => ({ ...one, reporter }))
  }
  const causes = reported.filter(isCause).flatMap(withoutRunning)
  const merged = groupBy(causes, ({ about, kind }) => `${kind} ${about}`).map(merge)
  // List the likely causes first. A problem that many other kinds can explain is probably only a symptom.
  const countCauses = ({ symptomOf = [] }: Problem) => symptomOf.length
  return [...compared, ...merged].sort((a, b) => countCauses(a) - countCauses(b))
}
