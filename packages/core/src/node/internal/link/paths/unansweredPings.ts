/**
 * Watches the pings of the protocols. A ping is a small message that a live peer answers at once, so a missing answer is
 * a reason to check the path. Any message from the peer counts as the answer.
 *
 * SWIM repeats an unanswered ping over a connection. The check then waits until that second ping has ended, because a
 * peer that is merely slow has answered the datagram by then.
 */
import type { Address } from "../../../../Address.ts"
import { RecentMap } from "../../../../internal/collections/recentMap.ts"
import type { ReadonlyPeerAddresses } from "./peerAddresses.ts"
import type { Size } from "./probes.ts"

/** A ping counts as unanswered after this many milliseconds. */
const answerTimeout = 400

/** Maximum number of peers whose answers the node awaits. */
const maxPeers = 4096

interface Ping {
  readonly sentAt: number
  /** Whether the protocol repeats the ping over a connection if it gets no answer. */
  readonly isRepeated: boolean
  /** The size of the largest datagram that has gone to the peer with the ping or after it, if any was large. */
  largeSize: number | undefined
}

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

  isWaitingFor(peer: Address): boolean {
    return this.#waiting.has(peer)
  }

  onSent(to: Address, isRepeated: boolean): void {
    if (this.#waiting.size >= maxPeers || this.#waiting.has(to)) return
    this.#waiting.set(to, { sentAt: this.#dependencies.clock.now, isRepeated, largeSize: undefined })
  }

  /** Records the size of a large datagram to a peer that owes an answer. */
  recordSize(to: Address, size: number): void {
    const ping = this.#waiting.get(to)
    if (ping !== undefined) ping.largeSize = Math.max(ping.largeSize ?? size, size)
  }

  onAnswer(from: Address): void {
    const size = this.#waiting.get(from)?.largeSize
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
      if (ping.isRepeated && addresses.hasAnswered(to)) this.#repeated.set(to, ping)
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
