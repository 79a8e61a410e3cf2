import type { Address } from "../../../Address.ts"
import { RecentMap } from "../../../internal/recentMap.ts"
import { encode, type Sender } from "../../../node/Protocol.ts"
import type { Rumor } from "../../Strategy.ts"
import type { Environment } from "../environment.ts"
import type * as Wire from "../messages.ts"
import { Message } from "../messages.ts"
import type { PendingRequests } from "../pull/pendingRequests.ts"
import { readHeader } from "./batch.ts"
import { Holes } from "./holes.ts"
import { Numbering, type Numbers } from "./numbering.ts"
import { type Follower, Sequence } from "./sequence.ts"

/** Maximum number of publishing processes that a node remembers for one topic. */
const maxSequences = 16_384

/** Maximum number of confirmations that wait for a datagram to one member. The member repeats the other numbers. */
const maxConfirmations = 64

/** Minimum time between two searches for publishers that are gone, in milliseconds. */
const sweepInterval = 1000

/**
 * Other clocks have measured the age of a batch, and they can run faster. This factor shortens the age, so that a batch
 * does not seem older than a subscription that came first.
 */
const driftFactor = 0.99

interface Followed {
  readonly follower: Follower
  readonly sequences: RecentMap<string, Sequence>
  sweptAt: number
}

/** The state that a restart after a defect keeps. */
export interface KeptOrder {
  readonly numbers: Numbers
  readonly topics: Map<string, Followed>
}

export const initialOrder = (session: number): KeptOrder => ({
  numbers: { session, topics: new Map() },
  topics: new Map()
})

const keyOf = (origin: string, session: number): string => `${session} ${origin}`

/** Numbers the batches of this node, and delivers those of each publisher in order. */
export class Order {
  readonly kept: KeptOrder
  readonly #environment: Environment
  readonly #numbering: Numbering
  readonly #holes: Holes
  /** The confirmations that wait for the next datagram to each member, by topic. */
  readonly #confirmations = new Map<Address, Map<string, Uint8Array>>()

  constructor(environment: Environment, requests: PendingRequests, kept: KeptOrder) {
    this.kept = kept
    this.#environment = environment
    this.#numbering = new Numbering(environment, kept.numbers)
    this.#holes = new Holes(environment, requests)
  }

  start(): void {
    for (const { sequences } of this.kept.topics.values()) {
      for (const sequence of sequences.values()) this.#holes.update(sequence)
    }
  }

  /** Returns the header of the next batch, which must become a rumor in this step. */
  header(topic: string): Uint8Array {
    return this.#numbering.header(topic)
  }

  /** Starts to deliver the batches of a topic. It sends nothing and sets no timer, so it needs no step. */
  follow(topic: string, follower: Follower): void {
    const sequences = new RecentMap<string, Sequence>(maxSequences, (oldest) => oldest.giveUp(oldest.latest))
    const followed = { follower, sequences, sweptAt: -Infinity }
    this.kept.topics.set(topic, followed)
    // the stored rumors do not arrive again, so no sequence may wait for them
    for (const { rumor } of this.#environment.store.held()) {
      const header = rumor.topic === topic ? readHeader(rumor.payload) : undefined
      if (header === undefined) continue
      this.#sequence(followed, { ...rumor, ...header }).learn({ number: header.number, bornAt: rumor.bornAt })
    }
  }

  unfollow(topic: string): void {
    for (const sequence of this.kept.topics.get(topic)?.sequences.values() ?? []) this.#holes.forget(sequence)
    this.kept.topics.delete(topic)
  }

  /** Handles a new rumor of any topic, from this node or from a peer. */
  add(rumor: Rumor): void {
    const { origin, topic } = rumor
    const followed = this.kept.topics.get(topic)
    if (followed === undefined && rumor.hops > 0) return
    const header = readHeader(rumor.payload)
    // the subscriber reports the malformed batch
    if (header === undefined) return followed?.follower.onRumor(rumor)
    if (rumor.hops === 0) this.#numbering.record(topic, header, rumor.id)
    if (followed === undefined) return
    const { number, session, sincePrevious } = header
    const age = this.#environment.clock.now - rumor.bornAt
    const sequence = this.#sequence(followed, { topic, origin, session })
    const bornAt = followed.follower.now() - driftFactor * age
    sequence.add(rumor, { number, bornAt }, bornAt - driftFactor * sincePrevious)
    this.#holes.update(sequence, number)
  }

  receive({ address, member }: Sender, message: Wire.OrderMessage): void {
    const { counts, sender } = this.#environment
    if (member === undefined) return
    switch (message._tag) {
      case "LatestBatch":
        return this.#receiveLatest(member.id, address, message)
      case "LatestBatchAck":
        return this.#numbering.confirm(address, message)
      case "BatchRequest":
        return sender.send(address, this.#numbering.answer(message), counts.of("anti-entropy"))
      case "BatchOffer": {
        const sequence = this.kept.topics.get(message.topic)?.sequences.get(keyOf(member.id, message.session))
        if (sequence !== undefined) this.#holes.receive(sequence, message, address)
      }
    }
  }

  /** Returns whether a member has not confirmed a latest number of this node. */
  hasNewsFor(member: Address): boolean {
    return this.#numbering.unconfirmed(member).next().done !== true
  }

  /** Returns the confirmations and latest numbers for a member. Together they have at most `room` bytes. */
  piggyback(room: number, to: Address): Array<Uint8Array> {
    const messages: Array<Uint8Array> = []
    const confirmations = this.#confirmations.get(to)
    if (confirmations === undefined && this.kept.numbers.topics.size === 0) return messages
    let left = room
    for (const [topic, message] of confirmations ?? []) {
      if ((left -= message.length) < 0) return messages
      messages.push(message)
      confirmations!.delete(topic)
    }
    this.#confirmations.delete(to)
    for (const message of this.#numbering.unconfirmed(to)) {
      if ((left -= message.length) < 0) break
      messages.push(message)
    }
    return messages
  }

  #receiveLatest(origin: string, from: Address, { age, number, session, topic }: typeof Wire.LatestBatch.Type): void {
    const followed = this.kept.topics.get(topic)
    if (followed !== undefined) {
      const sequence = this.#sequence(followed, { topic, origin, session })
      sequence.learn({ number, bornAt: followed.follower.now() - driftFactor * age })
      this.#holes.update(sequence)
    }
    const { members } = this.#environment.context
    const waiting = this.#confirmations.get(from) ?? new RecentMap<string, Uint8Array>(maxConfirmations)
    this.#confirmations.set(
      from,
      waiting.set(topic, encode(Message, { _tag: "LatestBatchAck", topic, session, number }))
    )
    if (this.#confirmations.size <= members.size) return
    for (const address of this.#confirmations.keys()) {
      if (!members.hasAddress(address)) this.#confirmations.delete(address)
    }
  }

  #sequence(followed: Followed, name: Pick<Sequence, "topic" | "origin" | "session">): Sequence {
    const { follower, sequences } = followed
    const key = keyOf(name.origin, name.session)
    let sequence = sequences.get(key)
    if (sequence === undefined) {
      this.#sweep(followed)
      sequences.set(key, sequence = new Sequence(name, follower))
    }
    sequence.usedAt = this.#environment.clock.now
    return sequence
  }

  /** Forgets the publishers that are gone, once the node would refuse their rumors as too old. */
  #sweep(followed: Followed): void {
    const { clock: { now }, context, options } = this.#environment
    if (now - followed.sweptAt < sweepInterval) return
    followed.sweptAt = now
    // of the processes with one name, only the last one can still run
    const newest = new Map<string, number>()
    for (const { latest, origin } of followed.sequences.values()) {
      newest.set(origin, Math.max(newest.get(origin) ?? -Infinity, latest.bornAt))
    }
    for (const [key, { isComplete, latest, origin, usedAt }] of followed.sequences) {
      const isLive = origin === context.id || context.members.get(origin) !== undefined
      const isGone = !isLive || latest.bornAt < newest.get(origin)!
      if (isGone && isComplete && now - usedAt > options.dedupWindow) followed.sequences.delete(key)
    }
  }
}
