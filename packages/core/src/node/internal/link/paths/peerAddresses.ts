/**
 * Records the addresses at which the node reaches and hears each peer. This table does no I/O, and only
 * `observedAddresses.ts` reports events to it.
 *
 * Protocols know a peer by the address that it advertises, such as 10.0.0.5:7946. If the peer is behind NAT, or has
 * several network interfaces, its datagrams come from another source address, such as 192.0.2.1:4000. Each advertised
 * address has one record, in one of these states:
 *
 * | state          | meaning                                                  | the node sends to      |
 * | -------------- | -------------------------------------------------------- | ---------------------- |
 * | `Untried`      | The node knows nothing yet.                              | the advertised address |
 * | `Direct`       | The peer has answered.                                   | the advertised address |
 * | `OtherSource`  | The address works, but the peer sends from another one.  | the advertised address |
 * | `NeverReached` | The node has tried the address, and never got an answer. | the advertised address |
 * | `UsesObserved` | The peer has answered only at another source address.    | that observed address  |
 *
 * These are all the transitions. Each method with the prefix `on` handles one event.
 *
 * | event                                         | from                          | condition               | to             |
 * | --------------------------------------------- | ----------------------------- | ----------------------- | -------------- |
 * | the peer answers                              | `Untried`, `NeverReached`     | the table has room      | `Direct`       |
 * | the peer answers                              | `NeverReached`                | the table is full       | `Untried`      |
 * | the ack of a check comes from another source  | all but `UsesObserved`        | no live member is there | `OtherSource`  |
 * | the peer cannot be reached                    | `Untried`                     |                         | `NeverReached` |
 * | the peer cannot be reached                    | `OtherSource`, `UsesObserved` | `hasAnswered` is false  | `NeverReached` |
 * | a source says that it is the peer             | `NeverReached`                |                         | `UsesObserved` |
 * | the peer may have moved                       | `Direct`                      |                         | `Untried`      |
 * | its source belongs to somebody else           | `OtherSource`                 | `hasAnswered` is true   | `Direct`       |
 * | its source belongs to somebody else           | `OtherSource`                 | `hasAnswered` is false  | `Untried`      |
 * | its source belongs to somebody else           | `UsesObserved`                |                         | `Untried`      |
 * | the observed address is needless, or fails    | `UsesObserved`                |                         | `Untried`      |
 * | 256 other peers have entered this state since | `NeverReached`                |                         | `Untried`      |
 *
 * The peer "answers" with a message in a datagram, with the ack of a check, or with a frame or a response on a
 * connection that this node has opened. It "may have moved" if a datagram in its name comes from an unknown source. In
 * the states with a source, an answer sets `hasAnswered`, and a possible move clears it.
 *
 * A peer that has answered does not become `NeverReached`, unless it may have moved since. Otherwise any source could
 * claim the address of a peer during an outage, and would get its traffic. This does not stop an attacker who can also
 * forge a datagram in the name of the peer. Only a cluster key does.
 */
import type { Address } from "../../../../Address.ts"
import { RecentMap } from "../../../../internal/collections/recentMap.ts"

/** While the table has this many records, it records no further peer as `Direct`. */
const maxRecords = 16_384

/** Maximum number of `NeverReached` records. The oldest one is dropped first, because a crashed peer never leaves this state. */
const maxNeverReached = 256

export type PeerRecord =
  | { readonly _tag: "Untried" }
  | { readonly _tag: "Direct" }
  | { readonly _tag: "OtherSource"; readonly source: Address; readonly hasAnswered: boolean }
  | NeverReached
  | { readonly _tag: "UsesObserved"; readonly source: Address; readonly hasAnswered: boolean }

export interface NeverReached {
  readonly _tag: "NeverReached"
  /** The reason why the transport cannot send datagrams to the address, if it has given one. */
  readonly sendProblem?: string | undefined
  /** Whether a connection to the address has failed. If none has, the address may be right, and only UDP blocked. */
  readonly hasConnectionFailed?: boolean | undefined
}

const untried: PeerRecord = { _tag: "Untried" }
const direct: PeerRecord = { _tag: "Direct" }

/** The part of the table that any code may use. */
export type ReadonlyPeerAddresses = Omit<PeerAddresses, `on${string}`>

export class PeerAddresses {
  /** The records by advertised address. A peer without a record is `Untried`. */
  readonly #records = new Map<Address, PeerRecord>()
  /** An index of the records with a source: the advertised address for each source. Only `#set` changes it. */
  readonly #bySource = new Map<Address, Address>()
  /** An index of the `NeverReached` records, the oldest first. Only `#set` changes it. */
  readonly #neverReached = new RecentMap<Address, Address>(maxNeverReached, (oldest) => this.#records.delete(oldest))

  // ---------------------------------------------------------------------------
  // reading the records
  // ---------------------------------------------------------------------------

  recordOf(peer: Address): PeerRecord {
    return this.#records.get(peer) ?? untried
  }

  /** Returns the address that the sender at a source advertises. Returns the source itself if the node knows no other. */
  advertisedBy(source: Address): Address {
    return this.#bySource.get(source) ?? source
  }

  /** Returns the address to which the node sends for a peer. */
  sendAddressOf(peer: Address): Address {
    const record = this.recordOf(peer)
    return record._tag === "UsesObserved" ? record.source : peer
  }

  usesObservedAddress(peer: Address): boolean {
    return this.sendAddressOf(peer) !== peer
  }

  hasAnswered(peer: Address): boolean {
    const record = this.recordOf(peer)
    return "hasAnswered" in record ? record.hasAnswered : record._tag === "Direct"
  }

  isNeverReached(peer: Address): boolean {
    return this.#neverReached.has(peer)
  }

  get isAnyNeverReached(): boolean {
    return this.#neverReached.size > 0
  }

  /** Returns whether an address is neither the known source of a peer, nor the advertised address of a never-reached peer. */
  isUnexplained(source: Address): boolean {
    return !this.#bySource.has(source) && !this.#neverReached.has(source)
  }

  // ---------------------------------------------------------------------------
  // events
  // ---------------------------------------------------------------------------

  /** The peer has sent something that shows that this node can reach it. */
  onAnswer(peer: Address): void {
    const record = this.recordOf(peer)
    switch (record._tag) {
      case "Untried":
      case "NeverReached":
        return this.#set(peer, this.#records.size < maxRecords ? direct : untried)
      case "OtherSource":
      case "UsesObserved":
        if (!record.hasAnswered) this.#set(peer, { ...record, hasAnswered: true })
        return
      case "Direct":
        return
      default:
        return record satisfies never
    }
  }

  /** The node has sent a probe to the advertised address, and the ack has come from another source. */
  onAckFromOtherSource(peer: Address, source: Address): void {
    // An observed address that works stays. The nonce proves that the ack answers the probe, but its source can still
    // be forged.
    if (this.usesObservedAddress(peer) || this.advertisedBy(source) === peer) return this.onAnswer(peer)
    this.onSourceLost(source)
    this.#set(peer, { _tag: "OtherSource", source, hasAnswered: true })
  }

  /** A check, a send or a connection to the peer has failed. `evidence` adds to what the record already says. */
  onUnreachable(peer: Address, evidence?: Omit<NeverReached, "_tag">): void {
    if (this.hasAnswered(peer)) return
    const record = this.recordOf(peer)
    const neverReached: NeverReached = record._tag === "NeverReached" ? record : { _tag: "NeverReached" }
    this.#set(peer, { ...neverReached, ...evidence })
  }

  /** The node has asked a source, which says that it advertises the address of the peer. */
  onAddressReply(peer: Address, source: Address): void {
    if (!this.isNeverReached(peer)) return
    this.onSourceLost(source)
    this.#set(peer, { _tag: "UsesObserved", source, hasAnswered: false })
  }

  /**
   * A datagram in the name of the peer has come from an unknown source, so the peer may have moved behind NAT. The node
   * forgets the peer's answers, so that the peer can become `NeverReached`. The datagram may be forged, so this alone
   * does not change where the node sends.
   */
  onPossibleMove(peer: Address): void {
    const record = this.recordOf(peer)
    switch (record._tag) {
      case "Direct":
        return this.#set(peer, untried)
      case "OtherSource":
      case "UsesObserved":
        return this.#set(peer, { ...record, hasAnswered: false })
      case "Untried":
      case "NeverReached":
        return
      default:
        return record satisfies never
    }
  }

  /** The source no longer belongs to the peer for which the node has recorded it, if there is such a peer. */
  onSourceLost(source: Address): void {
    const peer = this.#bySource.get(source)
    if (peer === undefined) return
    const record = this.recordOf(peer)
    // The answers at the observed address say nothing about the advertised address.
    const hasAnsweredThere = record._tag === "OtherSource" && record.hasAnswered
    this.#set(peer, hasAnsweredThere ? direct : untried)
  }

  /** The peer sends from its advertised address again, or no longer answers at its source. */
  onReturnToAdvertised(peer: Address): void {
    if (this.recordOf(peer)._tag === "UsesObserved") this.#set(peer, untried)
  }

  /** Replaces a record, and updates the two indexes. */
  #set(peer: Address, record: PeerRecord): void {
    const before = this.recordOf(peer)
    if ("source" in before) this.#bySource.delete(before.source)
    if ("source" in record) this.#bySource.set(record.source, peer)
    if (record._tag === "NeverReached") this.#neverReached.set(peer, peer)
    else this.#neverReached.delete(peer)
    if (record._tag === "Untried") this.#records.delete(peer)
    else this.#records.set(peer, record)
  }
}
