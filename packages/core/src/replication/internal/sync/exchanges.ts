/**
 * The sessions of a first sync and of a hand-over. Unlike those of anti-entropy, they are never skipped, and they
 * report whether they were complete.
 */
import type { Peer } from "../../../node/Protocol.ts"
import { Session } from "../antiEntropy/session.ts"
import type { ReplicatedCollection } from "../collection/collection.ts"
import type { ReplicaContext } from "../context.ts"

/** `Fetch` needs a synced peer, and `Merge` any peer. `Give` needs a peer that refuses no entry. */
export type Purpose = "Fetch" | "Merge" | "Give"

export interface Exchange {
  readonly name: string
  readonly peer: Peer
  readonly purpose: Purpose
  readonly complete: (isComplete: boolean) => void
}

const maxRunning = 16

/**
 * A session is repeated if entries have vanished before their transfer. In a map whose entries expire all the time,
 * that can happen in each session. So the last one counts as complete.
 */
const maxSessions = 3

export class Exchanges {
  readonly #context: ReplicaContext
  readonly #collections: ReadonlyMap<string, ReplicatedCollection>
  /** The running exchanges, each with the time of its start or of its last response. */
  readonly #running = new Map<Exchange, number>()
  readonly #waiting: Array<Exchange> = []
  #progressAt = -Infinity

  constructor(context: ReplicaContext, collections: ReadonlyMap<string, ReplicatedCollection>) {
    this.#context = context
    this.#collections = collections
  }

  add(exchange: Exchange): void {
    this.#waiting.push(exchange)
    this.#startWaiting()
  }

  /** Returns whether this node is fetching a collection. A second session would transfer the same entries again. */
  isFetching(name: string): boolean {
    return [...this.#running.keys()].some((exchange) => exchange.name === name && exchange.purpose === "Fetch")
  }

  /** Returns whether any exchange has advanced in the last milliseconds. All count, because they share the links. */
  hasProgressed(millis: number): boolean {
    const { node, now } = this.#context
    const since = now - millis
    // on a slow link, one response can take minutes
    return this.#progressAt > since
      || [...this.#running].some(([{ peer }, sentAt]) => sentAt < since && node.isHeardSince(peer, since))
  }

  #startWaiting(): void {
    while (this.#running.size < maxRunning && this.#waiting.length > 0) this.#open(this.#waiting.shift()!, 1)
  }

  #open(exchange: Exchange, number: number): void {
    const collection = this.#collections.get(exchange.name)
    const member = this.#context.members.get(exchange.peer.id)
    if (collection === undefined || member === undefined || member.deadSince !== undefined) {
      return exchange.complete(false)
    }
    const session = new Session(this.#context, collection, member, exchange.purpose === "Give" ? "push" : "pushPull")
    this.#running.set(exchange, this.#context.now)
    session.run((response) => {
      this.#running.set(exchange, this.#context.now)
      // a peer that only opens sessions makes no progress
      if (response?._tag === "ReconcileResponse") this.#progressAt = this.#context.now
      // the peer may have restarted since it has reported its state
      const isUseless = exchange.purpose === "Fetch" && response?._tag === "SessionOpened" && response.syncing === true
      return !isUseless && this.#collections.get(exchange.name) === collection
    }, (outcome) => {
      if (outcome._tag === "Ended") this.#progressAt = this.#context.now
      this.#running.delete(exchange)
      const { gap } = session
      if (outcome._tag === "Broken" || gap === "Restarted" || gap === "Premature") exchange.complete(false)
      else if (gap === "Refused" && exchange.purpose === "Give") exchange.complete(false)
      else if (gap !== undefined && number < maxSessions) this.#open(exchange, number + 1)
      else exchange.complete(true)
      this.#startWaiting()
    })
  }
}
