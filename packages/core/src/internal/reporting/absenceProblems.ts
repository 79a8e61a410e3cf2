/**
 * Describes the two problems in a status document that report absent members: `MemberDied` and `LongSuspicion`.
 *
 * The membership uses this module to report them. The code that compares the status documents of several nodes uses it
 * too, to describe such a problem again without the members that turn out to be running.
 */

/** A member that has been suspected for this many milliseconds is reported as `LongSuspicion`. */
export const maxSuspicion = 60_000

const absences = {
  MemberDied: {
    severity: "Warning",
    cause: "died without leaving: a crash, a stall or a split of the network.",
    remedy: (name: string) =>
      `Check the process and the network, or remove the member with \`effect-gossip forget ${name}\`.`
  },
  // A suspicion can last this long with ClusterBus, which declares a member dead only if a majority agrees.
  LongSuspicion: {
    severity: "Error",
    cause: `been suspected for ${maxSuspicion / 1000} s: a crash, a stall or a split of the network.`,
    remedy: () => "Check the process and the network. With ClusterBus, a majority of the members must reach each other."
  }
} as const

type Absence = keyof typeof absences

export const isAbsence = (kind: string): kind is Absence => Object.hasOwn(absences, kind)

export const typeOf = (kind: Absence) => ({ kind, severity: absences[kind].severity })

/** Quotes a name with special characters, because an operator copies the remedy into a shell. */
const toShellWord = (name: string): string => /^[\w.:@/-]+$/u.test(name) ? name : `'${name.replaceAll("'", "'\\''")}'`

/** Returns one problem for all these members, or none if the list is empty. */
export const describeAbsence = (kind: Absence, nodes: ReadonlyArray<string>) => {
  const [first] = nodes
  if (first === undefined) return []
  const { cause, remedy } = absences[kind]
  const others = nodes.length === 1 ? "has" : `and ${nodes.length - 1} more have`
  return [{
    ...typeOf(kind),
    nodes,
    message: `The member ${first} ${others} ${cause}`,
    remedy: remedy(toShellWord(first))
  }]
}
