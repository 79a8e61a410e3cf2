/**
 * The handoff of rumors: before a node leaves, it makes sure that a member that stays has its recent rumors.
 *
 * ```text
 * leaving node                          member
 *   HandoffRequest 7, 8, 9   ->
 *                            <-   HandoffResponse, lacking 9
 *                            <-   PullRequest 9
 *   PullResponse 9           ->
 *   HandoffRequest 9         ->
 *                            <-   HandoffResponse, lacking nothing
 * ```
 *
 * Without the handoff, a rolling deploy could remove the last copy of a rumor, because new nodes do not fetch the
 * rumors from before their start.
 *
 * A node hands off its own rumors, and the rumors that it has _adopted_. It adopts a rumor when a leaving node hands
 * the rumor off to it, or when the rumor's publisher dies. After a defect, it adopts all rumors that it has.
 *
 * This file handles the messages, and `lifecycleHandoff.ts` repeats the request until the member lacks nothing.
 */
import type { Address } from "../../Address.ts"
import { IdSet } from "../../internal/collections/idMap.ts"
import type { Peer } from "../../node/Protocol.ts"
import { isFireAndForget } from "../fireAndForget.ts"
import type { Environment } from "./environment.ts"
import { type HandoffRequest, type HandoffResponse, idsOf, packIds } from "./messages.ts"
import type { PendingRequests } from "./pull/pendingRequests.ts"

/** Maximum number of rumors in one request. */
export const maxHandoffIds = 1024

/** The answer of a member to one request. */
export interface Receipt {
  /** The rumors that the member is still fetching. */
  readonly lacking: ReadonlyArray<number>
  readonly isLeaving: boolean
}

export class RumorHandoff {
  readonly #environment: Environment
  readonly #requests: PendingRequests

  constructor(environment: Environment, requests: PendingRequests) {
    this.#environment = environment
    this.#requests = requests
  }

  get isEmpty(): boolean {
    return !this.#environment.upperLayer.hasOpenBatches && this.#ids().length === 0
  }

  /** Takes over the stored rumors of a member that has died, because that member could not hand them off. */
  adopt(origin: string): void {
    for (const held of this.#environment.store.held()) if (held.rumor.origin === origin) held.isAdopted = true
  }

  /**
   * Publishes the topic messages that still wait in an open batch. Returns the ids of all rumors that this node must
   * hand off.
   */
  begin(): Array<number> {
    this.#environment.upperLayer.flush()
    return this.#ids()
  }

  /**
   * Returns the ids of the rumors for which this node is responsible. It leaves out the rumors of maps and presence
   * (see `fireAndForget.ts`), because these features hand their data off themselves.
   */
  #ids(): Array<number> {
    const { store, upperLayer } = this.#environment
    const ids = new IdSet()
    for (const { id } of upperLayer.ownBatches.values()) ids.add(id)
    for (const { isAdopted, rumor } of store.held()) {
      const isResponsible = isAdopted === true || rumor.hops === 0
      if (isResponsible && !isFireAndForget(rumor.topic)) ids.add(rumor.id)
    }
    return [...ids].filter((id) => this.#isWithinRetention(id))
  }

  #isWithinRetention(id: number): boolean {
    const { clock, options, store, upperLayer } = this.#environment
    const rumor = store.get(id)?.rumor ?? upperLayer.ownBatches.get(id)
    return rumor !== undefined && clock.now - rumor.localPublishTime < options.retention
  }

  /** Asks a member to fetch rumors. The receipt is undefined if the member does not answer. */
  request(peer: Peer, ids: ReadonlyArray<number>, complete: (receipt: Receipt | undefined) => void): void {
    this.#environment.context.request(peer.address, { _tag: "HandoffRequest", ids: packIds(ids) }, (response) => {
      if (response?._tag !== "HandoffResponse") return complete(undefined)
      const lackingIds = new IdSet(idsOf(response.lacking))
      const lacking = ids.filter((id) => lackingIds.has(id) && this.#isWithinRetention(id))
      complete({ lacking, isLeaving: response.leaving })
    })
  }

  /** Takes over the listed rumors that this node has, and begins to fetch the others. */
  respond(from: Address, request: typeof HandoffRequest.Type): typeof HandoffResponse.Type {
    const { options, store } = this.#environment
    const ids = idsOf(request.ids).slice(0, maxHandoffIds)
    for (const id of ids) {
      const held = store.get(id)
      if (held !== undefined) held.isAdopted = true
    }
    const lacking = ids.filter((id) => !store.has(id))
    // Request the missing rumors as if they were too large for a datagram, so that they travel on the connection.
    this.#requests.add(from, { small: [], large: lacking, isRepair: false })
    return { _tag: "HandoffResponse", lacking: packIds(lacking), leaving: options.isLeaving?.() === true }
  }
}
