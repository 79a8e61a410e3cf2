/**
 * Decides which entry of the member table owns a name. `../../README.md` defines the term _gone_.
 *
 * Several entries can "claim" the same name, but users see only one of them, the "owner". For example, `web-1` crashes
 * at address A, and restarts at address B. The table now has two entries for `web-1`. The entry at A has the earlier
 * claim, so it stays the owner until it fails a probe. Then the name passes to the entry at B.
 *
 * A report that the entry at A is gone is not enough to pass the name on, because an attacker could forge it. The gone
 * entry "reserves" the name until this node's own probe has failed. `nameConflicts.ts` sends these probes.
 */
import type { Entry } from "./memberTable.ts"
import { isGone, type MemberState } from "./memberUpdate.ts"

/**
 * Two claims to the same name count as simultaneous if they are at most this many milliseconds apart, because nodes may
 * receive the two updates in different orders. Also, a member that returns within this time keeps its claim.
 */
const sameTime = 3000

/** The claim of one member to its name. */
export class Claim {
  /** An earlier claim has a lower number, and simultaneous claims have the same number. */
  rank: number
  /** The time since which the member has been live. Short absences do not count. */
  aliveSince: number
  /**
   * Whether the member is gone, but still reserves its name against later claims. The reservation ends when the member
   * fails a probe. Without it, an attacker could take over a name by forging the death or leave of its owner.
   */
  isReserved: boolean
  #contestableUntil: number

  constructor(rank: number, { status }: MemberState, now: number) {
    this.rank = rank
    this.aliveSince = now
    this.isReserved = isGone(status)
    this.#contestableUntil = isGone(status) ? -Infinity : now + sameTime
  }

  /** Returns whether another member's claim to the same name can still count as simultaneous with this claim. */
  isContestable(now: number): boolean {
    return now <= this.#contestableUntil
  }

  /** From now on, no other claim counts as simultaneous with this claim. */
  endContest(): void {
    this.#contestableUntil = -Infinity
  }

  endReservation(): void {
    this.isReserved = false
  }

  /** The member dies or leaves. It reserves its name, unless it has failed this node's probes, or is this node itself. */
  onGone({ isLocallySuspected, isPinned }: Entry): void {
    this.isReserved = !isLocallySuspected && !isPinned
  }

  /** A member that returns keeps its rank if its absence was short, or it has reserved its name. */
  keepsRankAfter(absence: number): boolean {
    return absence <= sameTime || this.isReserved
  }

  /** The gone member is live again, after `absence` milliseconds. */
  onReturn(rank: number, absence: number, now: number): void {
    this.rank = rank
    if (absence > sameTime) this.aliveSince = now
    this.endReservation()
  }
}

/**
 * Returns the entry that users see for a name. Among live members, these rules apply in order:
 *
 * 1. A member that answers this node wins over one that does not.
 * 2. The earlier claim wins.
 * 3. If the claims were simultaneous, a member that has been live for over 3 s longer than the other one wins.
 * 4. The lower incarnation wins, and then the lower address, so that all nodes choose the same member.
 *
 * A gone member wins over the best live member only if it still reserves the name (`isReserved`), and its claim is
 * earlier or simultaneous. If all members with the name are gone, the highest incarnation wins.
 */
export const chooseOwner = (named: ReadonlyArray<Entry>): Entry | undefined => {
  let owner: Entry | undefined
  for (const entry of named) {
    if (entry.member !== undefined && (owner === undefined || precedes(entry, owner))) owner = entry
  }
  if (owner === undefined || owner.isGone) return owner
  for (const entry of named) if (entry.claim.isReserved && entry.claim.rank <= owner.claim.rank) owner = entry
  return owner
}

/**
 * Returns an entry whose claim is simultaneous with a new one. The two processes must also have started within 3 s of
 * each other. Their incarnations show this, because a first incarnation is the start time of its process.
 */
export const findSimultaneous = (named: ReadonlyArray<Entry>, incarnation: number, now: number): Entry | undefined =>
  named.find(({ claim, state }) => claim.isContestable(now) && Math.abs(state.incarnation - incarnation) <= sameTime)

/** Orders entries by their claims, and then by incarnation. Gone members that have released their name come last. */
export const byClaim = (a: Entry, b: Entry): number => {
  const hasReleased = (entry: Entry) => entry.isGone && !entry.claim.isReserved
  if (hasReleased(a) !== hasReleased(b)) return hasReleased(a) ? 1 : -1
  if (!hasReleased(a) && a.claim.rank !== b.claim.rank) return a.claim.rank - b.claim.rank
  return a.state.incarnation - b.state.incarnation
}

/**
 * Takes the entries with one name, and returns those that may be evicted to make room for a new claim. The earliest
 * entry that reserves the name is left out. Otherwise an attacker could end the reservation by sending many new claims.
 */
export const evictable = (named: ReadonlyArray<Entry>): ReadonlyArray<Entry> => {
  const [first] = named.filter((entry) => entry.claim.isReserved).sort((a, b) => a.claim.rank - b.claim.rank)
  return named.filter((entry) => entry !== first)
}

/** Returns whether `a` has a better claim to a name than `b`. `chooseOwner` lists the rules. */
const precedes = (a: Entry, b: Entry): boolean => {
  if (a.isGone !== b.isGone) return b.isGone
  if (!a.isGone) {
    if (a.isLocallySuspected !== b.isLocallySuspected) return b.isLocallySuspected
    if (a.claim.rank !== b.claim.rank) return a.claim.rank < b.claim.rank
    if (Math.abs(a.claim.aliveSince - b.claim.aliveSince) > sameTime) return a.claim.aliveSince < b.claim.aliveSince
  }
  if (a.state.incarnation !== b.state.incarnation) {
    return a.isGone ? a.state.incarnation > b.state.incarnation : a.state.incarnation < b.state.incarnation
  }
  return a.state.address < b.state.address
}
