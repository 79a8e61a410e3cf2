/**
 * Decides which time a node uses for its writes, and for checking writes from other nodes. A node uses its own wall
 * clock, unless the clocks of the members show that it is wrong.
 *
 * Members regularly send each other the time of their wall clocks, in the message `ReplicaSummary`. If a node's own
 * clock differs from the median of these clocks by more than half of `maxClockSkew`, the node uses the median. For
 * example, the clocks of three nodes show 12:00, 12:00 and 15:00. The third node then uses 12:00, so that the others do
 * not refuse its writes as coming from the future.
 *
 * With only two nodes, the median cannot tell which clock is wrong. So the nodes prefer *confirmed* clocks to
 * *tentative* ones, which count only if there are too few confirmed clocks. A clock is tentative after the start of its
 * node, and after it was set to a time that no other clock shows. It becomes confirmed when it agrees with the other
 * clocks, or when too few members report their times within `sampleTimeout`. A two-node cluster therefore follows the
 * older node's clock, or the clock that was not adjusted.
 *
 * A new node can need longer than `sampleTimeout` to reach a member. It then relies on its own clock, but still tells
 * the first member that this clock is tentative, and gives way if that member's clock is confirmed. A node counts as new
 * for half of `maxClockSkew`.
 *
 * If the clocks that count are split evenly between two times, the nodes use the later time. Clocks are more often
 * behind than ahead, because many computers boot without the correct time.
 *
 * A message that is read late looks like a clock that is behind. For example, a process that was frozen for 45 s finds
 * summaries in its socket whose times are 45 s old. If it followed these times, its next write would lose against writes
 * that were made before it. So a time that is too far behind counts only in a prompt answer to one of the node's own
 * summaries. A member sends such an answer whenever the two clocks differ. A new node is the exception: it
 * believes all times, because no message can have waited for longer than the node has run.
 * It needs them, because it sends no summaries until it has opened a collection.
 *
 * This module stores each clock as an offset from this node's monotonic clock, in milliseconds.
 */
import { RecentMap } from "../../../internal/collections/recentMap.ts"
import type { Members } from "../members.ts"

/** Maximum number of members whose clocks are kept. */
const maxSamples = 16

/**
 * Number of members whose times a node must know before it checks its own clock. In a small cluster, a majority of the
 * other members is enough.
 */
const quorum = 4

/** How long a node waits to learn the times of enough members before it relies on its own clock, in milliseconds. */
const sampleTimeout = 2000

/** How long a node that has refused a time waits for the clocks of the members, in milliseconds. */
const refusalPatience = 30_000

/** The last clock sample from a member: the offset of its clock, and whether that clock is tentative. */
interface ClockSample {
  readonly clock: number
  readonly isTentative: boolean
}

export class MemberClocks {
  /** Maximum difference between the node's own clock and the median, in milliseconds. */
  readonly tolerance: number
  /** Whether this node knows the times of enough members to check its own clock. */
  isKnown = false
  /** Whether the node's own clock is tentative. */
  isTentative = true
  /**
   * The time that this node uses. If the clocks are split evenly between two times, `latest` is the later time, and
   * `earliest` is the earlier one. Otherwise both are equal.
   */
  latest: number
  earliest: number
  /** Number of milliseconds by which the node's own clock was last set back. */
  setBack: number | undefined
  readonly #members: Members
  readonly #samples = new RecentMap<string, ClockSample>(maxSamples)
  readonly #startedAt: number
  /** Whether this node is new, and has not learned the time of any member yet. */
  #awaitsFirstSample = true
  #own: number
  /**
   * The last time at which this node knew the times of enough members. The initial value is the start time of the node.
   */
  #knownAt: number
  /** The time of the first refusal since this node last knew the times of enough members. */
  #firstRefusalAt: number | undefined
  /** Whether enough clocks are confirmed, that is, no longer tentative. */
  #isConfirmed = false
  #memberChanges = -1
  #needed = Infinity

  constructor(members: Members, own: number, now: number, maxClockSkew: number) {
    this.#members = members
    this.#own = own
    this.#startedAt = now
    this.#knownAt = now
    this.tolerance = maxClockSkew / 2
    this.latest = own
    this.earliest = own
  }

  /** Whether this node would follow a confirmed clock. Its summaries then call its own clock tentative. */
  get mayGiveWay(): boolean {
    return this.isTentative || this.#awaitsFirstSample
  }

  /** The node's own clock. */
  get own(): number {
    return this.#own
  }

  /**
   * Number of milliseconds by which the node's own clock is ahead of the other clocks. The number is negative if this
   * clock is behind, and 0 if the difference is within the tolerance.
   */
  get ahead(): number {
    return this.#own - (this.latest === this.#own ? this.earliest : this.latest)
  }

  /**
   * Returns whether a member's clock seems to be so far behind that it could change the time of this node. The same
   * happens if the clock is correct, and its message is late.
   */
  mayBeLate(clock: number, now: number): boolean {
    return !this.#isNew(now) && clock < this.latest - this.tolerance && !this.#isNear(clock, this.#own)
  }

  /** Records the clock of a member. */
  receive(member: string, clock: number, isTentative: boolean): void {
    // If the received clock is wrong, forget the other wrong clocks that may come from the same computer. Otherwise a
    // member that restarts under a new name would count twice.
    for (const [id, other] of this.#isNear(clock, this.latest) ? [] : this.#samples) {
      if (!this.#isNear(other.clock, this.latest) && !this.#members.areIndependent(id, member)) this.#samples.delete(id)
    }
    this.#samples.set(member, { clock, isTentative })
  }

  /**
   * Records that this node has refused a time from the future. The refusal is premature if the node may soon find out
   * that its own clock is behind. The wait has an end, because the node may never learn the times of enough members.
   */
  noteRefusal(now: number): "Premature" | "Final" {
    if (this.isKnown) return "Final"
    this.#firstRefusalAt ??= now
    return now - this.#firstRefusalAt < refusalPatience ? "Premature" : "Final"
  }

  /** Records that the node's own clock was adjusted. */
  set(own: number): void {
    const clocks = this.#clocks()
    const change = own - this.#own
    this.#own = own
    if (change > this.tolerance) {
      // The clock has jumped forward, so the computer may have slept. Forget the other clocks: the monotonic clock can
      // stop during sleep, so their offsets may be wrong now.
      this.#samples.clear()
      this.isKnown = false
      this.isTentative = true
      this.latest = own
      this.earliest = own
    } else if (change < -this.tolerance) {
      this.setBack = -change
      if (!this.#agree(clocks, own) && this.#agree(clocks, this.latest)) this.isTentative = true
    }
  }

  /** Calculates which time this node uses. */
  estimate(now: number): void {
    if (!this.#isNew(now)) this.#awaitsFirstSample = false
    if (this.#awaitsFirstSample && this.#samples.size > 0) {
      this.#awaitsFirstSample = false
      const hasMetConfirmedClock = [...this.#samples.values()].some(({ isTentative }) => !isTentative)
      if (hasMetConfirmedClock) this.isTentative = true
    }

    const clocks = this.#clocks()
    this.isKnown = clocks.length >= this.#needed
    if (this.isKnown) {
      this.#knownAt = now
      this.#firstRefusalAt = undefined
      if (this.#agree(clocks, this.#own)) this.isTentative = false
    } else {
      if (now - this.#knownAt >= sampleTimeout) this.isTentative = false
      // Too few clocks are known. While the node's own clock is still tentative, keep the previous time instead of
      // switching to that clock.
      if (this.isTentative) return
    }
    const counted = this.isTentative && this.#isConfirmed ? clocks : [...clocks, this.#own]
    const [earliest, latest] = middle(this.isKnown ? counted : [this.#own])
    this.earliest = this.#isNear(earliest, this.#own) ? this.#own : earliest
    this.latest = this.#isNear(latest, this.#own) ? this.#own : latest
  }

  #isNew(now: number): boolean {
    return now - this.#startedAt <= this.tolerance
  }

  #isNear(a: number, b: number): boolean {
    return Math.abs(a - b) <= this.tolerance
  }

  #agree(clocks: ReadonlyArray<number>, time: number): boolean {
    return middle(clocks).some((clock) => this.#isNear(clock, time))
  }

  /** Returns the clocks of live members that this node takes into account. */
  #clocks(): ReadonlyArray<number> {
    if (this.#members.changes !== this.#memberChanges) this.#updateMembers()
    const samples = [...this.#samples.values()]
    const confirmed = samples.flatMap(({ clock, isTentative }) => isTentative ? [] : [clock])
    this.#isConfirmed = confirmed.length >= this.#needed
    return this.#isConfirmed || !this.isTentative ? confirmed : samples.map(({ clock }) => clock)
  }

  #updateMembers(): void {
    this.#memberChanges = this.#members.changes
    const { live } = this.#members
    this.#needed = Math.min(quorum, Math.floor(live.size / 2) + 1)
    for (const id of this.#samples.keys()) if (!live.has(id)) this.#samples.delete(id)
  }
}

/** Returns the lower and the upper median. */
const middle = (clocks: ReadonlyArray<number>): readonly [lower: number, upper: number] => {
  const sorted = [...clocks].sort((a, b) => a - b)
  return [sorted[Math.floor((sorted.length - 1) / 2)]!, sorted[Math.floor(sorted.length / 2)]!]
}
