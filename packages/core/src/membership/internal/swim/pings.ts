/** Builds and sends the pings of all probes, whether this node sends them for itself or as a relay. */
import type { MembershipState } from "../membershipState.ts"
import type { Entry } from "../table/memberTable.ts"
import type { Ping } from "./messages.ts"
import type { SwimSettings } from "./settings.ts"

/** Returns the hash that stands for a member in a ping, if its name alone is ambiguous. */
export const hashedKeyOf = (entry: Entry): string => entry.keyHash.toString(36)

/**
 * Returns a ping for a member. Only the node that the field `target` names may answer. Normally this is the member's
 * name.
 *
 * If the table has that name at several addresses, `target` is a hash of the name and the address. For example, n2
 * restarts on the same socket, but advertises a new address. With the name alone, the new process would answer the
 * pings for the old entry, which would then never be declared dead.
 */
export const pingOf = ({ table }: MembershipState, entry: Entry, nonce: number): typeof Ping.Type => ({
  _tag: "Ping",
  nonce,
  target: table.named(entry.state.id).length > 1 ? hashedKeyOf(entry) : entry.state.id,
  table: table.hash
})

/**
 * Sends a ping. If the member is suspected, the same datagram tells it about the suspicion, so that it can refute
 * immediately (Lifeguard's buddy system).
 */
export const sendPing = (state: MembershipState, settings: SwimSettings, entry: Entry, nonce: number): void => {
  const { context } = state
  const { state: { address, id, incarnation, status }, suspectedBy = context.id } = entry
  context.send(address, pingOf(state, entry, nonce), id)
  if (status !== "Suspect" || !settings.buddySystem) return
  context.send(address, { _tag: "Suspect", id, address, incarnation, from: suspectedBy }, id)
}
