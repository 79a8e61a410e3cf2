/**
 * Derives the events that users get from a change of the member table.
 *
 * A gone member (see `../../README.md`) can still reserve its name, so that no node at another address takes the name
 * yet (see `table/nameConflicts.ts`).
 *
 * The events follow from the member that users see for a name, before and after the change:
 *
 * | before       | after                            | events                                                    |
 * | ------------ | -------------------------------- | --------------------------------------------------------- |
 * | any member   | none: an operator has removed it | `Left` unless it had left before, and then `Reaped`       |
 * | live         | gone, or none                    | `Died` or `Left`                                          |
 * | gone or none | gone, with a new status          | `Died` or `Left`                                          |
 * | gone or none | live                             | `Joined`                                                  |
 * | live         | live at another address          | `Died` or `Left` if the old one is gone, then `Joined`    |
 * | `Alive`      | `Suspect`                        | `Suspected`                                               |
 * | `Suspect`    | `Alive`                          | `Refuted`                                                 |
 * | `Alive`      | `Alive`, a higher incarnation    | `Updated`                                                 |
 * | live         | live, with other metadata        | `Updated`, after `Suspected` or `Refuted` if one applies  |
 *
 * `Suspected` also follows `Joined` if the new member is already a suspect. All other changes have no event.
 */
import * as Bytes from "effect/Bytes"
import { isLive, type Member } from "../table/member.ts"
import type { Entry } from "../table/memberTable.ts"
import type { MembershipEvent } from "./membershipEvent.ts"

const gone = (member: Member): MembershipEvent => ({ _tag: member.status === "Left" ? "Left" : "Died", member })

/**
 * Returns the events for a change to a table entry. Users see only one member for each name. If a node at another
 * address takes over the name, users see a new address for the same member.
 *
 * @param before the member that had the name before the change
 * @param after the member that has it now
 */
export const eventsOf = (
  entry: Entry,
  before: Member | undefined,
  after: Member | undefined
): ReadonlyArray<MembershipEvent> => {
  // users do not see a new member before its own `Alive` has arrived, so both can be undefined
  if (after === before) return []
  if (after === undefined) return disappeared(entry, before!)
  if (before === undefined || !isLive(before)) {
    if (isLive(after)) return joined(after)
    // The status can change without a live member, for example when `Dead` turns into `Left`.
    return after.status === before?.status ? [] : [gone(after)]
  }
  const hasEnded = entry.isGone && entry.state.address === before.address
  if (hasEnded) return isLive(after) ? [gone(entry.member!), ...joined(after)] : [gone(entry.member!)]
  // The name has passed to a gone member that has reserved it.
  if (!isLive(after)) return [gone(after)]
  return after.address === before.address ? stayedLive(before, after) : joined(after)
}

const joined = (member: Member): ReadonlyArray<MembershipEvent> =>
  member.status === "Suspect"
    ? [{ _tag: "Joined", member }, { _tag: "Suspected", member }]
    : [{ _tag: "Joined", member }]

/** Returns the events for a name under which users no longer see any member. */
const disappeared = (entry: Entry, before: Member): ReadonlyArray<MembershipEvent> => {
  if (entry.state.forgotten) {
    const member: Member = { ...before, status: "Left" }
    const reaped: MembershipEvent = { _tag: "Reaped", member }
    return before.status === "Left" ? [reaped] : [gone(member), reaped]
  }
  if (!isLive(before)) return []
  // A live member has lost its name to a gone member that reserves the name. Users have never seen that gone member, so
  // tell them only that the member with this name is gone.
  const departed = entry.isGone ? entry.member : undefined
  return [gone(departed ?? { ...before, status: "Dead" })]
}

const stayedLive = (before: Member, after: Member): ReadonlyArray<MembershipEvent> => {
  const events: Array<MembershipEvent> = []
  if (after.status !== before.status) {
    events.push({ _tag: after.status === "Suspect" ? "Suspected" : "Refuted", member: after })
  }
  // A higher incarnation without a suspicion means that the process restarted before any node noticed its absence.
  const isRestarted = before.status === "Alive" && after.status === "Alive" && after.incarnation > before.incarnation
  if (isRestarted || !Bytes.Equivalence(before.metadata, after.metadata)) {
    events.push({ _tag: "Updated", member: after })
  }
  return events
}
