/** Versioned key-values of members, which spread with heartbeats (Scuttlebutt, van Renesse et al. 2008). */
import { type KeyValue, type KeyValueDelta, maxKeyValues } from "./messages.ts"

/** A change to one of a member's values. */
export interface Change {
  /** The member that has changed its value. */
  readonly id: string
  readonly key: string
  /** Undefined after the member has removed the key. */
  readonly value: string | undefined
}

interface Versioned {
  readonly value: string
  readonly version: number
  readonly removed?: true
  readonly signature?: Uint8Array
}

/** The key-values of one member in one generation. All changes up to `version` are included. */
export class KeyValueState {
  generation = 0
  version = 0
  /**
   * The key-values, including removed keys, which have no value. A removed key stays in the map, so that this node can
   * tell others about the removal.
   */
  readonly entries = new Map<string, Versioned>()

  /** The current values by key. */
  get values(): Map<string, string> {
    const values = new Map<string, string>()
    for (const [key, { removed, value }] of this.entries) if (removed !== true) values.set(key, value)
    return values
  }

  /**
   * Returns the key-values that have changed since the given version. The oldest changes come first, so that a receiver
   * can use an incomplete list.
   */
  after(version: number): Array<KeyValue> {
    const keyValues: Array<KeyValue> = []
    for (const [key, entry] of this.entries) if (entry.version > version) keyValues.push({ key, ...entry })
    return keyValues.sort((a, b) => a.version - b.version)
  }

  /**
   * Merges a delta and returns the changes. Ignores a delta that is outdated or malformed, or that starts after the
   * known version.
   */
  merge({ generation, keyValues, since, version }: KeyValueDelta): ReadonlyArray<Omit<Change, "id">> {
    let last = since
    for (const each of keyValues) {
      if (each.version <= last) return []
      last = each.version
    }
    const isNew = generation > this.generation
    if (last > version || generation < this.generation || since > (isNew ? 0 : this.version)) return []
    const before = isNew ? this.values : undefined
    if (isNew) this.#begin(generation)
    const changed = keyValues.filter((each) => each.version > this.version)
    for (const { key, removed, signature, value, version } of changed) {
      const entry: Versioned = removed === true ? { value: "", version, removed } : { value, version }
      this.entries.set(key, signature === undefined ? entry : { ...entry, signature })
    }
    this.version = Math.max(this.version, version)
    this.#dropOldest()
    const changes = changed.map(({ key, removed, value }) => ({ key, value: removed === true ? undefined : value }))
    if (before === undefined) return changes
    // the member has restarted: report values that it no longer has as removed, and do not report values that are the
    // same as before
    const { values } = this
    const isChanged = new Set(changes.map(({ key }) => key))
    const gone = [...before.keys()].filter((key) => !values.has(key) && !isChanged.has(key))
    return [
      ...gone.map((key) => ({ key, value: undefined })),
      ...changes.filter(({ key, value }) => value === undefined || before.get(key) !== value)
    ]
  }

  #begin(generation: number): void {
    this.entries.clear()
    this.generation = generation
    this.version = 0
  }

  // a member that follows the protocol never exceeds this limit
  #dropOldest(): void {
    if (this.entries.size <= maxKeyValues) return
    for (const { key } of this.after(0).slice(0, this.entries.size - maxKeyValues)) this.entries.delete(key)
  }
}

/** The key-values of this node, which survive a restart of the state machine. */
export class OwnKeyValues {
  readonly state = new KeyValueState()
  readonly #onChange: (change: Omit<Change, "id">) => void
  /**
   * Whether a new generation must begin. True after a removed key was dropped, because some nodes may not know about
   * its removal.
   */
  needsGeneration = false

  constructor(onChange: (change: Omit<Change, "id">) => void) {
    this.#onChange = onChange
  }

  /** Begins a new generation. Drops removed keys, and gives new versions to the others. */
  begin(generation: number): void {
    const { state } = this
    this.needsGeneration = false
    state.generation = generation
    state.version = 0
    for (const [key, { removed, value }] of [...state.entries]) {
      if (removed === true) state.entries.delete(key)
      else state.entries.set(key, { value, version: ++state.version })
    }
  }

  /** Sets a value. Returns false if the node already has the maximum number of keys. */
  set(key: string, value: string): boolean {
    const { state } = this
    const entry = state.entries.get(key)
    if (entry?.value === value && entry.removed !== true) return true
    if (entry === undefined && state.entries.size >= maxKeyValues && !this.#makeRoom()) return false
    state.entries.set(key, { value, version: ++state.version })
    this.#onChange({ key, value })
    return true
  }

  remove(key: string): void {
    const { state } = this
    const entry = state.entries.get(key)
    if (entry === undefined || entry.removed === true) return
    state.entries.set(key, { value: "", version: ++state.version, removed: true })
    this.#onChange({ key, value: undefined })
  }

  #makeRoom(): boolean {
    for (const [key, { removed }] of this.state.entries) {
      if (removed !== true) continue
      this.state.entries.delete(key)
      return this.needsGeneration = true
    }
    return false
  }
}
