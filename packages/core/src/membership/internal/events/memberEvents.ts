/**
 * Derives the events that users get from a change of the member table.
 *
 * A member is "gone" if it is dead or has left. Such a member can still reserve its name, so that no node at another
 * address takes the name yet (see `table/nameConflicts.ts`).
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
  const events: Array<MembershipEvent> = []
  if (entry.state.forgotten && after === undefined && before !== undefined) {
    const member: Member = { ...before, status: "Left" }
    if (before.status !== "Left") events.push({ _tag: "Left", member })
    events.push({ _tag: "Reaped", member })
    return events
  }
  // A live member has lost its name to a gone member that reserves the name. Users have never seen that gone member, so
  // tell them only that the member with this name is gone.
  if (after === undefined && before !== undefined && isLive(before)) {
    const departed = entry.isGone ? entry.member : undefined
    return [gone(departed ?? { ...before, status: "Dead" })]
  }
  // users do not see a new member before its own `Alive` has arrived
  if (after === undefined || after === before) return events
  const wasLive = before !== undefined && isLive(before)
  const hasEnded = wasLive && entry.isGone && entry.state.address === before.address
  if (hasEnded) events.push(gone(entry.member!))
  if (!isLive(after)) {
    // The name now belongs to a gone member. If the status has changed and no event says so yet, add one. This happens
    // when `Dead` turns into `Left` or the reverse, and when the name passes to a gone member that has reserved it.
    if (!hasEnded && after.status !== before?.status) events.push(gone(after))
    return events
  }
  if (!wasLive || after.address !== before.address) {
    events.push({ _tag: "Joined", member: after })
    if (after.status === "Suspect") events.push({ _tag: "Suspected", member: after })
    return events
  }
  if (after.status === "Suspect") {
    if (before.status !== "Suspect") events.push({ _tag: "Suspected", member: after })
  } else if (before.status === "Suspect") events.push({ _tag: "Refuted", member: after })
  // A higher incarnation without a suspicion means that the process restarted before any node noticed its absence.
  const isRestarted = before.status === "Alive" && after.status === "Alive" && after.incarnation > before.incarnation
  if (isRestarted || !Bytes.Equivalence(before.metadata, after.metadata)) {
    events.push({ _tag: "Updated", member: after })
  }
  return events
}
