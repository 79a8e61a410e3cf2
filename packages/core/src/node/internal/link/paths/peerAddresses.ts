/**
 * Records the addresses at which the node reaches and hears each peer. This table does no I/O, and only `detours.ts`
 * reports events to it.
 *
 * Protocols know a peer by the address that it advertises, such as 10.0.0.5:7946. If the peer is behind NAT, or has
 * several network interfaces, its datagrams come from another source, such as 192.0.2.1:4000. Each advertised address
 * has one record, in one of these states:
 *
 * | state         | meaning                                                    | the node sends to      |
 * | ------------- | ---------------------------------------------------------- | ---------------------- |
 * | `Untried`     | The node knows nothing yet.                                | the advertised address |
 * | `Direct`      | The peer has answered.                                     | the advertised address |
 * | `OtherSource` | The address works, but the peer sends from another one.    | the advertised address |
 * | `Missing`     | The node has tried the address, and never got an answer.   | the advertised address |
 * | `Detour`      | The peer was missing, and has answered at a source.        | the source             |
 *
 * These are all the transitions. Each method with the prefix `on` handles one event.
 *
 * | event                                        | from                    | condition                 | to            |
 * | -------------------------------------------- | ----------------------- | ------------------------- | ------------- |
 * | the peer answers                             | `Untried`, `Missing`    | the table has room        | `Direct`      |
 * | the peer answers                             | `Missing`               | the table is full         | `Untried`     |
 * | the ack of a check comes from another source | all but `Detour`        | no live member is there   | `OtherSource` |
 * | the peer cannot be reached                   | `Untried`               |                           | `Missing`     |
 * | the peer cannot be reached                   | `OtherSource`, `Detour` | `hasAnswered` is false    | `Missing`     |
 * | a source says that it is the peer            | `Missing`               |                           | `Detour`      |
 * | the peer may have moved                      | `Direct`                |                           | `Untried`     |
 * | its source belongs to somebody else          | `OtherSource`           | `hasAnswered` is true     | `Direct`      |
 * | its source belongs to somebody else          | `OtherSource`           | `hasAnswered` is false    | `Untried`     |
 * | its source belongs to somebody else          | `Detour`                |                           | `Untried`     |
 * | the detour is no longer needed, or fails     | `Detour`                |                           | `Untried`     |
 * | 256 other peers have gone missing since      | `Missing`               |                           | `Untried`     |
 *
 * The peer "answers" with a message in a datagram, with the ack of a check, or with a frame or a response on a
 * connection that this node has opened. It "may have moved" if a datagram in its name comes from an unknown source. In
 * the states with a source, an answer sets `hasAnswered`, and a possible move clears it.
 *
 * A peer that has answered does not go missing, unless it may have moved since. Otherwise any source could claim the
 * address of a peer during an outage, and would get its traffic. This does not stop an attacker who can also forge a
 * datagram in the name of the peer. Only a cluster key does.
 */
import type { Address } from "../../../../Address.ts"
import { RecentMap } from "../../../../internal/collections/recentMap.ts"

/** While the table has this many records, it records no further peer as `Direct`. */
const maxRecords = 16_384

/** Maximum number of missing peers. The oldest one is forgotten first, because a crashed peer stays missing forever. */
const maxMissing = 256

export type PeerRecord =
  | { readonly _tag: "Untried" }
  | { readonly _tag: "Direct" }
  | { readonly _tag: "OtherSource"; readonly source: Address; readonly hasAnswered: boolean }
  | Missing
  | { readonly _tag: "Detour"; readonly source: Address; readonly hasAnswered: boolean }

export interface Missing {
  readonly _tag: "Missing"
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
  /** An index of the `Missing` records, the oldest first. Only `#set` changes it. */
  readonly #missing = new RecentMap<Address, Address>(maxMissing, (oldest) => this.#records.delete(oldest))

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
    return record._tag === "Detour" ? record.source : peer
  }

  hasDetour(peer: Address): boolean {
    return this.sendAddressOf(peer) !== peer
  }

  hasAnswered(peer: Address): boolean {
    const record = this.recordOf(peer)
    return "hasAnswered" in record ? record.hasAnswered : record._tag === "Direct"
  }

  isMissing(peer: Address): boolean {
    return this.#missing.has(peer)
  }

  get isAnyMissing(): boolean {
    return this.#missing.size > 0
  }

  /** Returns whether an address is neither the known source of a peer, nor the advertised address of a missing peer. */
  isUnexplained(source: Address): boolean {
    return !this.#bySource.has(source) && !this.#missing.has(source)
  }

  // ---------------------------------------------------------------------------
  // events
  // ---------------------------------------------------------------------------

  /** The peer has sent something that shows that this node can reach it. */
  onAnswer(peer: Address): void {
    const record = this.recordOf(peer)
    switch (record._tag) {
      case "Untried":
      case "Missing":
        return this.#set(peer, this.#records.size < maxRecords ? direct : untried)
      case "OtherSource":
      case "Detour":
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
    // A detour that works stays. The nonce proves that the ack answers the probe, but its source can still be forged.
    if (this.hasDetour(peer) || this.advertisedBy(source) === peer) return this.onAnswer(peer)
    this.onSourceLost(source)
    this.#set(peer, { _tag: "OtherSource", source, hasAnswered: true })
  }

  /** A check, a send or a connection to the peer has failed. `evidence` adds to what the record already says. */
  onUnreachable(peer: Address, evidence?: Omit<Missing, "_tag">): void {
    if (this.hasAnswered(peer)) return
    const record = this.recordOf(peer)
    const missing: Missing = record._tag === "Missing" ? record : { _tag: "Missing" }
    this.#set(peer, { ...missing, ...evidence })
  }

  /** The node has asked a source, which says that it advertises the address of the peer. */
  onAddressReply(peer: Address, source: Address): void {
    if (!this.isMissing(peer)) return
    this.onSourceLost(source)
    this.#set(peer, { _tag: "Detour", source, hasAnswered: false })
  }

  /**
   * A datagram in the name of the peer has come from an unknown source, so the peer may have moved behind NAT. The node
   * forgets the peer's answers, so that the peer can go missing. The datagram may be forged, so this alone does not
   * change where the node sends.
   */
  onPossibleMove(peer: Address): void {
    const record = this.recordOf(peer)
    switch (record._tag) {
      case "Direct":
        return this.#set(peer, untried)
      case "OtherSource":
      case "Detour":
        return this.#set(peer, { ...record, hasAnswered: false })
      case "Untried":
      case "Missing":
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
    // The answers during a detour say nothing about the advertised address.
    const hasAnsweredThere = record._tag === "OtherSource" && record.hasAnswered
    this.#set(peer, hasAnsweredThere ? direct : untried)
  }

  /** The peer sends from its advertised address again, or no longer answers at its source. */
  onDetourEnd(peer: Address): void {
    if (this.recordOf(peer)._tag === "Detour") this.#set(peer, untried)
  }

  /** Replaces a record, and updates the two indexes. */
  #set(peer: Address, record: PeerRecord): void {
    const before = this.recordOf(peer)
    if ("source" in before) this.#bySource.delete(before.source)
    if ("source" in record) this.#bySource.set(record.source, peer)
    if (record._tag === "Missing") this.#missing.set(peer, peer)
    else this.#missing.delete(peer)
    if (record._tag === "Untried") this.#records.delete(peer)
    else this.#records.set(peer, record)
  }
}
