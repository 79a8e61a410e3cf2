/**
 * Limits the bytes that other hosts can make a node send, for all protocols. An attacker can forge the source address of a
 * datagram. If the node sent more bytes than it got, the attacker could use it to flood the host at that source
 * address. This is called amplification. `README.md` defines unknown peer, answer, verification and address query.
 *
 * There are two limits:
 *
 * - **An unknown peer gets at most as many bytes as it has sent.** For example, a ping of 40 bytes allows an ack of up
 *   to 40 bytes. The node adds nothing to the datagram of such an answer: neither the updates of the protocols, nor a
 *   path probe. The bytes that the node may still send are the peer's "credit".
 * - **The answers to a member have a quota of 1 MiB per second.** Answers up to the size of the member's datagram are
 *   free, so an attacker that uses up the quota cannot suppress acks.
 *
 * These are the exceptions to the limit for unknown peers:
 *
 * | the node may also send                                   | at most                    | because                       |
 * | -------------------------------------------------------- | -------------------------- | ----------------------------- |
 * | a verification, or an address query about a kept message | one per minute and address | a new member must be verified |
 * | an address query, while any peer is `NeverReached`       | one per 30 s and address   | the source may be that peer   |
 *
 * `inbound.ts` explains kept messages.
 *
 * This file counts those two exceptions. The following traffic is not counted. A forged datagram can cause it, but only
 * towards an address that the node knows, or has known, as that of a member:
 *
 * | the node may also send                                   | at most                           | sent by                       |
 * | -------------------------------------------------------- | --------------------------------- | ----------------------------- |
 * | the updates and the path probe that fill up an answer    | the free space of its datagram    | `outbox.ts`, `datagrams.ts`   |
 * | a message that is no answer, such as an indirect ping    | what its protocol allows          | the protocols                 |
 * | the path probes of a check                               | one check at a time for each peer | `paths/path.ts`               |
 * | an ack to the member that a path probe claims to be from | one for each such probe           | `paths/observedAddresses.ts`  |
 * | a path probe to an advertised address that is not in use | one per minute and peer           | `datagrams.ts`                |
 * | a path probe while connections to a member fail          | one per second and member         | `paths/stalledConnections.ts` |
 *
 * A response, and an answer to a member over a connection, need no limit, because the source address of a connection
 * cannot be forged. But a one-way message to an unknown peer always needs credit, and only datagrams give credit.
 */
import type { Address } from "../../../Address.ts"
import { RecentMap } from "../../../internal/collections/recentMap.ts"
import { RateLimit } from "../../../internal/time/rateLimit.ts"
import { headerSize } from "../frame.ts"
import type { DatagramOrigin, Origin } from "./answers.ts"

// All times are in milliseconds, all sizes in bytes.

const mebibyte = 1024 * 1024

/**
 * Maximum number of unknown peers for which the node stores a credit, which is the number of bytes that it may still
 * send to them. The same limit applies to the unknown peers that get a verification within one minute.
 */
const maxUnknownPeers = 1024

/** Maximum credit of an unknown peer, so that an attacker cannot save credit for a burst. */
const maxCredit = 4096

/** Minimum time between two address queries to one source, if the node has kept a message of that source. */
const queryInterval = 400

/** Minimum time between two address queries to one source, in the search for a never-reached peer. */
const searchInterval = 30_000

/** Maximum number of sources that get an address query within such an interval. */
const maxAskedSources = 256

/** A message that the node is about to send. */
export interface Sending {
  readonly to: Address
  /** The size of the message, without the header of its datagram. */
  readonly size: number
  readonly isToUnknownPeer: boolean
  readonly isVerification: boolean
  /** The origin of the frame that the message answers, if it is an answer. */
  readonly origin: Origin | undefined
}

export class AmplificationLimits {
  /** For each unknown peer: the bytes that it has sent, minus the bytes that it has received. */
  readonly #credits = new RecentMap<Address, number>(maxUnknownPeers)
  readonly #verifications = new RateLimit({ limit: 1, period: 60_000, maxKeys: maxUnknownPeers })
  readonly #quotas = new RateLimit({ limit: mebibyte, period: 1000, maxKeys: 16_384 })
  /** The time of the last query to each source, the oldest first. */
  readonly #askedAt = new RecentMap<Address, number>(maxAskedSources)

  /** Called for each datagram of an unknown peer. */
  addCredit(from: Address, size: number): void {
    this.#credits.set(from, Math.min(maxCredit, this.#creditOf(from) + size))
  }

  // ---------------------------------------------------------------------------
  // the messages of protocols
  // ---------------------------------------------------------------------------

  /** Returns whether a message is within the limits. If the node then sends it, it must call `charge`. */
  allows({ isVerification, isToUnknownPeer, origin, size, to }: Sending, now: number): boolean {
    if (isToUnknownPeer) {
      return headerSize + size <= this.#creditOf(to) || (isVerification && this.#verifications.hasRoom(to, now))
    }
    return origin?._tag !== "Datagram" || size <= origin.unansweredBytes || this.#quotas.hasRoom(to, now)
  }

  /** Counts a message that `allows` has allowed. */
  charge({ isToUnknownPeer, origin, size, to }: Sending, now: number): void {
    if (isToUnknownPeer) return this.#chargeUnknownPeer(to, headerSize + size, now)
    if (origin?._tag !== "Datagram") return
    if (size <= origin.unansweredBytes) origin.unansweredBytes -= size
    else this.#quotas.take(to, size, now)
  }

  #creditOf(peer: Address): number {
    return this.#credits.get(peer) ?? 0
  }

  /** Uses up credit. A datagram that is larger than the credit also counts as the verification of this minute. */
  #chargeUnknownPeer(to: Address, size: number, now: number): void {
    const credit = this.#creditOf(to)
    if (size > credit) this.#verifications.take(to, 1, now)
    if (credit > 0) this.#credits.set(to, Math.max(0, credit - size))
  }

  // ---------------------------------------------------------------------------
  // address queries
  // ---------------------------------------------------------------------------

  /**
   * Counts an address query to the source of a kept message. Returns false if the node must not ask now.
   *
   * A query up to the size of the source's datagram uses credit, like any answer. A larger one is allowed only as the
   * verification of this minute, even if the source has credit from earlier datagrams.
   *
   * @param size the size of the datagram with the query
   */
  takeAddressQuery({ source, unansweredBytes }: DatagramOrigin, size: number, now: number): boolean {
    const isAnswerSized = size <= unansweredBytes
    const hasCredit = isAnswerSized && size <= this.#creditOf(source)
    const isAllowed = hasCredit || this.#verifications.hasRoom(source, now)
    if (!isAllowed || !this.#isQueryDue(source, queryInterval, now)) return false
    if (isAnswerSized) this.#chargeUnknownPeer(source, size, now)
    else this.#verifications.take(source, 1, now)
    this.#askedAt.set(source, now)
    return true
  }

  /** Counts an address query in the search for a never-reached peer, which needs no credit. Returns false if it is too early. */
  takeSearchQuery(source: Address, now: number): boolean {
    if (!this.#isQueryDue(source, searchInterval, now)) return false
    this.#askedAt.set(source, now)
    return true
  }

  #isQueryDue(source: Address, interval: number, now: number): boolean {
    const askedAt = this.#askedAt.get(source)
    if (askedAt !== undefined) return now - askedAt >= interval
    if (this.#askedAt.size < maxAskedSources) return true
    // The table is full, so this source can only take the place of the oldest one.
    const [oldestAskedAt] = this.#askedAt.values()
    return now - oldestAskedAt! >= interval
  }
}
