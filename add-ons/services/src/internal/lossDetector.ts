/**
 * Decides whether a node may have missed cache invalidations, and must therefore drop its whole cache.
 *
 * A sender numbers its key batches (see `../README.md`), and marks its last batch before it stops. While it runs, it is
 * "listed": it has an entry in `Presence` with the number of its latest batch. There are two signs of a loss.
 *
 * The first sign is a missing number. For example, a sender is listed with the number 7, but only the batches 1 to 6
 * have arrived. If batch 7 is still missing after 5 s, the node drops its cache.
 *
 * The second sign is a "lost" sender: one that has not been listed for 5 s, and whose last batch has not arrived. It
 * has crashed or is cut off, so it may have changed data without telling this node. The node drops its cache then, and
 * once more if the sender returns.
 *
 * The batches travel on a `Topic`, which also reports missing messages, but those reports are not enough. A topic does
 * not know that a sender is cut off or has crashed, or that some keys were never published. It also notices the loss of
 * a last message only after a time that grows with the cluster.
 *
 * All times are in milliseconds.
 */

/**
 * Time that the node waits for a missing batch, or for a sender that is not listed, before it assumes a loss. It is
 * long enough for several rounds of anti-entropy, which can still deliver the batch.
 */
const gracePeriod = 5000

/**
 * If a sender is lost and no other sender is listed, the node drops its cache a second time after this delay. The node
 * may itself be cut off, so the values that it has cached since the first drop may be outdated too. There is no third
 * drop, because the senders may really have crashed, and the surviving node would then keep losing its cache.
 */
const repeatTime = 60_000

/** After this time, the node assumes that a lost sender has ended. */
const maxLostTime = 24 * 3_600_000

/**
 * For this long after this node has joined, it can still receive batches from before the join. The batches of a sender
 * that has ended can arrive equally late.
 */
const replayTime = 60_000

/**
 * If this node is paused for longer than this time, it drops its cache, because a sender may have started and ended
 * during the pause.
 */
const maxPause = 30_000

/** Maximum number of tracked senders. Any sign of a further sender counts as a loss. */
const maxSenders = 16_384

/** Maximum number of batches of one sender that are recorded while an earlier batch is missing. */
const maxAhead = 16_384

/** Tracks which batches of one sender are missing. */
class ReceivedBatches {
  /** No batch up to this number is a concern any more: it has arrived, or the node has dropped its cache since. */
  #covered = 0
  #latest = 0
  /** The numbers of the batches that have arrived while an earlier batch is missing. */
  readonly #ahead = new Set<number>()
  /** Set while the node waits for missing batches. `upTo` is the highest number that it waits for. */
  #gap: { readonly upTo: number; readonly since: number } | undefined

  get isComplete(): boolean {
    return this.#covered >= this.#latest
  }

  get isWaiting(): boolean {
    return this.#gap !== undefined
  }

  /** Records that the batches up to this number exist. */
  expect(number: number): void {
    this.#latest = Math.max(this.#latest, number)
  }

  /** Records a batch. Returns false if it was already covered. */
  add(number: number): boolean {
    if (number <= this.#covered) return false
    this.expect(number)
    if (this.#ahead.size < maxAhead) this.#ahead.add(number)
    while (this.#ahead.has(this.#covered + 1)) {
      this.#covered++
      this.#ahead.delete(this.#covered)
    }
    return true
  }

  /** Records that the node drops its cache, so that it no longer needs the missing batches. */
  coverAll(): void {
    this.#covered = this.#latest
    this.#ahead.clear()
  }

  /** Ends a wait whose batches have arrived, and starts a new one if later batches are missing. */
  updateGap(now: number): void {
    if (this.#gap !== undefined && this.#covered < this.#gap.upTo) return
    this.#gap = this.isComplete ? undefined : { upTo: this.#latest, since: now }
  }

  isOverdue(now: number): boolean {
    return this.#gap !== undefined && now - this.#gap.since >= gracePeriod
  }
}

/**
 * Whether `Presence` lists a sender. `since` is the time since which the sender is not listed.
 *
 * A sender starts as `Unlisted`, or as `Replayed` if this node has only just joined. A `Replayed` sender has probably
 * ended before the join, so the node does not drop its cache for that sender's missing batches.
 *
 * ```text
 * any state -> Listed     `list` is called
 * Listed    -> Unlisted   `unlist` is called
 * Unlisted  -> Lost       the grace period has passed, and the sender's last batch has not arrived
 * ```
 */
type Listing =
  | { readonly _tag: "Listed" }
  | { readonly _tag: "Replayed" | "Unlisted" | "Lost"; readonly since: number }

interface Sender {
  readonly node: string
  readonly batches: ReceivedBatches
  listing: Listing
  /** Whether the sender's last batch has arrived. */
  isFinished: boolean
}

const isListed = ({ listing }: Sender): boolean => listing._tag === "Listed"

export class LossDetector {
  readonly #senders = new Map<string, Sender>()
  #syncedAt: number | undefined
  #checkedAt: number | undefined
  /** Whether a sender was lost, and no sender has returned or appeared since. */
  #hasUnreplacedSender = false
  /** Whether a sender has crashed or was cut off since this node has joined. */
  #hasSeenFault = false
  /** The time of the second drop, if one is planned: see `repeatTime`. */
  #repeatAt: number | undefined
  /** Whether the next call of `takeLoss` makes the node drop its cache. */
  #hasMissed = false

  /**
   * Whether this node has joined so recently that a missed batch may date from before its start. The other nodes have
   * applied such a batch, so the values that they have stored are still fresh. The result is false once a sender is
   * lost, because that sender may have changed any value without telling a node.
   */
  hasJustJoined(now: number): boolean {
    return this.#expectsReplays(now) && !this.#hasSeenFault
  }

  /**
   * Records that `Presence` has synced, so this node knows all running senders. Any of their batches that has not
   * arrived by now counts as missed.
   */
  markSynced(now: number): void {
    this.#syncedAt = now
    for (const sender of this.#senders.values()) if (!sender.batches.isComplete) this.markMissed()
  }

  /**
   * Records a batch. Returns false if the node can skip the batch, because it has already received that batch, or has
   * dropped its cache since.
   */
  receive(
    node: string,
    id: number,
    batch: { readonly number: number; readonly isLast: boolean },
    now: number
  ): boolean {
    const sender = this.#findOrAdd(node, id, now)
    sender.isFinished ||= batch.isLast
    return sender.batches.add(batch.number)
  }

  /** Records that `Presence` lists a sender, with `latest` as the number of its latest batch. */
  list(node: string, id: number, latest: number, now: number): void {
    const sender = this.#findOrAdd(node, id, now)
    // Drop the cache when a lost sender returns, because it may have changed data since the drop at its loss. Do the
    // same when another sender appears after a loss. In a deploy, the lost sender never returns, but it may have
    // changed data until the new sender replaced it.
    const replacesLostSender = !isListed(sender) && this.#hasUnreplacedSender
    if (sender.listing._tag === "Lost" || replacesLostSender) {
      this.markMissed()
      this.#hasUnreplacedSender = false
      this.#repeatAt = undefined
    }
    sender.batches.expect(latest)
    sender.listing = { _tag: "Listed" }
  }

  unlist(node: string, id: number, now: number): void {
    const sender = this.#findOrAdd(node, id, now)
    if (isListed(sender)) sender.listing = { _tag: "Unlisted", since: now }
  }

  markMissed(): void {
    this.#hasMissed = true
  }

  /** Returns true if the node must drop its cache now, and assumes that it does. Call it about once a second. */
  takeLoss(now: number): boolean {
    const wasPaused = this.#checkedAt !== undefined && now - this.#checkedAt > maxPause
    if (wasPaused) this.markMissed()
    this.#checkedAt = now
    for (const [key, sender] of this.#senders) {
      if (sender.listing._tag !== "Replayed") this.#checkGap(sender, now)
      this.#advanceListing(key, sender, now)
    }
    if (this.#repeatAt !== undefined && now >= this.#repeatAt) {
      this.#repeatAt = undefined
      this.markMissed()
    }
    if (!this.#hasMissed) return false
    this.#hasMissed = false
    for (const sender of this.#senders.values()) sender.batches.coverAll()
    return true
  }

  /** Whether batches from before the join can still arrive. */
  #expectsReplays(now: number): boolean {
    return this.#syncedAt === undefined || now < this.#syncedAt + replayTime
  }

  #checkGap(sender: Sender, now: number): void {
    sender.batches.updateGap(now)
    if (sender.batches.isOverdue(now)) this.markMissed()
  }

  /** Declares a sender lost, or forgets it, if it has not been listed for long enough. */
  #advanceListing(key: string, sender: Sender, now: number): void {
    const { listing } = sender
    if (listing._tag === "Listed") return
    const absence = now - listing.since
    if (absence < gracePeriod) return
    if (sender.isFinished || listing._tag === "Replayed") {
      if (absence > replayTime && !sender.batches.isWaiting) this.#senders.delete(key)
      return
    }
    this.#hasSeenFault = true
    const hasRestarted = this.#some((other) => other.node === sender.node && isListed(other))
    if (hasRestarted) {
      this.markMissed()
    } else if (listing._tag === "Unlisted") {
      sender.listing = { _tag: "Lost", since: listing.since }
      this.#recordLostSender(now)
    }
    if (hasRestarted || absence > maxLostTime) this.#senders.delete(key)
  }

  #recordLostSender(now: number): void {
    this.#hasUnreplacedSender = true
    this.markMissed()
    if (!this.#some(isListed)) this.#repeatAt = now + repeatTime
  }

  #some(predicate: (sender: Sender) => boolean): boolean {
    for (const sender of this.#senders.values()) if (predicate(sender)) return true
    return false
  }

  #findOrAdd(node: string, id: number, now: number): Sender {
    const key = `${node} ${id}`
    const known = this.#senders.get(key)
    if (known !== undefined) return known
    const sender: Sender = {
      node,
      batches: new ReceivedBatches(),
      listing: { _tag: this.#expectsReplays(now) ? "Replayed" : "Unlisted", since: now },
      isFinished: false
    }
    if (this.#senders.size < maxSenders) this.#senders.set(key, sender)
    else this.markMissed()
    return sender
  }
}
