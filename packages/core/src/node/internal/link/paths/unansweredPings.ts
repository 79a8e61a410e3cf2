/**
 * Watches the pings of the protocols. A live peer answers a ping at once, so an unanswered ping is
 * a reason to check the path. If the ping was in a small datagram, any message from the peer counts as the answer.
 *
 * A ping can travel in a large datagram. Its answer then also shows that this size arrives, which saves a path probe. The
 * node must not take a lost size for one that has arrived, so the size counts only under two conditions:
 *
 * - Only one datagram has gone to the peer since the protocol has sent the ping. A turn can produce several datagrams,
 *   and this file does not know which of them holds the ping.
 * - The answer belongs to the protocol of the ping, because a busy peer sends other messages even if the ping is lost.
 *   The link layer cannot tell the answer from another message of that protocol, such as the peer's own ping.
 *
 * SWIM repeats an unanswered ping over a connection. The check then waits until that second ping has ended, because a
 * peer that is merely slow has answered the datagram by then.
 */
import type { Address } from "../../../../Address.ts"
import { RecentMap } from "../../../../internal/collections/recentMap.ts"
import type { ProtocolOptions } from "../routes.ts"
import { baseMtu } from "./path.ts"
import type { ReadonlyPeerAddresses } from "./peerAddresses.ts"
import type { Size } from "./probes.ts"

/** A ping counts as unanswered after this many milliseconds. */
const answerTimeout = 400

/** Maximum number of peers whose answers the node awaits. */
const maxPeers = 4096

export type PingingProtocol = Pick<ProtocolOptions, "name" | "repeatsProbes">

interface Ping {
  readonly sentAt: number
  readonly protocol: PingingProtocol
  /** The number of datagrams that have gone to the peer with the ping or after it. */
  datagrams: number
  /** The size of the largest of these datagrams, if any was large. */
  largeSize: number | undefined
}

/** Returns the size of the datagram that has carried a ping, if that size is known and large. */
const sizeTestedBy = (ping: Ping | undefined): number | undefined => ping?.datagrams === 1 ? ping.largeSize : undefined

interface Dependencies {
  readonly clock: { readonly now: number }
  readonly addresses: Pick<ReadonlyPeerAddresses, "hasAnswered">
  /** Called if the ping in a large datagram was answered. */
  readonly onArrived: (to: Address, size: number) => void
  readonly onUnanswered: (to: Address, size: Size) => void
}

export class UnansweredPings {
  readonly #dependencies: Dependencies
  /** The oldest ping comes first. */
  readonly #waiting = new Map<Address, Ping>()
  /** The overdue pings that their protocol is repeating over a connection. */
  readonly #repeated = new RecentMap<Address, Ping>(maxPeers)

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies
  }

  /** Returns whether the last datagram to this peer is large, and carries a ping that awaits its answer. */
  isTestingSize(peer: Address): boolean {
    return sizeTestedBy(this.#waiting.get(peer)) !== undefined
  }

  onSent(to: Address, protocol: PingingProtocol): void {
    if (this.#waiting.size >= maxPeers || this.#waiting.has(to)) return
    this.#waiting.set(to, { sentAt: this.#dependencies.clock.now, protocol, datagrams: 0, largeSize: undefined })
  }

  /** Records a datagram, if its recipient owes an answer. */
  recordDatagram(to: Address, size: number): void {
    const ping = this.#waiting.get(to)
    if (ping === undefined) return
    ping.datagrams++
    if (size > baseMtu) ping.largeSize = Math.max(ping.largeSize ?? size, size)
  }

  onMessageReceived(from: Address, protocolName: string): void {
    const ping = this.#waiting.get(from)
    const size = sizeTestedBy(ping)
    const countsAsAnswer = size === undefined || protocolName === ping?.protocol.name
    if (!countsAsAnswer) return
    this.#forget(from)
    if (size !== undefined) this.#dependencies.onArrived(from, size)
  }

  /** Reports the pings whose answer is overdue. Runs in each turn. */
  reportOverdue(): void {
    const { addresses, clock } = this.#dependencies
    for (const [to, ping] of this.#waiting) {
      if (clock.now - ping.sentAt < answerTimeout) return
      this.#waiting.delete(to)
      // A peer that has never answered may be behind a NAT, where the connection would end only at its timeout.
      if (ping.protocol.repeatsProbes === true && addresses.hasAnswered(to)) this.#repeated.set(to, ping)
      else this.#report(to, ping)
    }
  }

  /** Called when a ping over a connection has ended. Reports the earlier datagram if it still has no answer. */
  onRepetitionEnded(to: Address): void {
    // With a short `probeTimeout`, the connection can answer before `answerTimeout` has passed.
    const ping = this.#repeated.get(to) ?? this.#waiting.get(to)
    this.#forget(to)
    if (ping !== undefined) this.#report(to, ping)
  }

  #report(to: Address, { largeSize }: Ping): void {
    this.#dependencies.onUnanswered(to, largeSize ?? "Smallest")
  }

  #forget(address: Address): void {
    this.#waiting.delete(address)
    this.#repeated.delete(address)
  }
}
