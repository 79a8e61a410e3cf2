/**
 * Decides whether a node may have missed invalidations.
 *
 * Each sender numbers its batches, lists its latest number in `Presence`, and marks its last batch. A node has missed
 * nothing if it has all numbers, and each sender is either listed or finished. All times are in milliseconds.
 *
 * The gaps of a topic are not enough for a cache. A topic does not know of a sender that is cut off or has crashed, or of
 * keys that were never published. It finds the loss of a last message only after a time that grows with the cluster.
 */

/** A batch may take this long to arrive. The time covers several rounds of anti-entropy. */
const graceTime = 5000

/**
 * A node that has lost all senders may be cut off itself, while they still change data. It drops its cache once more
 * after this time. Further drops would punish the survivor of a crash.
 */
const repeatTime = 60_000

/** After this time, the node assumes that a lost sender has ended. */
const maxLostTime = 24 * 3_600_000

/** Old batches can arrive for this long after a join, or after the end of their sender. */
const replayTime = 60_000

/** During a longer pause of this node, a sender can come and go unnoticed. */
const maxPause = 30_000

const maxSenders = 16_384

/** Maximum number of one sender's batches that have overtaken a missing batch. */
const maxAhead = 16_384

interface Sender {
  readonly node: string
  /** This node has all batches up to this number, or has dropped its cache after them. */
  covered: number
  latest: number
  readonly ahead: Set<number>
  gap: { readonly upTo: number; readonly since: number } | undefined
  isFinished: boolean
  /** Whether a new node knows the sender only from its batches. Such a sender has probably ended before the join. */
  isReplayed: boolean
  /** `undefined` while the sender is listed. */
  unlistedAt: number | undefined
  isLost: boolean
}

export class Ledger {
  readonly #senders = new Map<string, Sender>()
  #syncedAt = Infinity
  #checkedAt = Infinity
  /** Whether a sender was lost, and no sender has returned or appeared since. */
  #hasVacancy = false
  #repeatAt = Infinity
  #hasMissed = false

  /** Whether batches from before the join can still arrive. */
  isNew(now: number): boolean {
    return now < this.#syncedAt + replayTime
  }

  /** Records that all current senders are listed. Their earlier batches count as missed. */
  synced(now: number): void {
    this.#syncedAt = now
    for (const sender of this.#senders.values()) if (sender.covered < sender.latest) this.miss()
  }

  /** Records a batch. Returns false if the node does not have to apply it. */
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
    // a lost sender may have changed data until it returned, or until a deploy replaced it
    if (sender.isLost || sender.unlistedAt !== undefined && this.#hasVacancy) {
      this.miss()
      this.#hasVacancy = false
      this.#repeatAt = Infinity
    }
    sender.latest = Math.max(sender.latest, latest)
    sender.unlistedAt = undefined
    sender.isLost = sender.isReplayed = false
  }

  unlist(node: string, id: number, now: number): void {
    this.#sender(node, id, now).unlistedAt ??= now
  }

  miss(): void {
    this.#hasMissed = true
  }

  /** Returns true if the node must drop its cache now. Call it about once a second. */
  check(now: number): boolean {
    if (now - this.#checkedAt > maxPause) this.miss()
    this.#checkedAt = now
    for (const [key, sender] of this.#senders) {
      if (!sender.isReplayed) this.#checkGap(sender, now)
      if (this.#checkAbsence(sender, now) === "Forget") this.#senders.delete(key)
    }
    if (now >= this.#repeatAt) {
      this.#repeatAt = Infinity
      this.miss()
    }
    if (!this.#hasMissed) return false
    this.#hasMissed = false
    for (const sender of this.#senders.values()) {
      sender.covered = sender.latest
      sender.ahead.clear()
    }
    return true
  }

  #checkGap(sender: Sender, now: number): void {
    if (sender.gap === undefined || sender.covered >= sender.gap.upTo) {
      sender.gap = sender.covered < sender.latest ? { upTo: sender.latest, since: now } : undefined
    } else if (now - sender.gap.since >= graceTime) this.miss()
  }

  #checkAbsence(sender: Sender, now: number): "Keep" | "Forget" {
    const absence = now - (sender.unlistedAt ?? now)
    if (absence < graceTime) return "Keep"
    if (sender.isFinished || sender.isReplayed) return absence > replayTime && !sender.gap ? "Forget" : "Keep"
    const hasRestarted = this.#some(({ node, unlistedAt }) => node === sender.node && unlistedAt === undefined)
    if (hasRestarted) {
      this.miss()
      return "Forget"
    }
    if (!sender.isLost) this.#lose(sender, now)
    return absence > maxLostTime ? "Forget" : "Keep"
  }

  #lose(sender: Sender, now: number): void {
    sender.isLost = this.#hasVacancy = true
    this.miss()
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
      isReplayed: this.isNew(now),
      unlistedAt: now,
      isLost: false
    }
    if (this.#senders.size < maxSenders) this.#senders.set(key, sender)
    else this.miss()
    return sender
  }
}
