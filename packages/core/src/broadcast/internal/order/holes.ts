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
  /** The last time at which one of these batches arrived. */
  progressAt: number
  /** The last time at which the publisher offered the first missing batch. */
  offeredAt: number
  /** The number of a batch that the publisher cannot supply. */
  refused: number | undefined
}

/**
 * Fetches the missing batches of all sequences from their publishers, and decides when to give up.
 *
 * Time alone does not prove a loss, because a partition can end within the retention. So the node gives up after
 * `gapTimeout` without progress only if the publisher no longer has the batch, or if the retention has passed.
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
      this.#waits.set(sequence, { upTo: sequence.latest, progressAt: now, offeredAt: -Infinity, refused: undefined })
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
    if (wait === undefined || offer.number !== sequence.next) return
    const ids = unpackIds(offer.ids)!
    // if the store knows the id of a missing batch, this node has refused the rumor
    const isOffered = ids.length > 0 && !store.has(ids[0]!)
    if (isOffered) wait.offeredAt = clock.now
    else wait.refused = offer.number
    // without an order, no message waits for the batch, so anti-entropy is fast enough
    if (sequence.follower.isOrdered) this.#requests.add(from, ids, [], true)
  }

  /** Returns the time without progress after which the node asks the publisher. Until then, a rumor may be spreading. */
  #intervalOf({ follower }: Sequence): number {
    return Math.max(minInterval, Math.min(this.#environment.options.antiEntropy.settling / 2, follower.gapTimeout / 4))
  }

  #setTimer(sequence: Sequence, delay: number): void {
    if (this.#timed.has(sequence)) return
    this.#timed.add(sequence)
    this.#environment.context.setTimer(Math.ceil(delay), () => {
      this.#timed.delete(sequence)
      this.#check(sequence)
    })
  }

  #check(sequence: Sequence): void {
    const wait = this.#waits.get(sequence)
    if (wait === undefined || sequence.isComplete) return this.forget(sequence)
    const remaining = wait.progressAt + this.#intervalOf(sequence) - this.#environment.clock.now
    if (remaining > 0) return this.#setTimer(sequence, remaining)
    const hole = sequence.endOfHole()
    // the subscribers that needed the missing batches may have ended
    sequence.learn(hole)
    if (sequence.next <= hole.number) {
      if (this.#isHopeless(sequence, wait, hole)) sequence.giveUp(wait.upTo)
      else this.#ask(sequence)
    }
    this.update(sequence)
  }

  #isHopeless({ follower, next, origin }: Sequence, wait: Wait, hole: Position): boolean {
    const { clock: { now }, context, options } = this.#environment
    if (now - Math.max(wait.progressAt, wait.offeredAt) < follower.gapTimeout) return false
    const isRepaired = options.antiEntropy.mode !== "off" && origin !== context.id
    return !isRepaired || wait.refused === next || now - hole.bornAt >= options.retention
  }

  #ask({ next: number, origin, session, topic }: Sequence): void {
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
