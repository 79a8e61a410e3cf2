/** Entries of the member table for tests that run one decision, without a table or a machine. */
import type { Entry } from "../../../../src/membership/internal/table/memberTable.ts"

type Status = Entry["state"]["status"]

export const setStatus = (entry: Entry, status: Status): void => {
  Object.assign(entry.state, { status })
  Object.assign(entry, { isGone: status === "Dead" || status === "Left" })
}

/** Makes a live member, whose address is derived from its name. */
export const fakeMember = (id: string): Entry =>
  ({ state: { id, address: `${id}:7946`, incarnation: 1, status: "Alive" }, isGone: false }) as Entry

export const namesOf = (entries: ReadonlyArray<Entry | undefined>): string =>
  entries.map((entry) => entry?.state.id ?? "-").join(" ")
