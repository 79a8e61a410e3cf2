/**
 * Decides whether a node may have missed cache invalidations, and must therefore drop its whole cache.
 *
 * A sender publishes invalidated keys in numbered batches, and marks its last batch before it stops. While it runs, it
 * is "listed": it has an entry in `Presence` with the number of its latest batch. There are two signs of a loss.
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

const maxSenders = 16_384

/** Maximum number of batches of one sender that are recorded while an earlier batch is missing. */
const maxAhead = 16_384

interface Sender {
  readonly node: string
  /** No batch up to this number is a concern any more: it has arrived, or the node has dropped its cache since. */
  covered: number
  latest: number
  /** The numbers of the batches that have arrived while an earlier batch is missing. */
  readonly ahead: Set<number>
  /**
   * Set while batches are missing. The node has been waiting since the time `since` for the batches up to the number
   * `upTo`.
   */
  gap: { readonly upTo: number; readonly since: number } | undefined
  isFinished: boolean
  /**
   * Whether this node has first heard of the sender shortly after its own join, and has never seen it listed. Such a
   * sender has probably ended before the join, so the node does not drop its cache for that sender's missing batches.
   */
  isReplayed: boolean
  /** The time since which the sender is not listed, or `undefined` while it is listed. */
  unlistedAt: number | undefined
  isLost: boolean
}

export class LossDetector {
  readonly #senders = new Map<string, Sender>()
  #syncedAt = Infinity
  #checkedAt = Infinity
  /** Whether a sender was lost, and no sender has returned or appeared since. */
  #hasUnreplacedSender = false
  /** Whether a sender has crashed or was cut off since this node has joined. */
  #hasSeenFault = false
  #repeatAt = Infinity
  #hasMissed = false

  /**
   * Whether a missed batch may date from before the join, so that values which other nodes have stored are still
   * fresh. This ends with the first lost sender, because that sender may have changed any value without telling a node.
   */
  isNew(now: number): boolean {
    return this.#expectsReplays(now) && !this.#hasSeenFault
  }

  /**
   * Records that `Presence` has synced, so this node knows all running senders. Any of their batches that has not
   * arrived by now counts as missed.
   */
  markSynced(now: number): void {
    this.#syncedAt = now
    for (const sender of this.#senders.values()) if (sender.covered < sender.latest) this.markMissed()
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
    const sender = this.#sender(node, id, now)
    sender.isFinished ||= batch.isLast
    if (batch.number <= sender.covered) return false
    sender.latest = Math.max(sender.latest, batch.number)
    if (sender.ahead.size < maxAhead) sender.ahead.add(batch.number)
    while (sender.ahead.delete(sender.covered + 1)) sender.covered++
    return true
  }

  list(node: string, id: number, latest: number, now: number): void {
    const sender = this.#sender(node, id, now)
    // Drop the cache when a lost sender returns, because it may have changed data since the drop at its loss. Do the
    // same when another sender appears after a loss. In a deploy, the lost sender never returns, but it may have
    // changed data until the new sender replaced it.
    const replacesLostSender = sender.unlistedAt !== undefined && this.#hasUnreplacedSender
    if (sender.isLost || replacesLostSender) {
      this.markMissed()
      this.#hasUnreplacedSender = false
      this.#repeatAt = Infinity
    }
    sender.latest = Math.max(sender.latest, latest)
    sender.unlistedAt = undefined
    sender.isLost = false
    sender.isReplayed = false
  }

  unlist(node: string, id: number, now: number): void {
    this.#sender(node, id, now).unlistedAt ??= now
  }

  markMissed(): void {
    this.#hasMissed = true
  }

  /** Returns true if the node must drop its cache now. Call it about once a second. */
  check(now: number): boolean {
    if (now - this.#checkedAt > maxPause) this.markMissed()
    this.#checkedAt = now
    for (const [key, sender] of this.#senders) {
      if (!sender.isReplayed) this.#checkGap(sender, now)
      if (this.#checkAbsence(sender, now) === "Forget") this.#senders.delete(key)
    }
    if (now >= this.#repeatAt) {
      this.#repeatAt = Infinity
      this.markMissed()
    }
    if (!this.#hasMissed) return false
    this.#hasMissed = false
    for (const sender of this.#senders.values()) {
      sender.covered = sender.latest
      sender.ahead.clear()
    }
    return true
  }

  /** Whether batches from before the join can still arrive. */
  #expectsReplays(now: number): boolean {
    return now < this.#syncedAt + replayTime
  }

  #checkGap(sender: Sender, now: number): void {
    if (sender.gap === undefined || sender.covered >= sender.gap.upTo) {
      sender.gap = sender.covered < sender.latest ? { upTo: sender.latest, since: now } : undefined
    } else if (now - sender.gap.since >= gracePeriod) this.markMissed()
  }

  #checkAbsence(sender: Sender, now: number): "Keep" | "Forget" {
    const absence = now - (sender.unlistedAt ?? now)
    if (absence < gracePeriod) return "Keep"
    if (sender.isFinished || sender.isReplayed) return absence > replayTime && !sender.gap ? "Forget" : "Keep"
    this.#hasSeenFault = true
    const hasRestarted = this.#some(({ node, unlistedAt }) => node === sender.node && unlistedAt === undefined)
    if (hasRestarted) {
      this.markMissed()
      return "Forget"
    }
    if (!sender.isLost) this.#lose(sender, now)
    return absence > maxLostTime ? "Forget" : "Keep"
  }

  #lose(sender: Sender, now: number): void {
    sender.isLost = true
    this.#hasUnreplacedSender = true
    this.markMissed()
    if (!this.#some(({ unlistedAt }) => unlistedAt === undefined)) this.#repeatAt = now + repeatTime
  }

  #some(predicate: (sender: Sender) => boolean): boolean {
    for (const sender of this.#senders.values()) if (predicate(sender)) return true
    return false
  }

  #sender(node: string, id: number, now: number): Sender {
    const key = `${node} ${id}`
    const known = this.#senders.get(key)
    if (known !== undefined) return known
    const sender: Sender = {
      node,
      covered: 0,
      latest: 0,
      ahead: new Set(),
      gap: undefined,
      isFinished: false,
      isReplayed: this.#expectsReplays(now),
      unlistedAt: now,
      isLost: false
    }
    if (this.#senders.size < maxSenders) this.#senders.set(key, sender)
    else this.markMissed()
    return sender
  }
}
