/**
 * The state of a collection: its entries, the writes that this node has observed, and the merge rules for writes from
 * peers.
 *
 * Each process writes as a *replica* with its own id, which consists of the node's name and an incarnation. A write
 * reaches this node in a rumor (`receiveRumor`), or, if the rumor was lost, in an anti-entropy session
 * (`receiveEntry`). In a map, the later of two writes to a key wins. In a CRDT, the two states are merged.
 *
 * Two situations need more than that:
 *
 * - **A deleted entry returns.** A peer that has missed a delete sends the old entry, after this node has removed the
 *   tombstone. This node recognizes the entry as deleted (`../deletes/tombstoneCollector.ts`), and the peer gets a
 *   *report*: a tombstone with exactly the version of the entry. The *watermark* is the time of the latest removed
 *   tombstone.
 * - **This node's clock was wrong.** For example, the clock was an hour ahead, and the peers refuse the node's writes.
 *   When the node finds out, it writes these entries again with corrected times, under a new replica id
 *   (`rewriteTimestamps`).
 */
import type { State } from "../../../crdt/state.ts"
import type { States } from "../../../crdt/states.ts"
import { toUtf8 } from "../../../internal/bytes.ts"
import { fnv1a } from "../../../internal/hash.ts"
import { next } from "../../../internal/hybridLogicalClock.ts"
import { RecentMap } from "../../../internal/recentMap.ts"
import { Lag } from "../antiEntropy/lag.ts"
import { atMillis, earlier, isAfter, isZero, later, type Time, timeOf, zero } from "../clock/timestamp.ts"
import type { ReplicaContext } from "../context.ts"
import { TombstoneCollector } from "../deletes/tombstoneCollector.ts"
import type { CollectionKind, CollectionLimits, Entry, Refusal, Version } from "../model.ts"
import { Persistence } from "../store/persistence.ts"
import { ObservedWrites } from "../versions/observedWrites.ts"
import { VectorPruning } from "../versions/vectorPruning.ts"
import {
  type Dot,
  type KnownReplicas,
  type ReplicaId,
  replicaId,
  replicaKey,
  VersionVector
} from "../versions/versionVector.ts"
import {
  type BatchedWrite,
  unpackBatch,
  unpackDropped,
  unpackEntry,
  unpackRecord,
  unpackRemembered,
  type VersionedValue
} from "./encoding.ts"
import { Change, Entries, entryOf, idOf, isNewer, isSameVersion, type StoredEntry } from "./entries.ts"
import type { Lifetime } from "./expiry.ts"
import { Retirement } from "./retirement.ts"
import { WriteBatch } from "./writeBatch.ts"

/**
 * The result of receiving an entry. `Deleted`: the entry was deleted before, and this node has already removed its
 * tombstone. `Postponed`: this node does not know yet whether the entry was deleted, and a later session decides.
 */
export type Received = "New" | "Known" | "Deleted" | "Postponed" | "Refused" | "Malformed"

/** Maximum number of entries in `#successors`. */
const maxSuccessors = 16

/** Upper bound for the size of a rumor without its batch and its names, in bytes. */
const rumorOverhead = 96

/** Maximum number of entries that expire in one step. */
const maxExpired = 1024

export interface CollectionStateOptions {
  readonly name: string
  readonly kind: CollectionKind
  readonly limits: CollectionLimits
  readonly isDurable: boolean
  /** The incarnation of this node's replica. */
  readonly incarnation: number
  /**
   * Maximum size of a merged state, in bytes. This limit is higher than `maxValueSize`, so that states that each grew
   * to `maxValueSize` during a partition can still be merged.
   */
  readonly maxMergedSize: number
  readonly publish: (batch: Uint8Array) => void
}

export class CollectionState {
  readonly name: string
  readonly nameHash: number
  readonly kind: CollectionKind
  readonly limits: CollectionLimits
  readonly entries: Entries
  readonly writes: ObservedWrites
  readonly pruning: VectorPruning
  readonly tombstones: TombstoneCollector
  readonly persistence: Persistence | undefined
  /** Local writes waiting to be published. */
  readonly batch: WriteBatch
  /**
   * Decides when this node can remove the metadata of ended processes from a CRDT. Undefined unless the collection is a
   * CRDT.
   */
  readonly retirement: Retirement | undefined
  readonly lag = new Lag()
  /** The id of this node's replica, which is part of the version of each write. */
  replica: ReplicaId
  /** Number of entries from peers that this node has refused. */
  refused = 0
  refusedAt = -Infinity
  /** The entry that was changed last. */
  lastChanged: StoredEntry | undefined
  readonly #context: ReplicaContext
  readonly #maxMergedSize: number
  readonly #firstReplica: ReplicaId
  readonly #publish: (batch: Uint8Array) => void
  /**
   * For each replica id that {@link rewriteTimestamps} has replaced: the last write under the new id.
   *
   * The application may be waiting for a write under the former id to become *stable*, which means that all live
   * members have it. If that write is later than `after`, it was rewritten, and the application waits for the write in
   * this map instead.
   */
  readonly #successors = new RecentMap<string, Dot & { readonly after: Time }>(maxSuccessors)
  readonly #known: KnownReplicas = {
    replica: (key) => this.entries.writers.get(key) ?? this.writes.observed.replica(key)
  }
  #changes: Array<Entry> = []

  constructor(context: ReplicaContext, options: CollectionStateOptions) {
    const { incarnation, isDurable, kind, limits, name } = options
    const { id: node, maxDatagramSize } = context.node
    this.#context = context
    this.#maxMergedSize = options.maxMergedSize
    this.#publish = options.publish
    this.name = name
    this.nameHash = fnv1a(name)
    this.kind = kind
    this.limits = limits
    this.entries = new Entries(name, kind, limits, context.random, context.clock)
    this.writes = new ObservedWrites(isDurable)
    // The version vector has a row for each process that has written. Without its row, a late write of an ended process
    // can be mistaken for a deleted one, so a map with deletes keeps more of these rows. A durable map that has never
    // been compared with a peer keeps them too, even without deletes. Its node may be running alone on a copy of a
    // store, and may later delete a key and then meet the original cluster.
    const mayBeCopy = (): boolean => isDurable && this.entries.isMap && !this.pruning.hasCompared
    this.pruning = new VectorPruning(context, this.writes, () => this.hasDeletes || mayBeCopy())
    const onCommitted = (versions: VersionVector): void => {
      this.writes.committed = versions
    }
    this.persistence = isDurable ? new Persistence(onCommitted) : undefined
    this.tombstones = new TombstoneCollector(context, {
      name,
      limits,
      entries: this.entries,
      writes: this.writes,
      persistence: this.persistence,
      onDropped: (key) => this.#changes.push({ key, value: undefined, state: undefined, version: undefined })
    })
    this.retirement = kind._tag === "crdt" ? new Retirement(context, kind.states.hasCounters) : undefined
    this.#firstReplica = replicaId(node, incarnation)
    this.replica = this.#firstReplica
    const datagramRoom = maxDatagramSize - rumorOverhead - toUtf8(name).length - this.replica.bytes.length
    this.batch = new WriteBatch(datagramRoom, context.maxPayloadSize)
  }

  /** Whether this node or a peer has ever removed a tombstone. */
  get hasDeletes(): boolean {
    return !isZero(this.tombstones.watermark)
  }

  read(key: Uint8Array): Entry | undefined {
    const entry = this.entries.get(idOf(key))
    return entry === undefined ? undefined : entryOf(entry)
  }

  /** Returns the changes since the last call. */
  takeChanges(): ReadonlyArray<Entry> {
    const changes = this.#changes
    if (changes.length > 0) this.#changes = []
    return changes
  }

  versionOf({ counter, millis }: Time): Version {
    const { incarnation, node } = this.replica
    return { timestamp: { millis, counter, node }, incarnation }
  }

  // ---------------------------------------------------------------------------
  // writes of this node
  // ---------------------------------------------------------------------------

  /**
   * Writes a value. Writes a tombstone if `value` is undefined. The collection keeps the given arrays, so the caller
   * must not change them.
   */
  write(key: Uint8Array, value: Uint8Array | undefined, timeToLive: number | undefined): Time {
    const time = this.#context.clock.tick()
    const id = idOf(key)
    const former = this.entries.get(id)
    const after = former === undefined || this.#isOwn(former) ? former?.details.after : timeOf(former)
    const lifetime = lifetimeOf(timeToLive, this.#context.now)
    this.#put(id, versioned(time, this.replica, value, lifetime))
    if (after !== undefined) this.entries.get(id)!.setDetails({ after })
    this.recordWrite(time)
    return time
  }

  #isOwn({ replica }: StoredEntry): boolean {
    return replica?.key === this.replica.key
  }

  recordWrite(time: Time): void {
    this.writes.observed.raise(this.replica, time)
  }

  /**
   * Corrects the times of this node's writes after its clock was wrong. The writes keep their order, and get a new
   * replica id. Peers receive them by anti-entropy. Returns the last of the new times.
   *
   * If the clock was ahead, the function changes only the writes that other nodes refuse. If the clock was behind, the
   * function changes all writes of the current replica.
   *
   * @param ahead number of milliseconds by which the clock was ahead. Negative if it was behind
   */
  rewriteTimestamps(ahead: number): Time {
    const { clock } = this.#context
    const now = atMillis(clock.now)
    const { key, node } = this.replica
    const writes: Array<StoredEntry> = []
    for (const entry of this.entries.all()) {
      if (entry.replica?.node !== node) continue
      if (clock.tooFarAhead(entry) > 0 || (ahead < 0 && entry.replica.key === key)) writes.push(entry)
    }
    writes.sort((a, b) => isAfter(a, b) ? 1 : -1)
    let time = zero
    this.writes.lower(clock.maxTime, now)
    this.tombstones.rewriteTimestamps(ahead)
    this.#renew(now.millis)
    for (const entry of writes) {
      const { counter, details: { after = zero }, id, millis } = entry
      const { lifetime, value } = entry.versioned
      // a corrected write must still be later than the write that it replaced
      time = clock.tooFarAhead(after) > 0 ? time : later(time, after)
      // if the clock was behind, other members may already have the writes, so the new times must not be earlier
      if (ahead < 0) time = later(time, { counter, millis })
      time = next(time, Math.min(millis - ahead, now.millis))
      this.#put(id, versioned(time, this.replica, value, lifetime))
    }
    // Record one more write, which has no entry and is later than all corrected ones. A member that has observed it has
    // all corrected writes. So an application that waits for a former write to become stable now waits for this write
    // instead.
    time = next(time, now.millis)
    this.recordWrite(time)
    this.batch.restart(time)
    this.#successors.set(key, { after: ahead < 0 ? zero : now, replica: this.replica, ...time })
    return time
  }

  /**
   * Returns the write to watch when the application waits for `write` to become stable. The result is `write` itself,
   * unless {@link CollectionState.rewriteTimestamps} has changed its time.
   */
  successor(write: Dot): Dot {
    const successor = this.#successors.get(write.replica.key)
    return successor === undefined || !isAfter(write, successor.after) ? write : this.successor(successor)
  }

  // ---------------------------------------------------------------------------
  // entries from peers
  // ---------------------------------------------------------------------------

  /** Receives an entry from a peer in a session. The function copies the bytes that it keeps. */
  receiveEntry(bytes: Uint8Array, from: string): Received {
    const entry = unpackEntry(bytes)
    if (entry === undefined) return this.refuseMalformed(from)
    const { key, record } = entry
    if (this.kind._tag === "crdt") return this.#receiveState(key, record, from)
    const value = unpackRecord(record, this.#known, this.#context.now)
    if (value === undefined) return this.refuseMalformed(from)
    if (this.tombstones.mayBeDeleted(key, value, from)) return this.tombstones.postpone()
    return this.#receiveValue(key, value, from)
  }

  #receiveValue(key: Uint8Array, entry: VersionedValue, from: string): Received {
    const { replica, value } = entry
    const { clock } = this.#context
    const { maxKeySize, maxValueSize } = this.limits
    const valueSize = value?.length ?? 0
    if (key.length > maxKeySize || valueSize > maxValueSize) return this.#refuse("TooLarge", replica.node)
    const ahead = clock.tooFarAhead(entry)
    if (ahead > 0) return this.#refuse("ClockAhead", replica.node, ahead)
    clock.follow(entry)
    const id = idOf(key)
    const held = this.entries.get(id)
    if (held !== undefined) {
      const isSame = isSameVersion(entry, held.versioned)
      if (isSame) {
        const isReport = value === undefined && entry.lifetime === undefined
        if (isReport && !held.isTombstone) return this.#receiveReport(held, from)
        if (isReport && held.lifetime !== undefined) this.tombstones.collectExpired(held)
        // nothing to do for an entry with a time to live, because each node expires it independently
        if (held.lifetime !== undefined || entry.lifetime !== undefined) return "Known"
      }
      if (!isNewer(entry, held.versioned) && (isSame || !this.#isFromFuture(held.versioned))) return "Known"
    }
    if (this.tombstones.isDeleted(id, entry)) {
      return value === undefined && !this.tombstones.isLongExpired(entry) ? "Known" : "Deleted"
    }
    if (held === undefined && value === undefined && this.tombstones.skip(id, entry)) return "Known"
    if (this.tombstones.overflow(held, key.length, valueSize) !== undefined) return this.#refuse("Full", replica.node)
    this.#put(id, this.#present(entry))
    return "New"
  }

  /**
   * Handles a peer's report that an entry was deleted, usually by dropping the entry.
   *
   * The report is a mistake if this node wrote the entry while it was cut off from all peers for longer than the
   * retention. The peer cannot have known the entry, and takes it for deleted only because it is so old. In that case,
   * this node writes the entry again with a new time.
   */
  #receiveReport(held: StoredEntry, from: string): Received {
    if (!this.#isOwn(held) || !this.pruning.isUnshared(held)) {
      this.tombstones.drop(held, from)
      return "Known"
    }
    const { key, lifetime, value } = held
    const timeToLive = lifetime && Math.max(1, Math.ceil(lifetime.expiresAt - this.#context.now))
    this.addToBatch({ time: this.write(key, value, timeToLive), key, value, timeToLive })
    return this.tombstones.postpone()
  }

  /**
   * Returns an entry whose remaining lifetime is at most its full time to live. If the entry has expired, the result
   * has no value.
   */
  #present(entry: VersionedValue): VersionedValue {
    const { now } = this.#context
    const { lifetime, value } = entry
    if (lifetime === undefined) return entry
    const { timeToLive } = lifetime
    const expiresAt = Math.min(lifetime.expiresAt, now + timeToLive)
    const hasExpired = value === undefined || expiresAt <= now
    return { ...entry, lifetime: { ...lifetime, expiresAt }, value: hasExpired ? undefined : value }
  }

  /**
   * Returns whether another node has written the entry with a clock that was far ahead. A write with an earlier time
   * may replace such an entry, because that node will write the entry again with the correct time.
   */
  #isFromFuture(entry: Dot): boolean {
    return entry.replica.node !== this.replica.node && this.#context.clock.isWrong(entry)
  }

  /** Receives a state or delta of a CRDT. */
  #receiveState(key: Uint8Array, bytes: Uint8Array, from: string): Received {
    if (this.kind._tag === "lww") return this.refuseMalformed(from)
    if (key.length > this.limits.maxKeySize || bytes.length > this.#maxMergedSize) return this.#refuse("TooLarge", from)
    const { states } = this.kind
    const state = states.decode(bytes)
    if (state === undefined) return this.refuseMalformed(from)
    const id = idOf(key)
    const held = this.entries.get(id)
    const merged = held === undefined ? state : this.#mergeStates(states, held.state, state)
    if (held !== undefined && states.mayLoseWrites(held.state, state)) {
      this.#context.emit({ _tag: "LateWrites", collection: this.name, peer: from })
    }
    if (merged === held?.state) return "Known"
    const isNearLimit = this.entries.overflow(held, key.length, (held?.size ?? 0) + bytes.length) !== undefined
    // near the limit, calculate the exact size of the merged state, because the sum of the two sizes is an overestimate
    if (isNearLimit && !this.#hasRoom(held, key, states.encode(merged)?.length)) return this.#refuse("Full", from)
    const put = this.entries.putState(id, merged, bytes.length)
    if (isNearLimit) this.entries.encode(put)
    this.#changed(put)
    return "New"
  }

  /**
   * Merges the CRDT state of a peer into this node's state.
   *
   * A merge could lose this node's own writes if its clock is behind. A process takes its incarnation from its clock,
   * so the incarnation can then be one that the cluster has already *retired*. Merges ignore new writes of a retired
   * incarnation (`retirement.ts`), but the process finds that out only when it first meets a peer. If it has written by
   * then, the node switches to a new incarnation, and repeats the writes under the new one.
   */
  #mergeStates(states: States<unknown>, own: unknown, theirs: unknown): unknown {
    const merged = states.merge(own, theirs) as State<unknown>
    const retirement = this.retirement!
    if (this.pruning.hasCompared || !retirement.hasRetiredId(this.#firstReplica, own as State<unknown>, merged)) {
      return merged
    }
    this.#renew(retirement.incarnationFor(merged, this.replica.incarnation))
    return states.merge(merged, states.reassign(own, this.#firstReplica, this.replica.incarnation))
  }

  #hasRoom(held: StoredEntry | undefined, key: Uint8Array, size = Infinity): boolean {
    const beyond = this.#maxMergedSize - this.limits.maxValueSize
    return size <= this.#maxMergedSize &&
      this.entries.overflow(held, key.length, Math.max(0, size - beyond)) === undefined
  }

  /** Merges a delta that this node has written into the state of a key. */
  merge(id: string, delta: unknown, size: number): void {
    if (this.kind._tag === "lww") return
    const held = this.entries.get(id)
    const merged = held === undefined ? delta : this.kind.states.merge(held.state, delta)
    if (held !== undefined && merged === held.state) return
    this.#changed(this.entries.putState(id, merged, size))
  }

  /**
   * Restores an entry from the store. The entry is accepted even if it exceeds a limit or if its time is in the future.
   * Returns `false` for a malformed entry.
   */
  restore(key: Uint8Array, record: Uint8Array): boolean {
    const id = idOf(key)
    if (this.kind._tag === "crdt") {
      const state = this.kind.states.decode(record)
      if (state === undefined) return false
      this.entries.putState(id, state, record.length)
      return true
    }
    const { clock, now } = this.#context
    // The store holds expiry times as wall-clock times, and `base` converts them to the monotonic clock. If the wall
    // clock was set back, the entries would live longer. So subtract the amount by which the latest known timestamp is
    // `ahead` of the wall clock.
    const ahead = Math.max(0, clock.last.millis - clock.now)
    const base = -clock.offset - ahead
    const dropped = unpackDropped(record, this.#known, base)
    if (dropped !== undefined) {
      const { at, entry } = dropped
      const copy = { ...entry, value: entry.value?.slice() }
      this.tombstones.dropped.add({ id, key: key.slice(), entry: copy, at })
      return true
    }
    const deleted = unpackRemembered(record, this.#known)
    if (deleted !== undefined) {
      this.tombstones.remembered.restore(id, deleted)
      return true
    }
    const entry = unpackRecord(record, this.#known, base)
    if (entry === undefined) return false
    clock.follow(entry)
    const { lifetime } = entry
    // If the wall clock is ahead, the entry expires earlier here than at the peers. So keep its tombstone until a full
    // time to live has passed (`settledAt`).
    const settled = lifetime === undefined || this.persistence === undefined
      ? lifetime
      : { ...lifetime, settledAt: now + lifetime.timeToLive }
    // The store does not show whether this write has replaced an entry without a time to live. Assume that it has
    // (`shadowsPermanent`), so that the node remembers the key as deleted after the write has expired.
    this.entries.put(id, this.#present({ ...entry, lifetime: settled && { ...settled, shadowsPermanent: true } }))
    return true
  }

  #put(id: string, entry: VersionedValue): void {
    const former = this.entries.get(id)
    const replaced = former === undefined
      ? undefined
      : this.tombstones.unobserved(former.versioned) ?? this.tombstones.unobserved(former.details.replaced)
    const shadowsPermanent = former !== undefined && (former.lifetime === undefined || former.lifetime.shadowsPermanent)
    const lifetime = entry.lifetime && { ...entry.lifetime, shadowsPermanent }
    const held = this.entries.put(id, versioned(entry, entry.replica, entry.value, lifetime))
    if (replaced !== undefined) held.setDetails({ replaced })
    this.tombstones.dropped.remove(id)
    this.#changed(held)
  }

  #changed(entry: StoredEntry): void {
    this.lastChanged = entry
    this.persistence?.note(entry.id, entry.key)
    this.#changes.push(new Change(entry))
  }

  /** Removes the values of expired entries, at most `maxExpired` in one call. */
  expire(): void {
    for (let left = maxExpired; left > 0; left--) {
      const entry = this.entries.expiry.take(this.#context.now)
      if (entry === undefined) return
      this.entries.expire(entry)
      this.#changes.push(new Change(entry))
    }
  }

  // ---------------------------------------------------------------------------
  // refusals
  // ---------------------------------------------------------------------------

  #refuse(reason: Refusal, node: string, ahead = 0): "Refused" {
    this.refusedAt = this.#context.now
    this.refused = (this.refused + 1) >>> 0
    this.#context.refuse(this.name, reason, node, ahead)
    return "Refused"
  }

  /** Refuses malformed data. The caller then ignores the rest of the message. */
  refuseMalformed(from: string): "Malformed" {
    this.#refuse("Malformed", from)
    return "Malformed"
  }

  /**
   * Returns whether the garbage-collection watermark of a peer is too far in the future. Accepting such a watermark
   * would block this node's writes until its clock caught up.
   */
  refusesWatermark(watermark: Time, from: string): boolean {
    const ahead = this.#context.clock.tooFarAhead(watermark)
    if (ahead > 0) this.#refuse("ClockAhead", from, ahead)
    return ahead > 0
  }

  // ---------------------------------------------------------------------------
  // replicas
  // ---------------------------------------------------------------------------

  /** Decodes the version vector of a peer. Returns `undefined` and refuses it if it is malformed. */
  readVersions(bytes: Uint8Array, from: string): VersionVector | undefined {
    const versions = VersionVector.unpack(bytes, this.writes.observed)
    if (versions === undefined) this.refuseMalformed(from)
    else this.pruning.notePeerFloor(versions.floor)
    return versions
  }

  /**
   * Merges a peer's version vector into that of this node, but only the times that can be trusted: usually a second
   * member must have reported them too. Call this function only if this node has all of the peer's entries.
   */
  adopt(peer: string, versions: VersionVector, watermark: Time): void {
    const { clock, members } = this.#context
    const now = atMillis(clock.now)
    const confirmed = this.writes.confirm(peer, versions, now, members, this.replica)
    const last = this.writes.observed.get(this.replica.key)
    const row = confirmed.get(this.replica.key)
    // If the peer knows a later write of this replica than this node has made, another process has used the same
    // replica id. This node then continues under a new id.
    if (isAfter(row, later(last, confirmed.floor)) && clock.tooFarAhead(row) === 0) this.#renew()
    this.tombstones.watermark = timeOf(later(this.tombstones.watermark, earlier(watermark, now)))
    // Ignore times that are too far in the future. Otherwise this node would treat writes that it has yet to receive as
    // already observed.
    this.writes.adopt(confirmed, clock.maxTime)
    this.pruning.compared()
  }

  /**
   * Makes sure that this node writes with at least the given incarnation. Other nodes would ignore writes with a lower
   * one.
   */
  raiseIncarnation(incarnation: number): void {
    if (this.replica.incarnation < incarnation) this.#renew(incarnation)
  }

  #renew(minIncarnation = 0): void {
    this.publishBatch()
    this.replica = replicaId(this.replica.node, Math.max(minIncarnation, this.replica.incarnation + 1))
    this.batch.restart()
  }

  // ---------------------------------------------------------------------------
  // rumors
  // ---------------------------------------------------------------------------

  /** Adds a local write to the next rumor. */
  addToBatch(write: BatchedWrite): void {
    if (!this.batch.hasRoom(write)) this.publishBatch()
    this.batch.add(write)
  }

  publishBatch(): void {
    for (const batch of this.batch.take(this.replica.incarnation)) this.#publish(batch)
  }

  /**
   * Receives a rumor. The function copies the bytes that it keeps.
   *
   * @param publishedAt the time at which the rumor was published, by this node's monotonic clock
   */
  receiveRumor(bytes: Uint8Array, origin: string, publishedAt: number): void {
    const batch = unpackBatch(bytes)
    if (batch === undefined) {
      this.refuseMalformed(origin)
      return
    }
    const key = replicaKey(origin, batch.incarnation)
    if (key === this.replica.key) return
    const replica = this.#known.replica(key) ?? replicaId(origin, batch.incarnation)
    let upTo = batch.previous
    let isWhole = true
    for (const { key, time, timeToLive, value } of batch.writes) {
      const lifetime = lifetimeOf(timeToLive, publishedAt)
      if (this.#receiveWrite(key, versioned(time, replica, value, lifetime)) === "Refused") isWhole = false
      else if (isWhole) upTo = time
    }
    this.writes.record(replica, batch.previous, upTo)
  }

  #receiveWrite(key: Uint8Array, entry: VersionedValue): Received {
    const { replica: { node }, value } = entry
    if (this.kind._tag === "lww") return this.#receiveValue(key, entry, node)
    if (value === undefined) return this.#refuse("Malformed", node)
    const { clock } = this.#context
    const ahead = clock.tooFarAhead(entry)
    if (ahead > 0) return this.#refuse("ClockAhead", node, ahead)
    clock.follow(entry)
    return this.#receiveState(key, value, node)
  }
}

/**
 * Builds a `VersionedValue`. The fields are listed one by one, because spread syntax would take a tenth of a write's
 * time.
 */
const versioned = (
  { counter, millis }: Time,
  replica: ReplicaId,
  value: Uint8Array | undefined,
  lifetime: Lifetime | undefined
): VersionedValue => ({ millis, counter, replica, lifetime, value })

const lifetimeOf = (timeToLive: number | undefined, writtenAt: number): Lifetime | undefined =>
  timeToLive === undefined ? undefined : { timeToLive, expiresAt: writtenAt + timeToLive }
