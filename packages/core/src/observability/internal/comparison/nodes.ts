/** Helpers for the comparison of status documents. */
import type * as Status from "../../../node/Status.ts"

export type Documents = ReadonlyArray<Status.Document>

/**
 * After a node has started or stopped, the nodes may disagree for this many milliseconds without it being a problem.
 */
export const settlingTime = 10_000

export const isLive = ({ status }: Status.Document["members"][number]): boolean =>
  status === "Alive" || status === "Suspect"

export const uptimeOf = ({ startedAt, writtenAt }: Status.Document): number => writtenAt - startedAt

/** Returns whether a node has run for at least `settlingTime`, and still counts itself as a live member. */
export const isPastStartup = (document: Status.Document): boolean =>
  uptimeOf(document) >= settlingTime &&
  !document.members.some((member) => member.name === document.name && !isLive(member))

/**
 * Returns whether a problem is about the network link between two nodes. Both nodes can report such a problem, and each
 * report then names the other node.
 */
export const isAboutLink = ({ kind }: Status.Problem): boolean =>
  kind === "BlockedUdp" || kind === "BlockedTcp" || kind === "SmallDatagrams"

/** Returns whether a problem says that its reporter does not reach a peer properly. */
export const isAboutPath = (problem: Status.Problem): boolean => isAboutLink(problem) || problem.kind === "WrongAddress"

export const namesOf = (documents: Documents): Array<string> => documents.map(({ name }) => name)

/** Formats names for a sentence, as in "a, b and c". Five names become "a, b, c and 2 more". */
export const list = (names: ReadonlyArray<string>): string => {
  if (names.length > 4) return `${names.slice(0, 3).join(", ")} and ${names.length - 3} more`
  return names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`
}

/** Formats names with the matching form of a verb, as in "a has" or "a and b have". */
export const subject = (names: ReadonlyArray<string>, singular: string, plural: string): string =>
  `${list(names)} ${names.length === 1 ? singular : plural}`

export const groupBy = <A>(items: Iterable<A>, keyOf: (item: A) => string): Array<Array<A>> => [
  ...Map.groupBy(items, keyOf).values()
]

/**
 * Returns the nodes that probably cause the given broken links. For each link, this is the end that has more broken
 * links, or both ends if they have equally many. For example, the links a-b and a-c give only a.
 */
export const blame = (links: ReadonlyArray<readonly [string, string]>): Array<string> => {
  const peers = new Map<string, Set<string>>()
  for (const [a, b] of links) {
    peers.set(a, (peers.get(a) ?? new Set<string>()).add(b))
    peers.set(b, (peers.get(b) ?? new Set<string>()).add(a))
  }
  return [...peers]
    .filter(([, own]) => [...own].some((peer) => peers.get(peer)!.size <= own.size))
    .map(([name]) => name)
    .sort()
}

export const error = (kind: string, nodes: ReadonlyArray<string>, message: string, remedy: string): Status.Problem => ({
  kind,
  severity: "Error",
  nodes,
  message,
  remedy
})
