import type { Address } from "../../../Address.ts"
import type { Environment } from "../environment.ts"
import type * as Wire from "../messages.ts"
import { unpackIds } from "../messages.ts"
import type { PendingRequests } from "../pull/pendingRequests.ts"
import type { Position, Sequence } from "./sequence.ts"

/** Minimum time between two requests for a hole, in milliseconds. */
const minInterval = 100

/** The wait for the batches that were missing at one moment. */
interface Wait {
  readonly upTo: Position
  /** The time of the next request. */
  askAt: number
  /** The last time at which one of these batches arrived, or seemed to be on its way. */
  progressAt: number
  /** The number of the batch that the publisher has offered last. */
  offered?: number
  /** The number of a batch that the publisher cannot supply. */
  refused: number | undefined
}

/**
 * Fetches the missing batches of all sequences from their publishers, and decides when to give up.
 *
 * After `gapTimeout` without progress, the node reports a gap. But time alone does not prove a loss, because a partition
 * can end within the retention. So the node skips a hole only if the publisher no longer has it, or if the retention has
 * passed.
 *
 * The node fetches a hole from its end. Only a batch tells the time of the previous one, and the start of a hole can be
 * older than all subscribers, or already evicted.
 */
export class Holes {
  readonly #environment: Environment
  readonly #requests: PendingRequests
  readonly #waits = new Map<Sequence, Wait>()
  readonly #timed = new Set<Sequence>()

  constructor(environment: Environment, requests: PendingRequests) {
    this.#environment = environment
    this.#requests = requests
  }

  /**
   * Call this function after each change of a sequence.
   *
   * @param arrived the number of a batch that has just arrived
   */
  update(sequence: Sequence, arrived = Infinity): void {
    if (sequence.isComplete) return this.forget(sequence)
    const { now } = this.#environment.clock
    const wait = this.#waits.get(sequence)
    if (wait === undefined || sequence.next > wait.upTo.number) {
      const askAt = now + this.#intervalOf(sequence)
      this.#waits.set(sequence, { upTo: sequence.latest, askAt, progressAt: now, refused: undefined })
    } else if (arrived <= wait.upTo.number) wait.progressAt = now
    this.#setTimer(sequence, this.#intervalOf(sequence))
    this.#limitMemory()
  }

  forget(sequence: Sequence): void {
    this.#waits.delete(sequence)
  }

  receive(sequence: Sequence, offer: typeof Wire.BatchOffer.Type, from: Address): void {
    const { clock, store } = this.#environment
    const wait = this.#waits.get(sequence)
    if (wait === undefined || offer.number < sequence.next) return
    const ids = unpackIds(offer.ids)!
    // if the store knows the id of a missing batch, this node has refused the rumor
    const isOffered = ids.length > 0 && !store.has(ids[0]!)
    if (!isOffered) wait.refused = offer.number
    else if (wait.offered !== offer.number || !sequence.follower.isOrdered || this.#isFetching(wait)) {
      wait.offered = offer.number
      wait.progressAt = clock.now
    }
    // without an order, no message waits for the batch, so anti-entropy is fast enough
    if (sequence.follower.isOrdered) this.#requests.add(from, ids, [], true)
  }

  /** A repeated offer is progress only while connections carry bytes. Behind a firewall, a large batch never arrives. */
  #isFetching({ progressAt }: Wait): boolean {
    const { clock, context } = this.#environment
    for (let at = 0; at < context.members.size; at++) {
      if (context.isHeardSince(context.members.at(at), progressAt - clock.slept)) return true
    }
    return false
  }

  /** Returns the time before each request. Before the first one, a rumor may still be spreading. */
  #intervalOf({ follower }: Sequence): number {
    return Math.max(minInterval, Math.min(this.#environment.options.antiEntropy.settling / 2, follower.gapTimeout / 4))
  }

  #setTimer(sequence: Sequence, delay: number): void {
    if (this.#timed.has(sequence)) return
    this.#timed.add(sequence)
    const { clock, context } = this.#environment
    const dueAt = clock.now + Math.ceil(delay)
    context.setTimer(Math.ceil(delay), () => {
      this.#timed.delete(sequence)
      this.#check(sequence, Math.max(0, clock.now - dueAt))
    })
  }

  /** @param lateness the time for which this node was paused, and could make no progress */
  #check(sequence: Sequence, lateness: number): void {
    const { now } = this.#environment.clock
    const wait = this.#waits.get(sequence)
    if (wait === undefined || sequence.isComplete) return this.forget(sequence)
    wait.progressAt = Math.min(now, wait.progressAt + lateness)
    if (wait.askAt > now) return this.#setTimer(sequence, wait.askAt - now)
    wait.askAt = now + this.#intervalOf(sequence)
    const hole = sequence.endOfHole()
    // the subscribers that needed the missing batches may have ended
    sequence.learn(hole)
    if (sequence.next <= hole.number) {
      const isOverdue = now - wait.progressAt >= sequence.follower.gapTimeout
      if (isOverdue) sequence.report(hole)
      if (isOverdue && this.#isHopeless(sequence, wait, hole)) sequence.giveUp(wait.upTo)
      else this.#ask(sequence, hole)
    }
    this.update(sequence)
  }

  #isHopeless({ origin }: Sequence, wait: Wait, hole: Position): boolean {
    const { clock: { now }, context, options } = this.#environment
    const isRepaired = options.antiEntropy.mode !== "off" && origin !== context.id
    return !isRepaired || wait.refused === hole.number || now - hole.bornAt >= options.retention
  }

  #ask({ origin, session, topic }: Sequence, { number }: Position): void {
    const { context, counts, options, sender } = this.#environment
    const publisher = context.members.get(origin)
    if (publisher === undefined || options.antiEntropy.mode === "off") return
    sender.send(publisher.address, { _tag: "BatchRequest", topic, session, number }, counts.of("anti-entropy"))
  }

  /** If the node holds more batches back than its store can keep, it gives up on the sequence with the largest share. */
  #limitMemory(): void {
    const { maxBytes, maxRumors } = this.#environment.options
    let bytes = 0
    let size = 0
    for (const sequence of this.#waits.keys()) {
      bytes += sequence.bytes
      size += sequence.size
    }
    if (bytes <= maxBytes && size <= maxRumors) return
    const share = (sequence: Sequence) => bytes > maxBytes ? sequence.bytes : sequence.size
    const largest = [...this.#waits.keys()].reduce((a, b) => share(b) > share(a) ? b : a)
    largest.giveUp(largest.latest)
    this.forget(largest)
  }
}
