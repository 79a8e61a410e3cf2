/**
 * Finds out which writes of a collection are stable, which means that all members have them. Each node reports its
 * writes to two trackers, and the trackers reply with the writes that are stable.
 *
 * Among the live members that have opened the collection, the two whose names sort first are the trackers. A tracker
 * can be faulty, so the other members accept a write as stable only if both trackers report it.
 *
 * The protocol is silent unless a member has tombstones or is waiting for a write to become stable. Such a member
 * reports to both trackers once per interval. The trackers answer, and ask the other members for reports. In total, a
 * member exchanges at most three messages with each tracker per interval. While there is no progress, the interval
 * grows to at most eight times its normal length.
 */
import type { Address } from "../../Address.ts"
import { attempt, fromUtf8, sizeOf, toUtf8, Writer } from "../base/bytes.ts"
import { RecentMap } from "../base/recentMap.ts"
import type { ReplicatedCollection } from "./collection.ts"
import type { ReplicaContext } from "./context.ts"
import { packTime, unpackTime } from "./encoding.ts"
import type { Member } from "./members.ts"
import type { Message } from "./messages.ts"
import type { Lag, LaggingMember, Progress, Version } from "./model.ts"
import { maxDead, maxNamed, StabilityTracker } from "./stabilityTracker.ts"
import { isAfter, isZero, type Time, timeOf, zero } from "./timestamp.ts"
import { type Dot, packDots, readReplicaId, replicaId, replicaKey, VersionVector } from "./versionVector.ts"

type Of<Tag extends Message["_tag"]> = Extract<Message, { readonly _tag: Tag }>

/** Maximum number of writes that one report asks about. Any others go into the next report. */
const maxAsked = 8

/**
 * The reporting interval starts to grow after this many intervals without progress. It grows by a factor of at most
 * `maxPeriod`.
 */
const patience = 8
const maxPeriod = 8

/** Upper bound for the size of a report or an answer without its lists, in bytes. */
const headSize = 384

const lags: ReadonlyArray<Lag> = ["Behind", "NotHeld", "Refusing"]

/** Maximum number of trackers whose state is kept. Former trackers are included. */
const maxTrackers = 4

/** Maximum number of members in `#absent`. */
const maxAbsent = 4096

/** A member that has not opened the collection can become a tracker again after this number of intervals. */
const absentIntervals = 40

/** A write that the application is watching until it becomes stable. */
interface Watch {
  readonly write: Dot
  readonly onProgress: (progress: Progress) => void
  /**
   * The trackers that have reported the write as stable. The value is the version of this node's member list at that
   * time.
   */
  readonly stableAt: Map<string, number>
  /** The last progress that was reported to the application. */
  last: string
}

/** The state of this node's reports to a tracker. */
interface Tracker {
  /** The incarnation of the tracker's replica. */
  incarnation: number | undefined
  /** This node's version vector, as last acknowledged by the tracker. */
  confirmed: VersionVector
  /** The last report that was sent, if the tracker has not answered it yet. */
  pending:
    | { readonly number: number; readonly versions: VersionVector; readonly asked: ReadonlyArray<Dot> }
    | undefined
  /** Number of refused entries at the last report. */
  refused: number
  /** The stable time in the tracker's last answer, and the version vector that this node had reported before. */
  stable: { readonly time: Time; readonly versions: VersionVector } | undefined
}

interface Verdict {
  /** All live members have the writes of the replica up to this time. */
  readonly until: Time
  readonly count: number
  readonly lacking: ReadonlyArray<LaggingMember>
}

export class Stability {
  readonly #context: ReplicaContext
  readonly #collection: ReplicatedCollection
  readonly #tracker: StabilityTracker
  #watches: Array<Watch> = []
  readonly #trackers = new RecentMap<string, Tracker>(maxTrackers)
  /** Members that have not opened the collection. The value is the time at which they reported this. */
  readonly #absent = new RecentMap<string, number>(maxAbsent)
  #number = 0
  /** The index of the first write in the next report. */
  #nextAsked = 0
  /** The time until which other members need stability reports. */
  #interestUntil = -Infinity
  #tickedAt = -Infinity
  /** Length of an interval as a multiple of `stabilityInterval`. */
  #period = 1
  #intervalsWithoutProgress = 0
  #progress = ""
  #collectedAt = -Infinity

  constructor(context: ReplicaContext, collection: ReplicatedCollection) {
    this.#context = context
    this.#collection = collection
    this.#tracker = new StabilityTracker(context, collection)
  }

  /** Whether this node or another member needs reports. */
  get isInterested(): boolean {
    return this.#isWaiting || this.#interestUntil > this.#context.now
  }

  /** Whether this node itself has tombstones to remove, or is waiting for a write to become stable. */
  get #isWaiting(): boolean {
    const { entries, tombstones } = this.#collection
    return this.#watches.length > 0 || entries.tombstones.size > 0 && !tombstones.keepsAll
  }

  // ---------------------------------------------------------------------------
  // waiting
  // ---------------------------------------------------------------------------

  /** Reports the progress of a write until it is stable, or until {@link Stability.unwatch} is called. */
  watch({ incarnation, timestamp }: Version, onProgress: Watch["onProgress"]): void {
    const { observed } = this.#collection.writes
    const replica = observed.replica(replicaKey(timestamp.node, incarnation)) ?? replicaId(timestamp.node, incarnation)
    const write = this.#collection.successor({ ...timeOf(timestamp), replica })
    this.#watches.push({ write, onProgress, stableAt: new Map(), last: "" })
    this.hasten()
    this.tick()
  }

  unwatch(onProgress: Watch["onProgress"]): void {
    this.#watches = this.#watches.filter((watch) => watch.onProgress !== onProgress)
  }

  /**
   * Called after the times of this node's writes were corrected. Replaces the awaited writes with the corrected ones.
   */
  replaceSuccessors(): void {
    this.#watches = this.#watches.map((watch) => ({
      ...watch,
      write: this.#collection.successor(watch.write),
      stableAt: new Map()
    }))
  }

  /** Resets the reporting interval to its normal length. */
  hasten(): void {
    this.#period = 1
    this.#intervalsWithoutProgress = 0
  }

  /** Runs once per `stabilityInterval`. */
  tick(): void {
    const { now, settings: { stabilityInterval } } = this.#context
    // allow a tolerance of a quarter interval, because several timer delays can add up to slightly less than the full
    // period
    if (!this.isInterested || now < this.#tickedAt + (this.#period - 0.25) * stabilityInterval) return
    this.#updatePeriod()
    this.#tickedAt = now
    const { isTracker, others } = this.#selectTrackers()
    const asked = this.#nextWrites()
    for (const { address, id } of others) this.#report(id, address, this.#isWaiting, asked)
    if (isTracker) this.#requestReports(others)
  }

  #updatePeriod(): void {
    const { entries, writes } = this.#collection
    const progress = `${this.#watches.length} ${entries.tombstones.size} ${writes.committed.hash}`
    this.#intervalsWithoutProgress = progress === this.#progress ? this.#intervalsWithoutProgress + 1 : 0
    this.#progress = progress
    this.#period = this.#intervalsWithoutProgress < patience ? 1 : Math.min(maxPeriod, this.#period * 2)
  }

  /** Returns whether this node is one of the two trackers. `others` are the trackers other than this node. */
  #selectTrackers(): { readonly isTracker: boolean; readonly others: ReadonlyArray<Member> } {
    const { members, node, now, settings: { stabilityInterval } } = this.#context
    let first: Member | undefined
    let second: Member | undefined
    for (const member of members.all) {
      if (member.deadSince !== undefined) continue
      if (now - (this.#absent.get(member.id) ?? -Infinity) < absentIntervals * stabilityInterval) continue
      if (first === undefined || member.id < first.id) {
        second = first
        first = member
      } else if (second === undefined || member.id < second.id) second = member
    }
    if (first === undefined) return { isTracker: true, others: [] }
    return second === undefined || node.id < second.id
      ? { isTracker: true, others: [first] }
      : { isTracker: false, others: [first, second] }
  }

  // ---------------------------------------------------------------------------
  // as a tracker
  // ---------------------------------------------------------------------------

  #requestReports(trackers: ReadonlyArray<Member>): void {
    const { members, node, now, settings: { stabilityInterval } } = this.#context
    for (const member of members.all) {
      if (member.deadSince !== undefined) continue
      const { interested, receivedAt } = this.#tracker.lastReport(member)
      // interested members and the other tracker send reports on their own, so ask them only if a report is overdue
      const periods = interested || trackers.includes(member) ? 1.75 : 0.75
      if (now - receivedAt <= periods * this.#period * stabilityInterval) continue
      node.send(member.address, { _tag: "StabilityRequest", collection: this.#collection.name })
    }
    this.#evaluate()
  }

  /** If this node is a tracker, applies the local tracker's results to the awaited writes and the tombstones. */
  #evaluate(): void {
    if (!this.#selectTrackers().isTracker) return
    for (const write of this.#oldestWatched()) this.#judge(write, this.#verdictOf(write), this.#context.node.id)
    const { entries, writes } = this.#collection
    if (entries.tombstones.size > 0) {
      this.#collectTombstones([{ time: this.#tracker.stableTime(), versions: writes.committed }])
    }
  }

  #verdictOf(write: Dot): Verdict {
    const { key } = write.replica
    return { until: this.#tracker.stableTimeOf(key), ...this.#tracker.lagging(key, write) }
  }

  /** Receives a report. Returns the answer, if the report needs one. */
  receiveReport(member: Member, report: Of<"StabilityReport">): Message | undefined {
    const { members, now, settings: { stabilityInterval } } = this.#context
    const received = this.#tracker.receive(member, report)
    if (report.incarnation === undefined) {
      if (this.#trackers.delete(member.id)) this.#trackerIsAbsent(member.id)
      this.#absent.set(member.id, now)
      return undefined
    }
    this.#absent.delete(member.id)
    if (received === "Refused") return undefined
    if (report.interested === true) {
      if (this.#interestUntil < now) this.hasten()
      this.#interestUntil = now + 2 * maxPeriod * stabilityInterval
    }
    const head = {
      _tag: "StabilityAnswer",
      collection: this.#collection.name,
      incarnation: this.#collection.replica.incarnation,
      number: report.number,
      members: members.hash
    } as const
    if (received === "Partial") return { ...head, again: true }
    const stable = this.#tracker.stableTime()
    const asked = report.asked === undefined ? undefined : this.#answerAsked(report.asked)
    if (this.isInterested) this.#evaluate()
    return {
      ...head,
      ...(isZero(stable) ? undefined : { stable: packTime(stable) }),
      ...(asked === undefined ? undefined : { asked })
    }
  }

  #answerAsked(packed: Uint8Array): Uint8Array | undefined {
    const writes = unpackAsked(packed, this.#collection.writes.observed)
    return writes &&
      packVerdicts(writes.map((write) => this.#verdictOf(write)), this.#context.node.maxDatagramSize - headSize)
  }

  // ---------------------------------------------------------------------------
  // as a member
  // ---------------------------------------------------------------------------

  /** Sends a report to a tracker that has asked for it. */
  report(to: Member): void {
    this.#report(to.id, to.address, this.#isWaiting, this.#nextWrites())
  }

  #trackerOf(id: string): Tracker {
    const known = this.#trackers.get(id)
    if (known !== undefined) return known
    const tracker: Tracker = {
      incarnation: undefined,
      confirmed: new VersionVector(),
      pending: undefined,
      refused: 0,
      stable: undefined
    }
    this.#trackers.set(id, tracker)
    return tracker
  }

  #report(id: string, to: Address, interested: boolean, asked: ReadonlyArray<Dot>): void {
    const { members, node } = this.#context
    const { entries, name, refused, replica, tombstones, writes: { committed }, writes } = this.#collection
    const tracker = this.#trackerOf(id)
    this.#number = (this.#number + 1) >>> 0
    tracker.pending = { number: this.#number, versions: committed.clone(), asked }
    const changed = [...committed.rows()].filter((row) => isAfter(row, tracker.confirmed.get(row.replica.key)))
    const outOfOrder = writes.outOfOrder(tombstones.oldest)
    const dead = entries.tombstones.size > 0 ? this.#deadMembers() : undefined
    const message: Message = {
      _tag: "StabilityReport",
      collection: name,
      memberIncarnation: members.incarnation,
      incarnation: replica.incarnation,
      number: this.#number,
      versions: packDots(changed, committed.floor),
      clock: packTime(this.#collection.clock()),
      ...(outOfOrder === undefined ? undefined : { outOfOrder: packTime(outOfOrder) }),
      ...(tracker.confirmed.size > 0 ? { partial: true } : undefined),
      ...(interested ? { interested } : undefined),
      ...(refused === tracker.refused ? undefined : { refusing: true }),
      ...(asked.length === 0 ? undefined : { asked: packDots(asked) }),
      ...(dead === undefined ? undefined : { dead })
    }
    tracker.refused = refused
    const size = headSize + name.length + message.versions.length + (message.asked?.length ?? 0) + (dead?.length ?? 0)
    if (size <= node.maxDatagramSize) return node.send(to, message)
    this.#context.node.request(to, message, (answer) => {
      const from = members.get(id)
      if (from === undefined || from.deadSince !== undefined) return
      if (answer?._tag === "StabilityAnswer") this.receiveAnswer(from, answer)
      // the tracker has not opened the collection
      else if (answer?._tag === "StabilityReport") this.receiveReport(from, answer)
    })
  }

  /** Returns the packed names of dead members that may return. */
  #deadMembers(): Uint8Array | undefined {
    const { members, now, settings: { maxTombstoneAge } } = this.#context
    const names: Array<Uint8Array> = []
    for (const { deadSince, id } of members.all) {
      if (deadSince === undefined || now - deadSince >= maxTombstoneAge) continue
      names.push(toUtf8(id))
      if (names.length === maxDead) break
    }
    if (names.length === 0) return undefined
    const writer = new Writer(names.reduce((size, name) => size + sizeOf(name), 0))
    for (const name of names) writer.bytes(name)
    return writer.done()
  }

  /** Returns the oldest awaited write of each replica. */
  #oldestWatched(): ReadonlyArray<Dot> {
    const oldest = new Map<string, Dot>()
    for (const { write } of this.#watches) {
      const other = oldest.get(write.replica.key)
      if (other === undefined || isAfter(other, write)) oldest.set(write.replica.key, write)
    }
    return [...oldest.values()]
  }

  /**
   * Returns the awaited writes for the next report. If there are too many for one report, successive reports rotate
   * through them.
   */
  #nextWrites(): ReadonlyArray<Dot> {
    const all = this.#oldestWatched()
    if (all.length <= maxAsked) return all
    const first = this.#nextAsked % all.length
    this.#nextAsked = first + maxAsked
    return [...all.slice(first), ...all.slice(0, first)].slice(0, maxAsked)
  }

  /** Handles a tracker's answer to a report. */
  receiveAnswer(from: Member, answer: Of<"StabilityAnswer">): void {
    const tracker = this.#trackers.get(from.id)
    const pending = tracker?.pending
    if (tracker === undefined || pending?.number !== answer.number) return
    tracker.pending = undefined
    // a restarted tracker has lost all reports before the last one
    const isSame = tracker.incarnation === undefined || tracker.incarnation === answer.incarnation
    tracker.confirmed = isSame && answer.again !== true ? pending.versions : new VersionVector()
    tracker.incarnation = answer.incarnation
    const hasSameMembers = this.#context.members.hash.every((byte, index) => byte === answer.members[index])
    tracker.stable = hasSameMembers && answer.stable !== undefined
      ? { time: unpackTime(answer.stable), versions: pending.versions }
      : undefined
    const { isTracker, others } = this.#selectTrackers()
    if (isTracker) return
    if (answer.asked !== undefined) {
      const verdicts = unpackVerdicts(answer.asked, pending.asked.length)
      if (verdicts === undefined) this.#collection.refuseMalformed(from.id)
      verdicts?.forEach((verdict, index) =>
        // If the tracker's member list differs from this node's, the tracker's stable time may be wrong. In that case,
        // use only the list of lagging members.
        this.#judge(pending.asked[index]!, hasSameMembers ? verdict : { ...verdict, until: zero }, from.id)
      )
    }
    const stable = others.map(({ id }) => this.#trackers.get(id)?.stable)
    if (stable.every((each) => each !== undefined)) this.#collectTombstones(stable)
  }

  /** Removes the tombstones that are stable according to the answers of all trackers. */
  #collectTombstones(answers: ReadonlyArray<NonNullable<Tracker["stable"]>>): void {
    const { now, settings: { stabilityInterval } } = this.#context
    // collect at most twice per interval, because checking all tombstones after every report would take too long
    if (answers.some(({ time }) => isZero(time)) || now - this.#collectedAt < stabilityInterval / 2) return
    this.#collectedAt = now
    const { tombstones } = this.#collection
    tombstones.collect((tombstone) =>
      answers.every(({ time, versions }) =>
        !isAfter(tombstone, time) && versions.covers(tombstone.versioned.replica.key, tombstone)
      ) && tombstones.isSettled(tombstone)
    )
  }

  /**
   * Applies the result of a tracker to the awaited writes of a replica. If this node is a tracker itself, its own
   * result is enough.
   */
  #judge(write: Dot, { count, lacking, until }: Verdict, tracker: string): void {
    const { members: { version }, node } = this.#context
    const { committed } = this.#collection.writes
    const { others } = this.#selectTrackers()
    const stable = new Set<Watch>()
    for (const watch of this.#watches) {
      const { replica: { key } } = watch.write
      if (key !== write.replica.key) continue
      const isStable = !isAfter(watch.write, until) && committed.covers(key, watch.write)
      if (isStable) watch.stableAt.set(tracker, version)
      if (isStable && (tracker === node.id || others.every(({ id }) => watch.stableAt.get(id) === version))) {
        stable.add(watch)
      } else if (!isStable && !isAfter(watch.write, write)) this.#notify(watch, { isStable, count, lacking })
    }
    if (stable.size === 0) return
    this.#watches = this.#watches.filter((watch) => !stable.has(watch))
    for (const watch of stable) this.#notify(watch, { isStable: true, count: 0, lacking: [] })
  }

  #trackerIsAbsent(node: string): void {
    const progress: Progress = { isStable: false, count: undefined, lacking: [{ node, why: "NotHeld" }] }
    for (const watch of this.#watches) this.#notify(watch, progress)
  }

  #notify(watch: Watch, progress: Progress): void {
    const { count, isStable, lacking } = progress
    const last = `${isStable} ${count} ${lacking.map(({ node, why }) => `${node} ${why}`).join()}`
    if (last === watch.last) return
    watch.last = last
    this.#context.node.defer(() => watch.onProgress(progress))
  }
}

/** Returns the report that a node sends if it has not opened the collection. */
export const reportNotOpen = (collection: string, { members }: ReplicaContext): Message => ({
  _tag: "StabilityReport",
  collection,
  memberIncarnation: members.incarnation,
  number: 0,
  versions: packDots([]),
  clock: packTime(zero)
})

// -----------------------------------------------------------------------------
// lists
// -----------------------------------------------------------------------------

const unpackAsked = (bytes: Uint8Array, known: VersionVector): ReadonlyArray<Dot> | undefined =>
  attempt(bytes, (reader) => {
    reader.time()
    const asked: Array<Dot> = []
    while (!reader.isAtEnd && asked.length < maxAsked) {
      const replica = readReplicaId(reader, known)
      asked.push({ replica, ...reader.time() })
    }
    return asked
  })

/** @param room number of bytes for the names of members */
const packVerdicts = (verdicts: ReadonlyArray<Verdict>, room: number): Uint8Array => {
  let left = room - verdicts.length * 16
  const writer = new Writer()
  for (const { count, lacking, until } of verdicts) {
    const named = lacking.map(({ node, why }) => ({ name: toUtf8(node), why: lags.indexOf(why) })).filter(
      ({ name }) => {
        left -= name.length + 3
        return left >= 0
      }
    )
    writer.time(until).number(count).number(named.length)
    for (const { name, why } of named) writer.bytes(name).byte(why)
  }
  return writer.done()
}

const unpackVerdicts = (bytes: Uint8Array, most: number): ReadonlyArray<Verdict> | undefined =>
  attempt(bytes, (reader) => {
    const verdicts: Array<Verdict> = []
    while (!reader.isAtEnd && verdicts.length < most) {
      const until = reader.time()
      const count = reader.number()
      const names = Math.min(reader.number(), maxNamed)
      const lacking: Array<LaggingMember> = []
      for (let i = 0; i < names; i++) {
        const node = fromUtf8(reader.bytes())
        const why = lags[reader.byte()]
        if (node !== undefined && why !== undefined) lacking.push({ node, why })
      }
      verdicts.push({ until, count, lacking })
    }
    return verdicts
  })
