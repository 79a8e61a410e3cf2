/**
 * Learns the state of a member that other members reach, but this node does not.
 *
 * A reporter (see `handshake.ts`) can mention a new member or a new incarnation in a gossip entry of its ping or pong.
 * A gossip entry contains no metadata, so this node normally gets the full state from the member's own pong. If that
 * pong does not arrive, this node fetches the reporter's member table instead.
 */
import type { Address } from "../../../Address.ts"
import { RecentMap } from "../../../internal/collections/recentMap.ts"
import type { MembershipState } from "../membershipState.ts"
import { type Entry, keyOf } from "../table/memberTable.ts"
import type { GossipEntry } from "./messages.ts"

/**
 * Time that this node waits for the member's own pong, in milliseconds. It is also the minimum time between two
 * fetches.
 */
const answerTime = 2000

/**
 * Minimum time between two fetches for the same member and incarnation, in milliseconds. The member table can refuse a
 * fetched state. Without this limit, the node would then fetch the same state again and again.
 */
const repeatTime = 30_000

const capacity = 1024

export class IndirectStates {
  readonly #state: MembershipState
  readonly #fetchTable: (from: Address) => void
  readonly #fetchedAt = new RecentMap<string, number>(capacity)
  #busyUntil = -Infinity

  constructor(state: MembershipState, fetchTable: (from: Address) => void) {
    this.#state = state
    this.#fetchTable = fetchTable
  }

  /**
   * Called when the reporter reaches a member, and this node lacks that member or its new incarnation. Fetches the
   * reporter's member table after `answerTime`, unless the missing state has arrived by then.
   */
  onReport(gossipEntry: GossipEntry, reporter: Entry): void {
    const { now } = this.#state
    if (now < this.#busyUntil) return
    const key = `${gossipEntry.incarnation} ${keyOf(gossipEntry)}`
    if (now - (this.#fetchedAt.get(key) ?? -Infinity) < repeatTime) return
    this.#busyUntil = now + answerTime
    this.#state.setRoundTimer(answerTime, () => {
      if (reporter.isGone || !isNews(gossipEntry, this.#state.table.get(keyOf(gossipEntry)))) return
      this.#fetchedAt.set(key, this.#state.now)
      this.#fetchTable(reporter.state.address)
    })
  }
}

/** Returns whether a gossip entry describes a member or an incarnation that the table lacks. */
export const isNews = (gossipEntry: GossipEntry, entry: Entry | undefined): boolean =>
  entry === undefined || gossipEntry.incarnation > entry.state.incarnation
