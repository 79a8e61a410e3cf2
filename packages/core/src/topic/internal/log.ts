/**
 * The batches that this process has published recently. The publisher needs the batches to answer nacks, and to measure
 * how far each member is behind. `../README.md` defines the term _batch_.
 *
 * A log shares its payloads with the rumor store of the broadcast, which has the recent rumors of all nodes. But the
 * log keeps a batch even if the rumors of other nodes have evicted it from the store. So a flood on one topic cannot
 * evict the messages of a quiet topic.
 */
import { type Limits, maxBulkMessageSize } from "../../broadcast/protocol.ts"
import type { Rumor } from "../../broadcast/Strategy.ts"
import { IdMap } from "../../internal/collections/idMap.ts"
import { RingBuffer } from "../../internal/collections/ringBuffer.ts"

/**
 * The size of a _window_ in bytes. As in TCP, the window limits how much data of one topic can be on its way to a
 * member. A larger window would delay the acks on a slow link so much that the member would seem to be silent.
 */
const windowBytes = 256 * 1024

/** With small limits for the store, the window shrinks, so that at least this many windows fit into the store. */
const minWindowsInStore = 8

/** A member sends an ack for a topic whenever it has received this fraction of a window. */
export const windowsPerAck = 1 / 4

/**
 * Returns the _share_ of a batch: the fraction of the store's limits that it takes. This is its fraction of `maxBytes`
 * or of `maxRumors`, whichever is larger.
 */
const shareOf = (size: number, { maxBytes, maxRumors }: Limits): number => Math.max(size / maxBytes, 1 / maxRumors)

/**
 * Returns the fraction of a window that a batch takes. A batch above 60 KiB counts as 60 KiB, because the publisher
 * never pushes such a batch, and members fetch it at their own pace.
 */
export const windowsOf = (size: number, limits: Limits): number =>
  Math.max(Math.min(size, maxBulkMessageSize) / windowBytes, minWindowsInStore * shareOf(size, limits))

export interface Entry {
  readonly number: number
  /** The time of the publication in milliseconds, on the monotonic clock. */
  readonly publishedAt: number
  /** The sums of `shareOf` and of `windowsOf` over all batches up to this one. */
  readonly totalShare: number
  readonly totalWindows: number
  /** Undefined after the eviction. */
  rumor: Rumor | undefined
}

/** The recent batches of one topic, numbered from 1. */
export class Log {
  readonly topic: string
  readonly #entries = new RingBuffer<Entry>()
  /** The entry before the oldest one that the log still has. In a new log, it has the number 0. */
  lastEvicted: Entry
  last: Entry

  constructor(topic: string, now: number) {
    this.topic = topic
    this.last = { number: 0, publishedAt: now, totalShare: 0, totalWindows: 0, rumor: undefined }
    this.lastEvicted = this.last
  }

  get oldest(): Entry | undefined {
    return this.#entries.at(0)
  }

  /** The fraction of the store's limits that this log takes. */
  get share(): number {
    return this.shareAfter(0)
  }

  /**
   * Returns the entry with the given number. Returns {@link lastEvicted} for an evicted number, and {@link last} for a
   * future one.
   */
  get(number: number): Entry {
    const index = number - this.lastEvicted.number - 1
    return index < 0 ? this.lastEvicted : this.#entries.at(index) ?? this.last
  }

  /** Returns the fraction of the store's limits that the batches after a number take. Evicted batches do not count. */
  shareAfter(number: number): number {
    return this.last.totalShare - this.get(number).totalShare
  }

  /** Returns how many windows the batches after a number fill. Evicted batches do not count. */
  windowsAfter(number: number): number {
    return this.last.totalWindows - this.get(number).totalWindows
  }

  append(rumor: Rumor, now: number, limits: Limits): void {
    const { number, totalShare, totalWindows } = this.last
    this.last = {
      number: number + 1,
      publishedAt: now,
      totalShare: totalShare + shareOf(rumor.payload.length, limits),
      totalWindows: totalWindows + windowsOf(rumor.payload.length, limits),
      rumor
    }
    this.#entries.push(this.last)
  }

  /** Removes and returns the oldest batch. The log must not be empty. */
  evictOldest(): Rumor {
    this.lastEvicted = this.#entries.shift()!
    const rumor = this.lastEvicted.rumor!
    this.lastEvicted.rumor = undefined
    return rumor
  }
}

/**
 * The logs of all topics. Together they stay within `maxBytes` and `maxRumors`. If they are full, the largest log loses
 * its oldest batch.
 */
export class Logs {
  /** The batches of all logs, by the id of their rumor. */
  readonly batches = new IdMap<Rumor>()
  readonly #limits: Limits
  readonly #logs: Array<Log> = []
  #largest: Log | undefined
  /** The sum of the shares of all logs. */
  #share = 0

  constructor(limits: Limits) {
    this.#limits = limits
  }

  /**
   * The fraction of the store's limits that the largest log can fill before it loses a batch, if the other logs stay as
   * they are. For example, this is 1 with one busy topic, and 0.5 with two. A smaller log loses nothing before it has
   * become the largest.
   */
  get capacity(): number {
    return 1 - this.#share + (this.#largest?.share ?? 0)
  }

  add(topic: string, now: number): Log {
    const log = new Log(topic, now)
    this.#logs.push(log)
    return log
  }

  append(log: Log, rumor: Rumor, now: number): void {
    log.append(rumor, now, this.#limits)
    this.batches.set(rumor.id, rumor)
    this.#share += shareOf(rumor.payload.length, this.#limits)
    if (this.#largest === undefined || log.share > this.#largest.share) this.#largest = log
    // keep at least one batch, even if rounding makes its share slightly larger than 1
    while (this.#share > 1 && this.batches.size > 1) this.#evictOldest(this.#largest)
  }

  /** Evicts the oldest batches of a log, as long as they match a condition. */
  evictWhile(log: Log, matches: (entry: Entry) => boolean): void {
    while (log.oldest !== undefined && matches(log.oldest)) this.#evictOldest(log)
  }

  #evictOldest(log: Log): void {
    const { id, payload } = log.evictOldest()
    this.batches.delete(id)
    this.#share -= shareOf(payload.length, this.#limits)
    if (log === this.#largest) this.#largest = this.#logs.reduce((a, b) => b.share > a.share ? b : a)
  }
}
