/**
 * Describes the problem `NameConflict`. A node reports it if it knows several running processes with one name. The code
 * that compares the status documents of several nodes reports it too, because those processes may have no contact.
 */

export const nameConflictType = { kind: "NameConflict", severity: "Error" } as const

/** @param addresses the address of each process that has the name */
export const describeNameConflict = (name: string, addresses: ReadonlyArray<string>) => {
  const count = addresses.length === 2 ? "Two" : "Several"
  return {
    ...nameConflictType,
    nodes: [name],
    about: name,
    message: `${count} running nodes are named ${name}, at ${addresses.join(" and ")}.`,
    remedy: "Give each node its own `name` (GOSSIP_NAME)."
  }
}
