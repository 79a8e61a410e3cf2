/**
 * Garbage collection of tombstones, and the rules that keep deleted keys from returning.
 *
 * **Why deleted keys do not return.** For each replica, the version vector V (`writes.observed`) contains the time up
 * to which this node has observed *all* writes. A write counts as observed if the node has it, has a later write to the
 * same key, or has already removed the key's tombstone. The watermark W is the time of the latest removed tombstone.
 * Three conditions together identify a deleted write ({@link TombstoneCollector.isDeleted}): V covers the write, the
 * write is not later than W, and this node has no entry for the key. This rule is correct even if a node was absent for
 * a long time. The rule never applies to a write that this node has not observed.
 *
 * 1. A node does not accept a write that it recognizes as deleted. If a peer sends such a write in a session, the node
 *    *reports the delete*: it answers with a tombstone that has the same version as the write. Other tombstones never
 *    have the version of an existing write.
 * 2. A node drops an entry after two members have reported it as deleted, because a single member can be faulty. In a
 *    cluster of two, no other member can confirm the report, so the node trusts its peer. Dropped entries can be
 *    restored until the retention period ends (`droppedEntries.ts`).
 * 3. If a peer still sends the entry after some time, no second member has confirmed the delete. If this node remembers
 *    the tombstone, it writes the tombstone again. It uses the original time, so that later writes still win. A node
 *    that has forgotten the tombstone accepts the entry, because the node itself may be wrong.
 * 4. A peer may send an entry that is new to this node, but that a third member reports having observed. The entry was
 *    probably deleted. This node then waits for some time, so that the other two members can find out whether it was
 *    deleted ({@link TombstoneCollector.isDoubtful}).
 *
 * **When tombstones are removed.** A node removes a tombstone at the age of `maxTombstoneAge`, or earlier if the map is
 * full. It asks no other member. Because of the rules above, the removal is safe on one condition: V must cover the
 * writes that the tombstone has replaced ({@link TombstoneCollector.isSettled}). Any other tombstone stays until the
 * retention period ends or the map is full. A full map would otherwise refuse entries, and V could never advance.
 *
 * A tombstone does not name the write that it has replaced, so a node that never had this write cannot check the
 * condition. Each node therefore remembers the times of its latest removed tombstones, but only in memory. An earlier
 * write to such a key counts as deleted, as if the tombstone were still there.
 *
 * **Why a single member cannot delete entries by false reports.** This node uses V to decide which entries it reports
 * as deleted. V advances only when this node receives writes, or when a second member confirms a peer's version vector
 * (`ObservedWrites.confirm`, which also names the exceptions). A version vector never causes this node to drop an entry
 * of its own. The watermark W alone deletes nothing, and is never in the future.
 *
 * **A map with writers keeps its tombstones**, and uses none of these rules. An old write has a valid signature
 * forever. Without the signed tombstone, members that are not writers would decide whether the write was deleted.
 */
import { RecentMap } from "../base/recentMap.ts"
import type { ReplicaContext } from "./context.ts"
import { DroppedEntries } from "./droppedEntries.ts"
import { packEntry, packRecord, unpackEntry, unpackRecord, type VersionedValue } from "./encoding.ts"
import { type Entries, idOf, isNewer, type StoredEntry } from "./entries.ts"
import type { CollectionLimits, DroppedEntry } from "./model.ts"
import type { ObservedWrites } from "./observedWrites.ts"
import type { Persistence } from "./persistence.ts"
import { atMillis, earlier, isAfter, isZero, later, type Time, timeOf, zero } from "./timestamp.ts"
import type { Dot } from "./versionVector.ts"

/**
 * If a peer still sends a deleted entry after this number of anti-entropy intervals, the node deletes the key again.
 */
const deleteAgainAfter = 5

/** Number of anti-entropy intervals for which a node does not accept entries that were probably deleted. */
const doubtTime = 15

/** Maximum number of peers in `#offering`, and in `#doubted`. */
const maxDisagreeing = 1024

/** Maximum number of removed tombstones whose times are kept. */
const maxCollected = 65_536

/** Maximum number of tombstones that a sweep removes in one step, which takes a few milliseconds. */
const maxSwept = 2048

/** The fraction of tombstones that a full map removes at a time. */
const earlyShare = 1 / 4

/** How long a full map waits before it tries again after finding no removable tombstone, in milliseconds. */
const earlyPause = 1000

/** Normally all members remove an expired entry within this number of milliseconds. */
const collectionTime = 10_000

/** The parts of a collection that the collector uses. */
export interface Parts {
  readonly name: string
  readonly limits: CollectionLimits
  readonly keepsAll: boolean
  readonly entries: Entries
  readonly writes: ObservedWrites
  readonly persistence: Persistence | undefined
  /** Accepts a peer's entry that this node previously refused as deleted. */
  readonly accept: (id: string, entry: VersionedValue) => void
  /** Writes a tombstone with the time of an earlier delete. */
  readonly deleteAgain: (id: string, time: Time) => void
  /** Tells the application that an entry was dropped. */
  readonly onDropped: (key: Uint8Array) => void
}

interface Disagreement {
  readonly since: number
  readonly last: number
}

export class TombstoneCollector {
  /**
   * The time of the latest removed tombstone. Tombstones removed by other members also count, if this node has adopted
   * those members' version vectors.
   */
  watermark: Time = zero
  /** Number of times that this node has removed tombstones. */
  collected = 0
  /** Number of entries from peers that this node has postponed to a later session. */
  postponed = 0
  /** Entries that were dropped because others reported them as deleted. */
  readonly dropped: DroppedEntries
  readonly #context: ReplicaContext
  readonly #parts: Parts
  /** Peers that still send entries which were deleted at this node. */
  readonly #offering = new RecentMap<string, Disagreement>(maxDisagreeing)
  /** Peers that send entries which were probably deleted. */
  readonly #doubted = new RecentMap<string, Disagreement>(maxDisagreeing)
  /** The times of the tombstones that this node has removed most recently, indexed by entry key. */
  readonly #tombstones = new RecentMap<string, Time>(maxCollected)
  #foundNothingAt = -Infinity
  #sweptCutoff = -Infinity
  /** Number of entries dropped in this step, grouped by the member whose report caused the drop. */
  #drops = new Map<string, number>()

  constructor(context: ReplicaContext, parts: Parts) {
    this.#context = context
    this.#parts = parts
    this.dropped = new DroppedEntries(parts.limits)
  }

  /** Whether the collection never removes a tombstone. */
  get keepsAll(): boolean {
    return this.#parts.keepsAll
  }

  /** The retention cutoff: entries that were dropped before this time are removed for good. */
  get oldest(): Time {
    return this.#context.clock.ago(this.#context.settings.retention)
  }

  // ---------------------------------------------------------------------------
  // deleted entries from peers
  // ---------------------------------------------------------------------------

  /**
   * Returns whether a write was deleted at this node, and its tombstone was removed. Call it only for a write that
   * would replace the entry of the key, if there is one.
   */
  isDeleted(id: string, write: VersionedValue): boolean {
    if (this.keepsAll) return false
    const dropped = this.dropped.get(id)
    if (dropped !== undefined && !isNewer(write, dropped.entry)) return true
    if (this.#remembersDelete(id, write)) return true
    return !isAfter(write, this.watermark) && this.#parts.writes.observed.covers(write.replica.key, write)
  }

  #remembersDelete(id: string, write: Time): boolean {
    const tombstone = this.#tombstones.get(id)
    // an entry is later than the delete, even if its time is earlier after the correction of a clock
    return tombstone !== undefined && isAfter(tombstone, write) && this.#parts.entries.get(id) === undefined
  }

  /** Returns whether an entry from a peer was probably deleted, although this node has never observed it. */
  isDoubtful(key: Uint8Array, entry: VersionedValue, peer: string): boolean {
    if (this.keepsAll) return false
    const { entries, writes } = this.#parts
    if (entry.value === undefined || isAfter(entry, this.watermark) || entries.get(idOf(key)) !== undefined) {
      return false
    }
    if (writes.observed.covers(entry.replica.key, entry) || !writes.isReported(entry, peer)) return false
    return this.#duration(this.#doubted, peer) < doubtTime * this.#context.settings.antiEntropyInterval
  }

  /**
   * Records that a peer has sent an entry that seems to be deleted. Returns how long the peer has kept sending such
   * entries, in milliseconds.
   */
  #duration(disagreeing: Map<string, Disagreement>, peer: string): number {
    const { now, settings: { antiEntropyInterval } } = this.#context
    const former = disagreeing.get(peer)
    // allow long pauses, because in a large cluster the same two nodes compare their data only rarely
    const since = former !== undefined && now - former.last < 100 * antiEntropyInterval ? former.since : now
    disagreeing.set(peer, { since, last: now })
    return now - since
  }

  /**
   * Handles a peer's entry that this node has already deleted. The session reports the delete to the peer, which acts
   * on the report only if a second member confirms it.
   */
  offered(key: Uint8Array, entry: VersionedValue, peer: string): "Deleted" | "New" {
    // no report is necessary, because the entry has expired at the peer as well
    if (entry.value === undefined) return "Deleted"
    const id = idOf(key)
    const intervals = this.#duration(this.#offering, peer) / this.#context.settings.antiEntropyInterval
    if (this.#remembersDelete(id, entry)) {
      // making room can change the remembered times
      const time = this.#tombstones.get(id)!
      if (intervals >= deleteAgainAfter && this.overflow(undefined, key.length, 0) === undefined) {
        this.#parts.deleteAgain(id, time)
      }
      return "Deleted"
    }
    const held = this.#parts.entries.get(id)
    if (intervals < doubtTime || this.overflow(held, key.length, entry.value.length) !== undefined) return "Deleted"
    this.#parts.accept(id, entry)
    return "New"
  }

  /** Returns the report that an entry was deleted. The report is a tombstone with the version of the entry. */
  reportOf(bytes: Uint8Array): Uint8Array {
    const { key, record } = unpackEntry(bytes)!
    const deleted = unpackRecord(record, this.#parts.writes.observed)!
    return packEntry(key, packRecord({ ...deleted, value: undefined, lifetime: undefined, proof: undefined }))
  }

  /** Handles a report that one of this node's entries was deleted. `from` is the member that has sent the report. */
  reported(entry: StoredEntry, from: string): "Postponed" | "Known" {
    const { members } = this.#context
    if (!members.areIndependent(entry.details.deletedBy ?? from, from) && !members.isOnlyPeer(from)) {
      entry.setDetails({ deletedBy: from })
      return this.postpone()
    }
    this.#drop(entry, from)
    return "Known"
  }

  /**
   * Postpones the decision about an entry to a later session. Until then, neither node takes over the version vector of
   * the other.
   */
  postpone(): "Postponed" {
    this.postponed = (this.postponed + 1) >>> 0
    return "Postponed"
  }

  #drop(entry: StoredEntry, reporter: string): void {
    const { id, key, versioned: { counter, lifetime, millis, replica, value } } = entry
    const { persistence } = this.#parts
    const at = atMillis(this.#context.clock.now)
    for (const removed of this.dropped.add({ id, key, entry: { counter, lifetime, millis, replica, value }, at })) {
      persistence?.note(removed.id, removed.key)
    }
    this.#remove(entry)
    this.raiseWatermark(entry)
    this.#drops.set(reporter, (this.#drops.get(reporter) ?? 0) + 1)
    this.#parts.onDropped(key)
  }

  /** Returns the dropped entries that have not expired. */
  *restorable(): Iterable<DroppedEntry> {
    for (const { entry: { counter, lifetime, millis, replica, value }, key } of this.dropped.all()) {
      const timeToLive = lifetime === undefined ? undefined : Math.floor(lifetime.expiresAt - this.#context.now)
      if (timeToLive !== undefined && timeToLive <= 0) continue
      const version = { timestamp: { millis, counter, node: replica.node }, incarnation: replica.incarnation }
      yield { key, value, state: undefined, version, timeToLive }
    }
  }

  /** Returns the number of entries dropped in this step, grouped by the member whose report caused the drop. */
  takeDrops(): ReadonlyMap<string, number> {
    const drops = this.#drops
    if (drops.size > 0) this.#drops = new Map()
    return drops
  }

  // ---------------------------------------------------------------------------
  // collecting
  // ---------------------------------------------------------------------------

  /**
   * Returns whether a tombstone can be removed safely. Removal is safe if this node would still recognize the entry as
   * deleted when a peer sends it again.
   */
  isSettled(tombstone: StoredEntry): boolean {
    const { replica } = tombstone.versioned
    return this.#parts.writes.observed.covers(replica.key, tombstone) &&
      this.unobserved(tombstone.details.replaced) === undefined
  }

  /** Returns the given write if this node has received it out of order. Otherwise returns undefined. */
  unobserved(write: Dot | undefined): Dot | undefined {
    if (write === undefined || this.#parts.writes.observed.covers(write.replica.key, write)) return undefined
    return { ...timeOf(write), replica: write.replica }
  }

  /**
   * Removes the tombstones for which `canGo` returns true, at most `limit` of them. The oldest are removed first.
   * Returns the number of removed tombstones.
   */
  collect(canGo: (tombstone: StoredEntry) => boolean, limit = Infinity): number {
    if (this.keepsAll) return 0
    let count = 0
    for (const tombstone of this.#parts.entries.tombstones.values()) {
      if (count >= limit) break
      if ((tombstone.lifetime?.settledAt ?? 0) > this.#context.now || !canGo(tombstone)) continue
      this.watermark = timeOf(later(this.watermark, tombstone))
      // remember the delete, unless the entry has expired and so has every entry that it replaced
      if (tombstone.lifetime === undefined || tombstone.lifetime.hidesLasting || !this.isSettled(tombstone)) {
        this.#tombstones.set(tombstone.id, timeOf(tombstone))
      }
      this.#remove(tombstone)
      count++
    }
    if (count > 0) {
      this.raiseWatermark(this.watermark)
      this.#context.emit({ _tag: "TombstonesCollected", collection: this.#parts.name, count })
    }
    return count
  }

  /** Removes the tombstone of an expired entry, because a peer has already removed it. */
  collectExpired(tombstone: StoredEntry): void {
    if (!this.isSettled(tombstone)) return
    if (tombstone.lifetime?.hidesLasting === true) this.#tombstones.set(tombstone.id, timeOf(tombstone))
    this.#remove(tombstone)
    this.raiseWatermark(tombstone)
  }

  /**
   * Returns whether an entry expired more than `collectionTime` ago. By then, all members should have removed the
   * entry. If a member still has the entry, this node reports it as deleted.
   */
  isLongExpired({ lifetime, millis }: VersionedValue): boolean {
    return lifetime !== undefined && millis + lifetime.timeToLive + collectionTime < this.#context.clock.now
  }

  #remove(entry: StoredEntry): void {
    this.#parts.entries.remove(entry)
    this.#parts.persistence?.note(entry.id, entry.key)
  }

  /**
   * Corrects the times that are in the future, because they would make later writes look deleted.
   *
   * @param ahead number of milliseconds by which the clock was ahead
   */
  restamp(ahead: number): void {
    const now = atMillis(this.#context.clock.now)
    this.watermark = timeOf(earlier(this.watermark, now))
    for (const [id, { millis }] of [...this.#tombstones]) {
      if (millis > now.millis) this.#tombstones.set(id, earlier(atMillis(millis - ahead), now))
    }
  }

  /** Records that a tombstone with this time was removed. */
  raiseWatermark(time: Time): void {
    this.watermark = timeOf(later(this.watermark, time))
    this.collected = (this.collected + 1) >>> 0
  }

  /**
   * Returns the limit that a new value would exceed, or undefined if it fits. A full map first removes tombstones
   * early.
   */
  overflow(entry: StoredEntry | undefined, keySize: number, valueSize: number): "keys" | "bytes" | undefined {
    const { entries } = this.#parts
    let what = entries.overflow(entry, keySize, valueSize)
    while (what !== undefined && this.makeRoom()) what = entries.overflow(entry, keySize, valueSize)
    return what
  }

  /** Removes some tombstones early, to make room in a full map. Returns `false` if none can be removed. */
  makeRoom(): boolean {
    const { now } = this.#context
    const { size } = this.#parts.entries.tombstones
    if (size === 0 || now < this.#foundNothingAt + earlyPause) return false
    const limit = Math.min(Math.ceil(size * earlyShare), maxCollected)
    if (this.collect((tombstone) => this.isSettled(tombstone), limit) > 0) return true
    if (this.collect(() => true, limit) > 0) return true
    this.#foundNothingAt = now
    return false
  }

  /**
   * Removes old tombstones, as well as dropped entries whose retention period has ended. Checking all tombstones is
   * expensive, so the function does nothing until the cutoff moves.
   */
  sweep(): void {
    const { now, settings: { maxTombstoneAge } } = this.#context
    const cutoff = this.cutoff()
    if (cutoff === this.#sweptCutoff) return
    this.#sweptCutoff = cutoff
    const { oldest } = this
    if (isZero(oldest)) return
    for (const { id, key } of this.dropped.expire(oldest, now)) this.#parts.persistence?.note(id, key)
    // the second condition selects the same expired entries at all nodes, whenever they sweep
    const isOld = ({ lifetime, millis }: StoredEntry) =>
      millis < cutoff && millis + (lifetime?.timeToLive ?? 0) < cutoff + maxTombstoneAge
    this.#collectInSteps((tombstone) => isOld(tombstone) && (isAfter(oldest, tombstone) || this.isSettled(tombstone)))
  }

  #collectInSteps(canGo: (tombstone: StoredEntry) => boolean): void {
    if (this.collect(canGo, maxSwept) === maxSwept) this.#context.node.setTimer(1, () => this.#collectInSteps(canGo))
  }

  /**
   * Returns the Unix time before which tombstones are old. It moves in steps that all nodes share, so that their
   * replicas stay equal. A node whose clock is behind follows the watermark of its peers, by at most two steps.
   */
  cutoff(): number {
    const { clock, settings: { maxTombstoneAge } } = this.#context
    const step = maxTombstoneAge / 8
    const own = Math.floor(clock.ago(maxTombstoneAge).millis / step)
    const ofPeers = Math.floor(this.watermark.millis / step) + 1
    return step * Math.min(Math.max(own, ofPeers), own + 2)
  }
}
