/**
 * Stores the state of each rate limit, called its "count", and implements fixed windows and token buckets. They behave
 * as in Effect's memory store, but a count can also be sent to another node and merged there.
 */
import * as Hash from "effect/Hash"
import { type Answer, type Check, type Count, type KeyedCount, maxKeyLength } from "./messages.ts"

/**
 * Returns the key of a count: `w` for a window or `b` for a bucket, followed by the user's key. If that key is too
 * long, a hash replaces its end.
 */
export const keyOf = (algorithm: "window" | "bucket", key: string): string =>
  algorithm[0] + (key.length < maxKeyLength ? key : key.slice(0, maxKeyLength - 16) + Hash.string(key))
    // Replace lone surrogates, because the RPC encoding refuses them.
    .replace(/\p{Surrogate}/gu, "\uFFFD")

const isWindow = (key: string): boolean => key[0] === "w"

export interface Entry {
  readonly level: number
  readonly expiresAt: number
  readonly refilledAt: number
  /** The name of a peer that already has this count, so that a handoff need not send the count to that peer. */
  knownTo: string | undefined
}

const makeEntry = (level: number, expiresAt: number, refilledAt: number, knownTo?: string): Entry => ({
  level,
  expiresAt,
  refilledAt,
  knownTo
})

type Algorithm = (check: Check, now: number, entry: Entry | undefined) => readonly [result: number, next: Entry]

const fixedWindow: Algorithm = ({ allowOverflow, limit, refillMillis, tokens }, now, found) => {
  const entry = found ?? makeEntry(0, now, now)
  const used = entry.level + tokens
  if (allowOverflow) return [used, makeEntry(used, entry.expiresAt + tokens * refillMillis, now)]
  if (used > limit) return [used, entry]
  const opens = found === undefined && tokens > 0
  return [used, makeEntry(used, opens ? now + limit * refillMillis : entry.expiresAt, now)]
}

const tokenBucket: Algorithm = ({ allowOverflow, limit, refillMillis, tokens }, now, found) => {
  let { level, refilledAt } = found ?? makeEntry(limit, now, now)
  const refills = Math.floor((now - refilledAt) / refillMillis)
  if (refills > 0) {
    level = Math.min(limit, level + refills)
    refilledAt += refills * refillMillis
  }
  if (level >= limit) refilledAt = now
  const remaining = level - tokens
  if (allowOverflow || remaining >= 0) level = remaining
  return [remaining, makeEntry(level, refilledAt + Math.ceil(limit - level) * refillMillis, refilledAt)]
}

/** The counts of the keys that this node owns. For keys of other owners, it holds the last count that it has seen. */
export class Counts {
  readonly #entries = new Map<string, Entry>()
  readonly #capacity: number
  /** Number of counts that were dropped before they expired, because the table was full. */
  evicted = 0

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  get entries(): ReadonlyMap<string, Entry> {
    return this.#entries
  }

  consume(check: Check, now: number): Answer {
    const [result, next] = (isWindow(check.key) ? fixedWindow : tokenBucket)(check, now, this.#find(check.key, now))
    this.#set(check.key, next, now)
    return { result, level: next.level, timeToLive: next.expiresAt - now, age: Math.max(0, now - next.refilledAt) }
  }

  /** Returns the counts of these keys. Skips a key that has no count, or whose count has expired. */
  read(keys: ReadonlyArray<string>, now: number): Array<KeyedCount> {
    return keys.flatMap((key) => {
      const entry = this.#find(key, now)
      return entry ? { key, level: entry.level, timeToLive: entry.expiresAt - now, age: now - entry.refilledAt } : []
    })
  }

  /**
   * Merges a count from another node by keeping the stricter one: the window with more used tokens, or the bucket that
   * is full later. So it does no harm if a count arrives twice, or late.
   */
  merge(key: string, { age, level, timeToLive }: Count, sender: string, now: number): void {
    const own = this.#find(key, now)
    const isStricter = own === undefined || (isWindow(key) ? level > own.level : now + timeToLive > own.expiresAt)
    if (isStricter && timeToLive > 0) this.#set(key, makeEntry(level, now + timeToLive, now - age, sender), now)
  }

  /** Records that a node may have lost its counts, so that the next handoff sends them to that node again. */
  forget(name: string): void {
    for (const entry of this.#entries.values()) if (entry.knownTo === name) entry.knownTo = undefined
  }

  removeExpired(now: number): void {
    for (const [key, { expiresAt }] of this.#entries) if (expiresAt <= now) this.#entries.delete(key)
  }

  #find(key: string, now: number): Entry | undefined {
    const entry = this.#entries.get(key)
    return entry !== undefined && entry.expiresAt > now ? entry : undefined
  }

  #set(key: string, entry: Entry, now: number): void {
    if (entry.expiresAt > now) this.#entries.set(key, entry)
    else this.#entries.delete(key)
    if (this.#entries.size > this.#capacity) this.#makeRoom(now)
  }

  /**
   * Removes expired counts, and then the oldest ones, until a tenth of the table is free. Freeing only one place would
   * make each further write scan the whole table.
   */
  #makeRoom(now: number): void {
    this.removeExpired(now)
    for (const key of this.#entries.keys()) {
      if (this.#entries.size <= 0.9 * this.#capacity) return
      this.#entries.delete(key)
      this.evicted++
    }
  }
}
