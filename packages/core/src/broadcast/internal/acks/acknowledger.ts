import type { Address } from "../../../Address.ts"
import { IdMap } from "../../../internal/idMap.ts"
import type { Environment } from "../environment.ts"
import { type AckRequest, maxAckedRumors, unpackIds } from "../messages.ts"
import type { PendingRequests } from "../pull/pendingRequests.ts"
import type { Counts } from "../strategies/spreadCounts.ts"

/** The last request of a publisher, until this node has acknowledged all its rumors. */
interface Request {
  readonly publisher: Address
  /** The member that has sent the request: the publisher, or its relay. */
  readonly from: Address
  readonly ids: ReadonlyArray<number>
  readonly isStreamed: boolean
  /** The number of rumors at the start of `ids` that this node has. */
  count: number
}

/**
 * Acknowledges the rumors of other publishers. The node answers each request immediately, which shows that it is running.
 * If rumors were missing, it answers again when it has them all.
 */
export class Acknowledger {
  readonly #environment: Environment
  readonly #counts: Counts
  readonly #requests: PendingRequests
  readonly #open = new Map<Address, Request>()
  /** The open requests, by their first missing rumor. */
  readonly #awaited = new IdMap<Request>()

  constructor(environment: Environment, counts: Counts, requests: PendingRequests) {
    this.#environment = environment
    this.#counts = counts
    this.#requests = requests
  }

  receive(message: typeof AckRequest.Type, from: Address): void {
    const { fetch, from: publisher = from, ids: packed, streamed } = message
    if (!this.#environment.context.members.hasAddress(publisher)) return
    const ids = unpackIds(packed)!.slice(0, maxAckedRumors)
    const request = { publisher, from, ids, isStreamed: streamed === true, count: 0 }
    this.close(publisher)
    this.#open.set(publisher, request)
    if (this.#advance(request)) return
    this.#answer(request)
    if (fetch !== true) return
    this.#requests.add(from, request.isStreamed ? [] : ids, request.isStreamed ? ids : [], true)
    this.#requests.hurry()
  }

  /** Call this function when the store has learned an id. */
  onRumor(id: number): void {
    const request = this.#awaited.size === 0 ? undefined : this.#awaited.get(id)
    if (request !== undefined) this.#advance(request)
  }

  /** Call this function when the subscribers are no longer behind. */
  resume(): void {
    for (const request of this.#open.values()) this.#advance(request)
  }

  /** Drops the request of a publisher. */
  close(publisher: Address): void {
    const request = this.#open.get(publisher)
    if (request === undefined) return
    this.#open.delete(publisher)
    this.#stopWaiting(request)
  }

  #stopWaiting({ count, ids }: Request): void {
    if (count < ids.length) this.#awaited.delete(ids[count]!)
  }

  /** Sends the last answer if this node has all rumors, and returns whether it has done so. */
  #advance(request: Request): boolean {
    const { options, store } = this.#environment
    const { ids } = request
    this.#stopWaiting(request)
    if (options.isBehind?.() === true) return false
    while (request.count < ids.length && store.has(ids[request.count]!)) request.count++
    if (request.count < ids.length) {
      this.#awaited.set(ids[request.count]!, request)
      return false
    }
    this.#open.delete(request.publisher)
    this.#answer(request)
    return true
  }

  #answer({ count, from, ids, isStreamed, publisher }: Request): void {
    const { options, sender } = this.#environment
    const ack = {
      _tag: "RumorAck",
      ...(count === 0 ? undefined : { last: ids[count - 1]! }),
      ...(options.isBehind?.() === true ? { busy: true } : undefined),
      ...(from === publisher ? undefined : { to: publisher })
    } as const
    if (!isStreamed || !sender.stream(from, ack, this.#counts)) sender.send(from, ack, this.#counts)
  }
}
