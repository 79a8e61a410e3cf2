/**
 * Handshakes with candidates, which are nodes that are not members yet. A handshake starts when a candidate sends a
 * ping, or when a member mentions the candidate in a gossip entry (`gossipEntries.ts`). That member is called a
 * _reporter_.
 *
 * ```text
 * reporter                 this node             candidate
 *   mentions it       ->     PING, nonce 5  ->
 *                                           <-   PONG, nonce 5: the candidate becomes a member
 * ```
 *
 * This node pings the candidate until it answers. A mention alone never makes a node a member, so wrong names or
 * addresses never enter the table.
 *
 * If the candidate does not answer within `nodeTimeout`, this node tells the reporters that it suspects the candidate.
 * They may need this suspicion to reach the majority that declares the candidate dead (FAIL).
 */
import type { Peer } from "../../../node/Protocol.ts"
import { type Entry, keyOf } from "../table/memberTable.ts"
import type { Bus } from "./bus.ts"
import type { BusPong, GossipEntry } from "./messages.ts"
import { reportValidity, retriesPerTimeout } from "./settings.ts"

interface Candidate extends Peer {
  readonly incarnation: number
  readonly nonce: number
  since: number
  sentAt: number
  /** The members that have told this node about the candidate. */
  readonly reporters: Set<Entry>
}

/** Maximum number of handshakes at a time. */
const maxCandidates = 1024

/** Time until the first ping is repeated, in milliseconds. */
const firstRetry = 250

/** Maximum number of reporters that are kept for one candidate. */
const maxReporters = 64

export class Handshakes {
  readonly #bus: Bus
  readonly #ping: (to: Peer, nonce: number) => void
  readonly #candidates = new Map<string, Candidate>()

  constructor(bus: Bus, ping: (to: Peer, nonce: number) => void) {
    this.#bus = bus
    this.#ping = ping
  }

  /** @param reporter the member that has reported the node. Undefined if the node has sent a message itself */
  start({ address, id, incarnation }: Pick<GossipEntry, "id" | "address" | "incarnation">, reporter?: Entry): void {
    const { context, now } = this.#bus.state
    // Ignore a candidate with this node's own address. Such a candidate is an earlier process that had the address.
    if (address === context.address) return
    const key = keyOf({ id, address })
    const known = this.#candidates.get(key)
    if (known !== undefined) {
      if (reporter !== undefined && known.reporters.size < maxReporters) known.reporters.add(reporter)
      return
    }
    if (this.#candidates.size >= maxCandidates) return context.drop("HandshakesFull")
    const nonce = this.#bus.state.nonce()
    const reporters = new Set(reporter === undefined ? [] : [reporter])
    this.#candidates.set(key, { id, address, incarnation, nonce, since: now, sentAt: now, reporters })
    this.#ping({ id, address }, nonce)
  }

  /** Whether a pong answers a handshake. */
  isAnswer({ nonce, self }: typeof BusPong.Type): boolean {
    return this.#candidates.get(keyOf(self))?.nonce === nonce
  }

  /**
   * Called when this process was paused. Extends the handshake timeouts by the length of the pause, because unread
   * answers may have arrived during the pause.
   */
  extend(pause: number): void {
    for (const candidate of this.#candidates.values()) candidate.since += pause
  }

  /** Repeats pings, and ends the handshakes of nodes that have become members or do not answer. */
  tick(): void {
    const { settings, settings: { nodeTimeout }, state: { now, table } } = this.#bus
    for (const [key, candidate] of this.#candidates) {
      const entry = table.get(key)
      const silence = now - candidate.since
      const isMember = entry !== undefined && !entry.isGone
      if (isMember || silence > nodeTimeout + reportValidity(settings)) this.#candidates.delete(key)
      else if (silence <= nodeTimeout && now - candidate.sentAt >= this.#retryDelay(candidate)) {
        candidate.sentAt = now
        this.#ping(candidate, candidate.nonce)
      }
    }
  }

  // Returns the time until a ping is repeated. The first delay is short, so that the loss of a datagram does not delay
  // a new member by seconds.
  #retryDelay({ sentAt, since }: Candidate): number {
    return Math.min(this.#bus.settings.nodeTimeout / retriesPerTimeout, Math.max(firstRetry, sentAt - since))
  }

  /** Returns the candidates that the member `to` has reported, and that have not answered within `nodeTimeout`. */
  *unansweredCandidates(to: Entry): Iterable<GossipEntry> {
    const { settings: { nodeTimeout }, state: { now, table } } = this.#bus
    for (const [key, { address, id, incarnation, reporters, since }] of this.#candidates) {
      if (now - since > nodeTimeout && reporters.has(to) && !table.get(key)) yield { id, address, incarnation }
    }
  }
}
