/**
 * Drives an open collection (a replicated map or CRDT): the driver runs the operations of the application on the
 * `CollectionState`. The node's state machine works in *steps*, each of which handles one message, timer or command.
 * After each step, the driver publishes and stores the changes, and reports them to the application.
 */
import * as Schema from "effect/Schema"
import type { State } from "../../../crdt/state.ts"
import { fromText } from "../../../internal/bytes.ts"
import { mix } from "../../../internal/hash.ts"
import { maxEntrySize } from "../../../reconciliation/entryPacker.ts"
import { envelopeSize } from "../antiEntropy/session.ts"
import { timeOf } from "../clock/timestamp.ts"
import type { ReplicaContext } from "../context.ts"
import { CollectionName } from "../messages.ts"
import type { OpenOptions, OpenResult, Version, Write, WriteResult } from "../model.ts"
import { Stability } from "../stability/stability.ts"
import type { VersionVector } from "../versions/versionVector.ts"
import { CollectionState } from "./collectionState.ts"
import { packMetadata, unpackMetadata } from "./encoding.ts"
import { idOf } from "./entries.ts"

export type Mutate = (
  state: unknown,
  replica: { readonly node: string; readonly incarnation: number }
) => unknown

/**
 * The entries and the version vector from before a restart. The entries come from the store, or from the previous state
 * machine.
 */
interface Former {
  readonly records: Iterator<readonly [key: Uint8Array, record: Uint8Array | undefined], unknown>
  readonly versions: VersionVector | undefined
}

const nothing: Former = { records: [].values(), versions: undefined }

const isName = Schema.is(CollectionName)

/** Upper bound for the size of an entry without its key and value, in bytes. */
const entryOverhead = 256

/** Number of entries that are restored in one step, which takes a few milliseconds. */
const maxRestored = 1024

/**
 * A process normally uses the current time as its incarnation. If its store has an equal or higher incarnation, the
 * process chooses at random among this many incarnations above the stored one.
 */
const incarnationSpread = 2 ** 16

/** Entries may expire up to this many milliseconds late, so that one timer can remove several entries. */
const expiryDelay = 10

export class CollectionDriver {
  readonly collection: CollectionState
  readonly stability: Stability
  readonly #context: ReplicaContext
  readonly #options: Pick<OpenOptions, "commit" | "onChanges">
  #former: Former
  #recovered = 0
  #damaged = 0
  #isClosed = false
  /** Whether a timer for the next rumor is set. New writes are published only when this timer fires. */
  #isBatching = false
  #storedHash = 0
  /** The time at which the expiry timer will fire. */
  #expiryAt = Infinity

  private constructor(
    context: ReplicaContext,
    { commit, onChanges }: OpenOptions,
    collection: CollectionState,
    former: Former
  ) {
    this.#context = context
    // Keep only these two options, so that the stored entries in `recovered` can be garbage collected.
    this.#options = { commit, onChanges }
    this.#former = former
    this.collection = collection
    this.stability = new Stability(context, collection)
  }

  // ---------------------------------------------------------------------------
  // opening and closing
  // ---------------------------------------------------------------------------

  /**
   * Starts opening a collection. To finish, call {@link CollectionDriver.restore} until it returns a result. If the
   * collection cannot be opened, this function returns a message that describes the problem.
   *
   * @param minIncarnation minimum incarnation of this node's replica
   * @param inherited the collection from before a restart of the node
   */
  static open(
    context: ReplicaContext,
    name: string,
    options: OpenOptions,
    minIncarnation: number,
    inherited: CollectionState | undefined
  ): CollectionDriver | string {
    const { kind, limits, publish, recovered } = options
    const { node, settings } = context
    if (!isName(name)) return `${JSON.stringify(name)} is not the name of a collection`
    const most = maxEntrySize(Math.min(settings.maxChunk, node.maxRequestSize) - envelopeSize) - entryOverhead
    if (limits.maxKeySize + limits.maxValueSize > most) {
      return `a key of ${limits.maxKeySize} bytes and a value of ${limits.maxValueSize} bytes exceed ${most} bytes together: ` +
        `raise \`maxChunk\`, or lower a limit`
    }
    const metadata = recovered?.metadata === undefined ? undefined : unpackMetadata(recovered.metadata)
    if (recovered?.metadata !== undefined && metadata === undefined) return `the stored metadata of ${name} is damaged`
    if (metadata !== undefined && metadata.isMap !== (kind._tag === "lww")) {
      return `the store has data of another kind under the name ${name}: choose another name`
    }
    let incarnation = Math.max(minIncarnation, Math.floor(node.wallClock))
    if (metadata?.replica.node === node.id && metadata.replica.incarnation >= incarnation) {
      // The clock is behind the stored incarnation, so continue above that incarnation. Add a random amount, because
      // another process may have started from a copy of this store, and the two must have different ids.
      incarnation = metadata.replica.incarnation + 1 + Math.floor(context.random.nextDoubleUnsafe() * incarnationSpread)
    }
    const collection = new CollectionState(context, {
      name,
      kind,
      limits,
      isDurable: options.commit !== undefined,
      incarnation,
      maxMergedSize: Math.min(2 * limits.maxValueSize, most - limits.maxKeySize),
      publish
    })
    if (recovered !== undefined) {
      if (metadata !== undefined) {
        context.clock.follow(metadata.clock)
        collection.tombstones.watermark = timeOf(metadata.watermark)
      }
      const versions = recovered.isWhole ? metadata?.versions : undefined
      return new CollectionDriver(context, options, collection, {
        records: recovered.entries[Symbol.iterator](),
        versions
      })
    }
    if (inherited === undefined || inherited.kind._tag !== kind._tag || options.commit !== undefined) {
      return new CollectionDriver(context, options, collection, nothing)
    }
    collection.tombstones.watermark = timeOf(inherited.tombstones.watermark)
    return new CollectionDriver(context, options, collection, {
      records: recordsOf(inherited, context.clock.offset),
      versions: inherited.writes.committed
    })
  }

  /** Restores the next batch of entries. */
  restore(): OpenResult {
    const { collection } = this
    const { records, versions } = this.#former
    for (let left = maxRestored; left > 0; left--) {
      const { done, value } = records.next()
      if (done === true) {
        // Do not use the stored version vector if entries are damaged, because the vector would claim that this node
        // has those entries.
        if (versions !== undefined && this.#damaged === 0) collection.writes.restore(versions)
        collection.tombstones.remembered.finishRestore()
        collection.takeChanges()
        this.#storedHash = metadataHash(collection)
        this.#former = nothing
        return this.#result()
      }
      const [key, record] = value
      if (record !== undefined && collection.restore(key, record)) this.#recovered++
      else this.#damaged++
    }
    return { _tag: "Restoring" }
  }

  #result(): OpenResult {
    const { entries, name, persistence, replica: { incarnation } } = this.collection
    // If a stored CRDT could not be decoded, refuse to open the collection. Otherwise the next commit would overwrite
    // the stored state.
    if (this.#damaged > 0 && !entries.isMap && persistence !== undefined) {
      return {
        _tag: "Refused",
        problem: `the store has a CRDT of another kind under the name ${name}: choose another name`
      }
    }
    return { _tag: "Opened", incarnation, recovered: this.#recovered, damaged: this.#damaged }
  }

  close(): void {
    this.#isClosed = true
    this.stability.close()
    this.collection.publishBatch()
    this.collection.persistence?.fail({ _tag: "NotOpen" })
  }

  // ---------------------------------------------------------------------------
  // writes
  // ---------------------------------------------------------------------------

  /** Writes several map entries atomically. */
  write(writes: ReadonlyArray<Write>, complete: (result: WriteResult) => void): void {
    const { collection } = this
    if (!collection.entries.isMap) return complete(wrongKind)
    if (!writes.every((write) => this.#isExpected(write))) return complete({ _tag: "Outdated" })
    const problem = this.#check(writes)
    if (problem !== undefined) return complete(problem)
    let version: Version | undefined
    for (const { key, timeToLive, value } of writes) {
      const time = collection.write(key, value, timeToLive)
      collection.addToBatch({ time, key, value, timeToLive })
      version = collection.versionOf(time)
    }
    this.#written({ _tag: "Written", version }, complete)
  }

  /**
   * Returns whether a key has the value that a write expects. A write can run twice if the node restarts after a
   * defect, so the check also passes if the key already has the new value.
   */
  #isExpected({ expects, key, value }: Write): boolean {
    if (expects === undefined) return true
    const held = this.collection.read(key)
    if (held?.value === undefined) return expects === "None" || value === undefined
    const { incarnation, timestamp: { counter, millis, node } } = held.version!
    const hasExpectedVersion = expects !== "None" && incarnation === expects.incarnation &&
      node === expects.timestamp.node && millis === expects.timestamp.millis && counter === expects.timestamp.counter
    if (hasExpectedVersion) return true
    return node === this.collection.replica.node && value !== undefined && idOf(value) === idOf(held.value)
  }

  #check(writes: ReadonlyArray<Write>): WriteResult | undefined {
    let problem = this.#problemOf(writes)
    while (problem?._tag === "Full" && this.collection.tombstones.makeRoom()) problem = this.#problemOf(writes)
    return problem
  }

  #problemOf(writes: ReadonlyArray<Write>): WriteResult | undefined {
    const { entries, limits } = this.collection
    let keys = entries.count
    let { bytes } = entries
    let isGrown = false
    const sizes = new Map<string, number>()
    for (const { key, value } of writes) {
      const size = value?.length ?? 0
      if (key.length > limits.maxKeySize) return tooLarge("key", key.length, limits.maxKeySize)
      if (size > limits.maxValueSize) return tooLarge("value", size, limits.maxValueSize)
      const id = idOf(key)
      const former = sizes.get(id) ?? entries.get(id)?.size
      if (former === undefined) keys++
      const growth = key.length + size - (former ?? 0)
      bytes += growth
      isGrown ||= growth > 0
      sizes.set(id, key.length + size)
    }
    if (keys > entries.count && keys > limits.maxKeys) return { _tag: "Full", what: "keys", limit: limits.maxKeys }
    return isGrown && bytes > limits.maxBytes ? { _tag: "Full", what: "bytes", limit: limits.maxBytes } : undefined
  }

  /**
   * Updates a CRDT. `mutate` gets the current state and returns a delta, or `undefined` for no change. `mutate` runs
   * within the step, so that two updates never start from the same state.
   */
  update(key: Uint8Array, mutate: Mutate, complete: (result: WriteResult) => void): void {
    const result = this.#update(key, mutate)
    if (result._tag === "Written") this.#written(result, complete)
    else complete(result)
  }

  #update(key: Uint8Array, mutate: Mutate): WriteResult {
    const { collection } = this
    const { entries, kind, limits } = collection
    if (kind._tag === "lww") return wrongKind
    if (key.length > limits.maxKeySize) return tooLarge("key", key.length, limits.maxKeySize)
    const id = idOf(key)
    const held = entries.get(id)
    if (held !== undefined) {
      const { replica, retirement } = collection
      collection.raiseIncarnation(retirement!.incarnationFor(held.state as State<unknown>, replica.incarnation))
    }
    const { incarnation, node } = collection.replica
    let delta: unknown
    let encoded: Uint8Array | undefined
    try {
      delta = mutate(held?.state, { node, incarnation })
      if (delta === undefined) return { _tag: "Written", version: undefined }
      encoded = kind.states.encode(delta)
    } catch (cause) {
      return { _tag: "Failed", cause }
    }
    const size = encoded?.length ?? Infinity
    if (encoded === undefined || size > limits.maxValueSize) return tooLarge("value", size, limits.maxValueSize)
    let merged = (held === undefined ? 0 : held.size - key.length) + size
    // The sum of the two sizes is only an upper estimate. If it exceeds the limit, calculate the exact size.
    if (held !== undefined && merged > limits.maxValueSize) {
      merged = kind.states.encode(kind.states.merge(held.state, delta))?.length ?? Infinity
      entries.encode(held)
      // Accept an update that makes the state smaller, even if the state stays above the limit. A merge with the state
      // of a peer may have made it too large.
      const isSmaller = key.length + merged < held.size
      if (merged > limits.maxValueSize && !isSmaller) return tooLarge("value", merged, limits.maxValueSize)
    }
    const what = entries.overflow(held, key.length, merged)
    if (what !== undefined) return { _tag: "Full", what, limit: what === "keys" ? limits.maxKeys : limits.maxBytes }
    // Treat a delta without new data as a write too. The state may not be stored yet, and the caller needs a version.
    return this.#writeDelta(key, delta, encoded)
  }

  #writeDelta(key: Uint8Array, delta: unknown, encoded: Uint8Array): WriteResult {
    const { collection } = this
    collection.merge(idOf(key), delta, encoded.length)
    const time = this.#context.clock.tick()
    collection.recordWrite(time)
    collection.addToBatch({ time, key: key.slice(), value: encoded })
    return { _tag: "Written", version: collection.versionOf(time) }
  }

  /**
   * Frees the space that ended processes take, by removing their rows from the version vector.
   *
   * In a CRDT, the function also takes the next step of their retirement (`retirement.ts`). The first step writes a
   * *seal*, which tells old replicas to stop writing, and the last step removes their metadata. These writes ignore the
   * size limit, because a full CRDT must be able to shrink.
   */
  retire(): void {
    const { entries, pruning, kind, limits, retirement } = this.collection
    pruning.prune()
    if (kind._tag === "lww") return
    // Encode the changed states, so that `size` below is exact and not an estimate.
    if (!kind.states.hasCounters) entries.refresh()
    for (const { id, key, size, state } of entries.all()) {
      const step = retirement!.next(state as State<unknown>, limits.maxValueSize - size)
      if (step?._tag === "Seal") {
        const delta = kind.states.seal(step.seal)
        this.#writeDelta(key, delta, kind.states.encode(delta)!)
        if (!this.#isBatching) this.#publish()
      } else if (step?._tag === "Retire") {
        // No rumor is necessary, because each node calculates the same retirement itself.
        this.collection.merge(id, kind.states.retire(state, step.below) ?? state, 0)
      }
    }
  }

  #written(result: WriteResult, complete: (result: WriteResult) => void): void {
    if (!this.#isBatching) this.#publish()
    if (this.collection.persistence === undefined) complete(result)
    else this.collection.persistence.wait(complete, result)
  }

  /** Publishes the current writes. Later writes wait for `batchInterval`, so that one rumor can contain all of them. */
  #publish(): void {
    this.collection.publishBatch()
    this.#isBatching = true
    this.#context.node.setTimer(this.#context.settings.batchInterval, () => {
      this.#isBatching = false
      if (!this.#isClosed && !this.collection.batch.isEmpty) this.#publish()
    })
  }

  // ---------------------------------------------------------------------------
  // end of a step
  // ---------------------------------------------------------------------------

  /** Reports and stores the changes made in a step. Called after each step. */
  flush(): void {
    const { collection } = this
    const { entries, name, persistence, tombstones, writes } = collection
    this.#awaitExpiry()
    const changes = collection.takeChanges()
    if (changes.length > 0) this.#options.onChanges(changes)
    for (const [peer, count] of tombstones.takeDrops()) {
      this.#context.emit({ _tag: "Dropped", collection: name, peer, count })
    }
    // Publish writes that the application has not made. The node writes an entry again by itself if a peer has wrongly
    // reported the entry as deleted.
    if (!this.#isBatching && !collection.batch.isEmpty) this.#publish()
    this.stability.flush()
    if (persistence === undefined) return
    if (metadataHash(collection) !== this.#storedHash) persistence.noteMetadata()
    if (!persistence.isDue) return
    this.#storedHash = metadataHash(collection)
    const metadata = packMetadata({
      isMap: entries.isMap,
      watermark: tombstones.watermark,
      clock: this.#context.clock.last,
      replica: collection.replica,
      versions: writes.observed
    })
    const commit = persistence.next(
      (id) => recordOf(collection, id, this.#context.clock.offset),
      metadata,
      writes.observed.clone()
    )
    this.#options.commit!(commit)
  }

  #awaitExpiry(): void {
    const { next } = this.collection.entries.expiry
    if (next >= this.#expiryAt) return
    const { now } = this.#context
    this.#expiryAt = Math.max(next, now) + expiryDelay
    this.#context.node.setTimer(this.#expiryAt - now, () => {
      this.#expiryAt = Infinity
      if (!this.#isClosed) this.collection.expire()
    })
  }
}

/**
 * Hashes the version vector and the watermark, which is the time of the latest removed tombstone. If the hash changes,
 * a commit is necessary even if no entry has changed.
 */
const metadataHash = ({ tombstones: { watermark }, writes }: CollectionState): number =>
  mix(mix(writes.observed.hash, watermark.millis), watermark.counter)

function* recordsOf(
  collection: CollectionState,
  offset: number
): Generator<readonly [Uint8Array, Uint8Array | undefined]> {
  const { entries, tombstones: { dropped, remembered } } = collection
  for (const entry of entries.all()) yield [entry.key, entries.record(entry)]
  for (const { id, key } of dropped.all()) yield [key, dropped.record(id, -offset)]
  for (const { id } of remembered.all()) {
    if (entries.get(id) === undefined && dropped.get(id) === undefined) yield [fromText(id), remembered.record(id)]
  }
}

/**
 * Returns the record to store for a key. That is the key's entry, if it has one. Otherwise it is the entry that was
 * dropped because a peer reported it as deleted, or else the version of the key's removed tombstone.
 */
const recordOf = (
  { entries, tombstones: { dropped, remembered } }: CollectionState,
  id: string,
  offset: number
): Uint8Array | undefined => {
  const entry = entries.get(id)
  return entry === undefined ? dropped.record(id, -offset) ?? remembered.record(id) : entries.record(entry)
}

const wrongKind: WriteResult = { _tag: "Failed", cause: new TypeError("the collection is of another kind") }

const tooLarge = (what: "key" | "value", size: number, limit: number): WriteResult => ({
  _tag: "TooLarge",
  what,
  size,
  limit
})
