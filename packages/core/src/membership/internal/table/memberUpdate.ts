/**
 * Updates about members, and the rule that merges them.
 *
 * The state of a member is a join-semilattice: {@link merge} is commutative, associative and idempotent. So nodes that
 * have received the same updates agree, whatever the order of the updates was.
 *
 * - The higher incarnation wins (SWIM §4.2). Only the member itself raises its incarnation.
 * - Within one incarnation `Left` beats `Dead`, `Dead` beats `Suspect`, and `Suspect` beats `Alive`. So a member needs
 *   a higher incarnation to refute a suspicion: `Suspect` in incarnation 7 beats `Alive` in 7, and loses to `Alive` in
 *   8.
 * - A member announces facts about itself, such as its metadata, in its profile. The profile with the highest
 *   incarnation wins. Only the member itself announces its profile.
 */
import * as Bytes from "effect/Bytes"
import type { Address } from "../../../Address.ts"
import type { MembershipState } from "../membershipState.ts"
import type { MemberUpdate } from "../messages.ts"
import type { Status } from "./member.ts"
import type { Entry } from "./memberTable.ts"

/** Properties that a member announces about itself. */
export interface Profile {
  /** The incarnation in which the member announced these properties. */
  readonly incarnation: number
  readonly metadata: Uint8Array
  readonly protocolVersion: number
  /** Whether the member counts for a quorum. */
  readonly votes: boolean
}

/**
 * The state of one member after all updates about it were merged. A member is the combination of a name and an address.
 */
export interface MemberState {
  readonly id: string
  readonly address: Address
  readonly incarnation: number
  readonly status: Status
  /** Undefined until the first `Alive` of the member arrives. */
  readonly profile: Profile | undefined
  /** Whether another node has reported that the member does not vote. Only used while the profile is undefined. */
  readonly isReportedNonVoter: boolean
  /** Whether an operator has removed the member. A removed member has the status `Left`, and users no longer see it. */
  readonly forgotten: boolean
}

// -----------------------------------------------------------------------------
// merging
// -----------------------------------------------------------------------------

const noMetadata = new Uint8Array(0)

const rank: { readonly [S in Status]: number } = { Alive: 0, Suspect: 1, Dead: 2, Left: 3 }

/** Returns the member state that a single update describes. */
export const fromUpdate = (update: MemberUpdate): MemberState => ({
  id: update.id,
  address: update.address,
  incarnation: update.incarnation,
  status: update._tag,
  profile: update._tag === "Alive"
    ? {
      incarnation: update.incarnation,
      metadata: update.metadata ?? noMetadata,
      protocolVersion: update.protocolVersion,
      votes: update.votes ?? true
    }
    : undefined,
  isReportedNonVoter: update._tag === "Dead" && update.votes === false,
  forgotten: update._tag === "Left" && update.forgotten === true
})

/**
 * Returns whether a member is a voter. A member without a known profile is a voter, unless another node has reported
 * that it does not vote.
 */
export const votes = ({ isReportedNonVoter, profile }: Pick<MemberState, "isReportedNonVoter" | "profile">): boolean =>
  profile?.votes ?? !isReportedNonVoter

/** The fields that decide which of two states of a member takes precedence. */
type Precedence = Pick<MemberState, "incarnation" | "status" | "forgotten">

/** Whether `a` wins over `b`. Neither wins if both are equal. */
export const outranks = (a: Precedence, b: Precedence): boolean => {
  if (a.incarnation !== b.incarnation) return a.incarnation > b.incarnation
  return a.status === b.status ? a.forgotten && !b.forgotten : rank[a.status] > rank[b.status]
}

/** Merges two states of one member. Returns `a` itself if `b` contains nothing new. */
export const merge = (a: MemberState, b: MemberState): MemberState => {
  const winner = outranks(b, a) ? b : a
  const profile = mergeProfile(a.profile, b.profile)
  const isReportedNonVoter = a.incarnation === b.incarnation
    ? a.isReportedNonVoter || b.isReportedNonVoter
    : winner.isReportedNonVoter
  if (winner === a && profile === a.profile && isReportedNonVoter === a.isReportedNonVoter) return a
  const { forgotten, incarnation, status } = winner
  return { id: a.id, address: a.address, incarnation, status, profile, isReportedNonVoter, forgotten }
}

// Returns the profile with the higher incarnation. If the incarnations are equal, the other fields break the tie, so
// that all nodes choose the same profile. A single process never announces two profiles in one incarnation, but two
// processes with the same name and address may start in the same millisecond.
const mergeProfile = (a: Profile | undefined, b: Profile | undefined): Profile | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  if (a.incarnation !== b.incarnation) return b.incarnation > a.incarnation ? b : a
  if (a.protocolVersion !== b.protocolVersion) return b.protocolVersion > a.protocolVersion ? b : a
  if (a.votes !== b.votes) return b.votes ? b : a
  return Bytes.Order(b.metadata, a.metadata) > 0 ? b : a
}

export const isSameProfile = (a: Profile, b: Profile): boolean =>
  a.incarnation === b.incarnation && a.protocolVersion === b.protocolVersion && a.votes === b.votes &&
  Bytes.Equivalence(a.metadata, b.metadata)

/** Returns whether a member with this status is dead or has left. */
export const isGone = (status: Status): boolean => status === "Dead" || status === "Left"

// -----------------------------------------------------------------------------
// sending
// -----------------------------------------------------------------------------

/** Upper bound for the size of an update without its name, address and metadata. */
export const updateOverhead = 40

/** Upper bound for the size of an encoded update. */
export const sizeOf = (update: MemberUpdate): number => {
  const metadata = update._tag === "Alive" ? update.metadata?.length ?? 0 : 0
  // a name has at most 4 bytes for each character
  return updateOverhead + 4 * update.id.length + update.address.length + metadata +
    ("from" in update ? 4 * update.from.length : 0)
}

/**
 * Returns the number of milliseconds since the sender learned of the death or the leave. Returns 0 for other updates.
 */
export const ageOf = (update: MemberUpdate): number => ("age" in update ? update.age ?? 0 : 0) * 1000

/** Sets the age of a death or a leave. Returns other updates unchanged. */
export const withAge = (update: MemberUpdate, millis: number): MemberUpdate => {
  if (update._tag !== "Dead" && update._tag !== "Left") return update
  const seconds = Math.floor(millis / 1000)
  if (seconds === update.age) return update
  const { age: _, ...rest } = update
  return seconds > 0 ? { ...rest, age: seconds } : rest
}

/**
 * Returns the updates that describe the state of a member to another node. Returns none for a member that this node
 * will soon remove from its table.
 */
export const updatesOf = (entry: Entry, { context, now, settings }: MembershipState): Array<MemberUpdate> => {
  const { address, id, incarnation, profile, status } = entry.state
  const age = now - entry.changedAt
  if (entry.isGone && age >= settings.deadRetention) return []
  const updates: Array<MemberUpdate> = []
  if (profile !== undefined && !entry.isGone) {
    updates.push(aliveOf({ id, address }, profile))
  }
  switch (status) {
    case "Suspect": {
      // Put the node that started the suspicion into `from`. With the sender's name there, the receiver would count the
      // message as an independent confirmation of the suspicion.
      updates.push({ _tag: "Suspect", id, address, incarnation, from: entry.suspectedBy ?? context.id })
      break
    }
    case "Dead": {
      const vote = votes(entry.state) ? undefined : { votes: false }
      updates.push(withAge({ _tag: "Dead", id, address, incarnation, from: context.id, ...vote }, age))
      break
    }
    case "Left": {
      const forgotten = entry.state.forgotten ? { forgotten: true } : undefined
      updates.push(withAge({ _tag: "Left", id, address, incarnation, ...forgotten }, age))
      break
    }
  }
  return updates
}

/** Returns the `Alive` message that announces a profile. */
export const aliveOf = (
  { address, id }: Pick<MemberState, "id" | "address">,
  { incarnation, metadata, protocolVersion, votes }: Profile
) => ({
  _tag: "Alive" as const,
  id,
  address,
  incarnation,
  protocolVersion,
  ...(metadata.length === 0 ? undefined : { metadata }),
  ...(votes ? undefined : { votes })
})
