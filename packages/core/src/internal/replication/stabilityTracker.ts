/**
 * A stability tracker collects the reports of all members, and calculates which writes are stable. `stability.ts`
 * chooses two members as the trackers of a collection.
 *
 * A member never loses writes, so it still has every write that it last reported. A write is therefore never considered
 * stable too early. A restarted member has a new incarnation. The tracker assumes that a restarted member has no writes
 * until that member reports.
 *
 * A write is **stable** when every live member has it.
 *
 * The **stable time** T ({@link StabilityTracker.stableTime}) is the time up to which all members have all writes. T is
 * not later than any of these times:
 *
 * - for each replica with writes that only some members have: the time up to which all members have its writes;
 * - the current time that each live member has reported, because the member's future writes will be later than that;
 * - the time of each write that a member has received out of order.
 *
 * The last report of a dead member remains valid for `maxTombstoneAge`, because many dead members soon return with
 * their entries. There is no stable time until every member has reported. Members that have not opened the collection
 * are ignored. A node can remove a tombstone if the tombstone is not later than T, and if the node already had it at
 * the time of its report. These two conditions guarantee that all members have the tombstone and all earlier writes.
 */
import { attempt, fromUtf8 } from "../base/bytes.ts"
import type { ReplicatedCollection } from "./collection.ts"
import type { ReplicaContext } from "./context.ts"
import { unpackTime } from "./encoding.ts"
import type { Member } from "./members.ts"
import type { Message } from "./messages.ts"
import type { Lag, LaggingMember } from "./model.ts"
import { earlier, isAfter, never, type Time, timeOf, zero } from "./timestamp.ts"
import { VersionVector } from "./versionVector.ts"

type Report = Extract<Message, { readonly _tag: "StabilityReport" }>

/** Maximum number of names in a list of lagging members. */
export const maxNamed = 8

/** Maximum number of dead members in a report. */
export const maxDead = 32

/** Maximum number of entries in `#foreignDead`. */
const maxForeignDead = 256

/**
 * The stable time is recalculated after every report while `members * replicas` is at most this value. Above this
 * value, it is recalculated less often.
 */
const fewPairs = 400

/** The last report of a member. */
interface Reported {
  readonly memberIncarnation: number
  /** The incarnation of the member's replica. `undefined` if the member has not opened the collection. */
  readonly incarnation: number | undefined
  readonly versions: VersionVector
  readonly clock: Time
  readonly outOfOrder: Time | undefined
  readonly number: number
  readonly lag: Lag
  /** Whether the member needs reports, because it has tombstones or is waiting for a write to become stable. */
  readonly interested: boolean
  readonly receivedAt: number
}

export class StabilityTracker {
  readonly #context: ReplicaContext
  readonly #collection: ReplicatedCollection
  readonly #reports = new Map<string, Reported>()
  /** Dead members that this node knows only from the reports of others. The value is the time of the report. */
  readonly #foreignDead = new Map<string, number>()
  #stable: Time = zero
  #computedAt = -Infinity
  #isChanged = true
  #membersVersion = -1

  constructor(context: ReplicaContext, collection: ReplicatedCollection) {
    this.#context = context
    this.#collection = collection
  }

  // ---------------------------------------------------------------------------
  // reports
  // ---------------------------------------------------------------------------

  /**
   * Receives a report. Returns `Refused` if the report is outdated or malformed, and `Partial` if this node needs the
   * whole version vector.
   */
  receive(member: Member, report: Report): "Accepted" | "Refused" | "Partial" {
    const { clock, incarnation, memberIncarnation, outOfOrder } = report
    const versions = VersionVector.unpack(report.versions, this.#collection.writes.observed)
    if (versions === undefined) {
      this.#collection.refuseMalformed(member.id)
      return "Refused"
    }
    const former = this.#reports.get(member.id)
    if (former !== undefined) {
      if (memberIncarnation < former.memberIncarnation) return "Refused"
      if (memberIncarnation === former.memberIncarnation && (incarnation ?? 0) < (former.incarnation ?? 0)) {
        return "Refused"
      }
    }
    const isSame = former !== undefined && former.incarnation === incarnation && incarnation !== undefined
    // refuse a report that arrives after a newer one, because its `outOfOrder` is outdated
    if (isSame && ((report.number - former.number) | 0) < 0) return "Refused"
    // a partial report is useless without the previous report, which this node no longer has
    if (!isSame && report.partial === true) return "Partial"
    if (isSame) versions.merge(former.versions)
    else this.#computedAt = -Infinity
    this.#reports.set(member.id, {
      memberIncarnation,
      incarnation,
      versions,
      clock: unpackTime(clock),
      outOfOrder: outOfOrder === undefined ? undefined : unpackTime(outOfOrder),
      number: report.number,
      lag: incarnation === undefined ? "NotHeld" : report.refusing === true ? "Refusing" : "Behind",
      interested: report.interested === true,
      receivedAt: this.#context.now
    })
    if (report.dead !== undefined) this.#receiveDead(report.dead)
    this.#isChanged = true
    return "Accepted"
  }

  #receiveDead(packed: Uint8Array): void {
    attempt(packed, (reader) => {
      for (let count = 0; !reader.isAtEnd && count < maxDead; count++) {
        const id = fromUtf8(reader.bytes())
        if (id === undefined || this.#foreignDead.has(id) || this.#foreignDead.size >= maxForeignDead) continue
        this.#foreignDead.set(id, this.#context.now)
      }
    })
  }

  /** Returns the last report from a member's current process. */
  lastReport(member: Member): Pick<Reported, "interested" | "receivedAt"> {
    return this.#reportOf(member) ?? { interested: false, receivedAt: -Infinity }
  }

  #reportOf(member: Member): Reported | undefined {
    const report = this.#reports.get(member.id)
    return report !== undefined && this.isCurrent(report.memberIncarnation, member) ? report : undefined
  }

  /** Returns whether a report with this incarnation comes from the current process of the member. */
  isCurrent(incarnation: number, member: Member): boolean {
    return incarnation >= member.incarnation
  }

  /** Returns the time up to which a member is known to have all writes even if it has not reported. */
  unreported(): Time {
    return zero
  }

  // ---------------------------------------------------------------------------
  // stability
  // ---------------------------------------------------------------------------

  /** Returns the time up to which all live members have the writes of a replica. */
  stableTimeOf(replicaKey: string): Time {
    let until: Time = this.#collection.writes.committed.get(replicaKey)
    for (const member of this.#context.members.all) {
      if (member.deadSince !== undefined) continue
      until = earlier(until, this.#reportOf(member)?.versions.get(replicaKey) ?? this.unreported())
    }
    return timeOf(until)
  }

  /** Returns the number of live members that may lack a write. `lacking` contains up to `maxNamed` of them. */
  lagging(replicaKey: string, time: Time): { readonly count: number; readonly lacking: ReadonlyArray<LaggingMember> } {
    const lacking: Array<LaggingMember> = []
    let count = 0
    const add = (node: string, why: Lag) => {
      if (count++ < maxNamed) lacking.push({ node, why })
    }
    if (!this.#collection.writes.committed.covers(replicaKey, time)) add(this.#context.node.id, "Behind")
    for (const member of this.#context.members.all) {
      if (member.deadSince !== undefined) continue
      const report = this.#reportOf(member)
      if (report === undefined) add(member.id, "Behind")
      else if (!report.versions.covers(replicaKey, time)) add(member.id, report.lag)
    }
    return { count, lacking }
  }

  /** Returns the time up to which all members have all writes. */
  stableTime(): Time {
    const { members, now, settings: { stabilityInterval } } = this.#context
    if (members.version !== this.#membersVersion) {
      this.#membersVersion = members.version
      this.#computedAt = -Infinity
      for (const id of this.#reports.keys()) if (members.get(id) === undefined) this.#reports.delete(id)
    }
    if (!this.#isChanged && now - this.#computedAt < stabilityInterval) return this.#stable
    const isCheap = this.#reports.size * this.#collection.writes.committed.size <= fewPairs
    if (!isCheap && now - this.#computedAt < stabilityInterval / 2) return this.#stable
    this.#computedAt = now
    this.#isChanged = false
    this.#stable = this.#computeStableTime()
    return this.#stable
  }

  #computeStableTime(): Time {
    const { members, node, now, settings: { maxTombstoneAge } } = this.#context
    const { tombstones, writes } = this.#collection
    for (const [id, since] of this.#foreignDead) {
      if (now - since >= maxTombstoneAge) this.#foreignDead.delete(id)
      else if (members.get(id) === undefined && id !== node.id) return zero
    }
    let stable = earlier(this.#collection.clock(), writes.outOfOrder(tombstones.oldest) ?? never)
    const all = [writes.committed]
    for (const member of members.all) {
      // ignore a member that has been dead for a long time
      if (member.deadSince !== undefined && now - member.deadSince >= maxTombstoneAge) continue
      const report = this.#reportOf(member)
      if (report === undefined) return zero
      if (report.incarnation === undefined) continue
      all.push(report.versions)
      if (member.deadSince === undefined) stable = earlier(stable, report.clock)
      stable = earlier(stable, report.outOfOrder ?? never)
    }
    // combine all vectors first, because each of them can lack replicas that another one contains
    const highest = new VersionVector()
    for (const versions of all) highest.raiseAll(versions.rows())
    for (const versions of all) {
      if (versions.size === highest.size && versions.hash === highest.hash) continue
      for (const row of highest.rows()) {
        const time = versions.get(row.replica.key)
        if (isAfter(row, time)) stable = earlier(stable, time)
      }
    }
    return timeOf(stable)
  }
}
