/**
 * The entries of a presence service at one node, and the processes that own them.
 *
 * Each node publishes a number that identifies its current process in its metadata, and writes the same number into its
 * entries. An entry is visible while its owner is live and both numbers are equal. Entries therefore disappear when
 * their process ends, although they stay in the replicated collection for some time.
 */
import { attempt, fromText, fromUtf8, toText, toUtf8, Writer } from "../base/bytes.ts"
import { batchSize, type Buffer } from "../base/subscription.ts"
import type { Change, Entry as StoredEntry } from "../replication/model.ts"

// -----------------------------------------------------------------------------
// encoding
// -----------------------------------------------------------------------------

/** Upper bounds for the overhead that an entry adds to the application's key and value, in bytes. */
export const keyOverhead = 130
export const valueOverhead = 8

export const packKey = (owner: string, key: Uint8Array): Uint8Array => new Writer().bytes(toUtf8(owner)).raw(key).done()

export const packValue = (process: number, value: Uint8Array): Uint8Array =>
  new Writer().number(process).raw(value).done()

export const packProcess = (process: number): Uint8Array => new Writer(8).number(process).done()

/** Returns `undefined` for malformed bytes. */
export const unpackProcess = (bytes: Uint8Array): number | undefined => attempt(bytes, (reader) => reader.number())

const ownerOf = (key: Uint8Array): string | undefined => attempt(key, (reader) => fromUtf8(reader.bytes()))

export const isSame = (a: Uint8Array | undefined, b: Uint8Array | undefined): boolean =>
  a === b || a !== undefined && b !== undefined && a.length === b.length && a.every((byte, index) => byte === b[index])

// -----------------------------------------------------------------------------
// index
// -----------------------------------------------------------------------------

export interface OwnedEntry {
  readonly owner: string
  /** The application's key, encoded. */
  readonly key: Uint8Array
  /** The application's value, encoded. */
  readonly value: Uint8Array
  readonly process: number
  /** The value in the replicated collection. */
  readonly stored: Uint8Array
  /** The public key that has signed the entry, if any. */
  readonly signer: string | undefined
}

type Written = Pick<Change, "key" | "signer" | "value" | "version">

const read = ({ key, signer, value, version }: Written): OwnedEntry | undefined => {
  const owner = ownerOf(key)
  // only the owner may write its entries
  if (owner === undefined || value === undefined || version?.timestamp.node !== owner) return undefined
  return attempt(value, (reader) => ({
    owner,
    key: attempt(key, (reader) => (reader.bytes(), reader.rest()))!,
    process: reader.number(),
    value: reader.rest(),
    stored: value,
    signer
  }))
}

/** The id of an entry is its key in the replicated collection, as a string. */
export class PresenceIndex {
  readonly #onChange: (id: string) => void
  readonly #keyOf: (member: string) => string | undefined
  readonly #entries = new Map<string, OwnedEntry>()
  readonly #idsByOwner = new Map<string, Set<string>>()
  /** The current process of each live owner. */
  readonly #processes = new Map<string, number>()
  /**
   * Entries that were deleted, but not by their owner. In a long partition, each side deletes the entries of owners
   * that it cannot reach. After the partition the owners write these entries again. The entries stay visible while they
   * wait to be rewritten.
   */
  readonly #disputed = new Set<string>()

  /**
   * @param onChange called with the id of each entry that may have changed for readers
   * @param keyOf returns the public key of a member
   */
  constructor(onChange: (id: string) => void, keyOf: (member: string) => string | undefined) {
    this.#onChange = onChange
    this.#keyOf = keyOf
  }

  /**
   * Returns whether the node `self` accepts a signed write. Other members may only delete the entries of absent owners.
   * The owner itself accepts each delete, so that it can replace the tombstone with a later write.
   */
  accepts(key: Uint8Array, writer: string, isDelete: boolean, self: string): boolean {
    const owner = ownerOf(key)
    return owner === writer || owner !== undefined && isDelete && (owner === self || !this.#processes.has(owner))
  }

  /** Applies a change from the replicated collection. */
  apply(change: Written): void {
    const id = toText(change.key)
    const before = this.#entries.get(id)
    const entry = read(change)
    if (entry === undefined) {
      if (before === undefined) return
      const isByOwner = change.value === undefined && change.version?.timestamp.node === before.owner &&
        this.#hasOwnerKey({ owner: before.owner, signer: change.signer })
      if (!isByOwner && this.#isVisible(before)) this.#disputed.add(id)
      else this.#remove(id, before)
      return
    }
    this.#disputed.delete(id)
    if (before !== undefined && isSame(before.stored, entry.stored) && this.#hasOwnerKey(before)) return
    this.#entries.set(id, entry)
    const ids = this.#idsByOwner.get(entry.owner)
    if (ids === undefined) this.#idsByOwner.set(entry.owner, new Set([id]))
    else ids.add(id)
    this.#onChange(id)
  }

  #remove(id: string, { owner }: OwnedEntry): void {
    this.#entries.delete(id)
    this.#disputed.delete(id)
    const ids = this.#idsByOwner.get(owner)
    ids?.delete(id)
    if (ids?.size === 0) this.#idsByOwner.delete(owner)
    this.#onChange(id)
  }

  /** Replaces all entries. Called after a restart of the node, which may have missed changes. */
  replace(entries: Iterable<StoredEntry>): void {
    const missing = new Map(this.#entries)
    for (const entry of entries) {
      this.apply(entry)
      missing.delete(toText(entry.key))
    }
    for (const [id, entry] of missing) this.#remove(id, entry)
  }

  /**
   * Sets the current process of an owner. `undefined` if the owner is not live, or does not use this presence service.
   */
  setProcess(owner: string, process: number | undefined): void {
    if (this.#processes.get(owner) === process) return
    if (process === undefined) this.#processes.delete(owner)
    else this.#processes.set(owner, process)
    for (const id of [...this.#idsByOwner.get(owner) ?? []]) {
      if (this.#disputed.has(id)) this.#remove(id, this.#entries.get(id)!)
      else this.#onChange(id)
    }
  }

  #isVisible(entry: OwnedEntry): boolean {
    return this.#processes.get(entry.owner) === entry.process && this.#hasOwnerKey(entry)
  }

  // without certificates, the collection also accepts old writes of other keys under the name of the owner
  #hasOwnerKey({ owner, signer }: Pick<OwnedEntry, "owner" | "signer">): boolean {
    return signer === undefined || signer === this.#keyOf(owner)
  }

  /** Returns an entry if it is visible. */
  find(id: string): OwnedEntry | undefined {
    const entry = this.#entries.get(id)
    return entry !== undefined && this.#isVisible(entry) ? entry : undefined
  }

  /** Returns the visible entries of an owner. */
  of(owner: string): ReadonlyArray<OwnedEntry> {
    return Array.from(this.#idsByOwner.get(owner) ?? [], (id) => this.find(id)).filter((entry) => entry !== undefined)
  }

  /** Returns the names of the live members that use this presence service. */
  owners(): Array<string> {
    return [...this.#processes.keys()]
  }

  /** Owners that have entries, but are not live or no longer use this presence service. */
  absentOwners(): ReadonlyArray<string> {
    return [...this.#idsByOwner.keys()].filter((owner) => !this.#processes.has(owner))
  }

  /** Returns the keys under which an owner's entries are stored in the replicated collection. */
  storedKeys(owner: string): ReadonlyArray<Uint8Array> {
    return Array.from(this.#idsByOwner.get(owner) ?? [], fromText)
  }

  visibleIds(): ReadonlyArray<string> {
    return [...this.#entries.keys()].filter((id) => this.find(id) !== undefined)
  }
}

// -----------------------------------------------------------------------------
// subscriptions
// -----------------------------------------------------------------------------

/**
 * The ids of changed entries, for one subscriber. Each id is in the buffer only once, so a slow subscriber gets the
 * latest state of each entry. Entries that appear and disappear before the subscriber sees them are left out.
 */
export class ChangedEntries implements Buffer<string> {
  readonly #index: PresenceIndex
  readonly #ids: Set<string>
  readonly #reported: ReadonlyMap<string, OwnedEntry>

  /** @param reported the entries that the subscriber knows */
  constructor(index: PresenceIndex, reported: ReadonlyMap<string, OwnedEntry>) {
    this.#index = index
    this.#reported = reported
    this.#ids = new Set(index.visibleIds())
  }

  get size(): number {
    return this.#ids.size
  }

  add(id: string): void {
    if (this.#index.find(id) === this.#reported.get(id)) this.#ids.delete(id)
    else this.#ids.add(id)
  }

  take(): ReadonlyArray<string> {
    const taken: Array<string> = []
    for (const id of this.#ids) {
      if (taken.push(id) === batchSize) break
    }
    for (const id of taken) this.#ids.delete(id)
    return taken
  }
}
