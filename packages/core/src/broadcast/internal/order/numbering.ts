import type { Address } from "../../../Address.ts"
import { encode } from "../../../node/Protocol.ts"
import type { Environment } from "../environment.ts"
import type * as Wire from "../messages.ts"
import { maxRumorIds, Message, packIds } from "../messages.ts"
import { idsThatFit, utf8Size } from "../messageSizes.ts"
import { type Header, writeHeader } from "./batch.ts"

/** Time after which a batch counts as the last one for now, in milliseconds. Earlier, the next batch may reveal a loss. */
const quietTime = 1000

/** Maximum number of ids in an answer. A larger hole takes several requests. */
const maxOffered = 64

/** The batches that this node has published on one topic. */
interface Published {
  latest: number
  /** The time of the latest batch, on the monotonic clock. */
  sentAt: number
  /** The rumor id of each batch, from the number `oldest`. */
  readonly ids: Map<number, number>
  oldest: number
  /** The members that have confirmed the latest number. */
  readonly informed: Set<Address>
}

/** The state that a restart after a defect keeps. */
export interface Numbers {
  readonly session: number
  readonly topics: Map<string, Published>
}

/**
 * The publisher's side of the order: it numbers the batches, and helps members that miss some.
 *
 * No later batch reveals the loss of the last one. So the node adds its latest number to the datagrams that it sends to
 * a member anyway, until that member confirms it. An idle cluster then sends nothing more.
 */
export class Numbering {
  readonly kept: Numbers
  readonly #environment: Environment

  constructor(environment: Environment, kept: Numbers) {
    this.#environment = environment
    this.kept = kept
  }

  /** Returns the header of the next batch, which must become a rumor in this step. */
  header(topic: string): Uint8Array {
    const { now } = this.#environment.context
    const { session, topics } = this.kept
    let published = topics.get(topic)
    if (published === undefined) {
      topics.set(topic, published = { latest: 0, sentAt: now, ids: new Map(), oldest: 1, informed: new Set() })
    }
    const sincePrevious = Math.max(0, Math.floor(now - published.sentAt))
    published.sentAt = now
    if (published.informed.size > 0) published.informed.clear()
    return writeHeader({ session, number: ++published.latest, sincePrevious })
  }

  /** Records the id of a rumor that this node has published. */
  record(topic: string, header: Header, id: number): void {
    const published = this.#find({ topic, session: header.session })
    if (published === undefined) return
    published.ids.set(header.number, id)
    while (published.oldest < header.number) {
      if (published.ids.size <= maxRumorIds && this.#heldId(published, published.oldest) !== undefined) return
      published.ids.delete(published.oldest++)
    }
  }

  /** Lists the requested batch and the ones before it, as far as this node still has them. */
  answer(request: typeof Wire.BatchRequest.Type): typeof Wire.BatchOffer.Type {
    const published = this.#find(request)
    const room = this.#environment.context.maxDatagramSize - utf8Size(request.topic)
    const limit = Math.min(maxOffered, idsThatFit(room))
    const ids: Array<number> = []
    while (ids.length < limit) {
      const id = published && this.#heldId(published, request.number - ids.length)
      if (id === undefined) break
      ids.push(id)
    }
    return { ...request, _tag: "BatchOffer", ids: packIds(ids) }
  }

  /** Returns the latest numbers that a member has not confirmed, as encoded messages. */
  *unconfirmed(member: Address): IterableIterator<Uint8Array> {
    const { now } = this.#environment.context
    const { session, topics } = this.kept
    for (const [topic, { informed, latest, sentAt }] of topics) {
      const age = Math.floor(now - sentAt)
      if (age < quietTime || informed.has(member)) continue
      yield encode(Message, { _tag: "LatestBatch", topic, session, number: latest, age })
    }
  }

  confirm(member: Address, confirmation: typeof Wire.LatestBatchAck.Type): void {
    const { members } = this.#environment.context
    const published = this.#find(confirmation)
    if (published?.latest !== confirmation.number) return
    const { informed } = published
    informed.add(member)
    if (informed.size <= members.size) return
    for (const address of informed) if (!members.hasAddress(address)) informed.delete(address)
  }

  #find({ session, topic }: { readonly topic: string; readonly session: number }): Published | undefined {
    return session === this.kept.session ? this.kept.topics.get(topic) : undefined
  }

  #heldId(published: Published, number: number): number | undefined {
    const id = published.ids.get(number)
    return id !== undefined && this.#environment.store.get(id) !== undefined ? id : undefined
  }
}
