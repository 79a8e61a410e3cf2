/**
 * Converts datagrams and requests to messages. This module refuses frames from other clusters, drops duplicates, and
 * counts messages.
 */
import { type Address, parts } from "../../Address.ts"
import * as GossipMetrics from "../../GossipMetrics.ts"
import type { Counters } from "../base/counters.ts"
import { DuplicateFilter } from "../base/duplicateFilter.ts"
import {
  addressHash,
  assemble,
  clusterOf,
  decode,
  type Decoded,
  decodeMessages,
  decodeRequest,
  type Deduplication,
  describeForeignVersion,
  encode,
  recipientHash,
  refusalOf,
  versionOf
} from "../base/frame.ts"
import { Fingerprint } from "../base/hash.ts"
import type { Message, Tag } from "../base/message.ts"
import type { RandomSource } from "../base/protocol.ts"
import { tagAt } from "../membership/swim/probeCodec.ts"

/** Minimum number of recent messages that the duplicate filter remembers. */
const seenCapacity = 1024

/** A message that a peer has sent in a datagram, or in a tunnel. */
export interface Incoming {
  readonly from: Address
  readonly message: Message
  readonly encoded: Uint8Array
  /** Whether the message proves that its sender can be reached at the address `from`. */
  readonly isProof: boolean
  /** A hash of the encoded message. Copies of a message have the same hash. */
  readonly fingerprint: number
}

export interface Options {
  readonly id: string
  readonly address: Address
  /** The name of the cluster. `cluster` is the hash of this name. */
  readonly clusterName: string
  readonly cluster: number
  readonly random: RandomSource
  readonly counters: Counters
  /** Returns whether a second copy of a message of this kind has no effect. */
  readonly isIdempotent: (tag: Tag) => boolean
  /** Logs a warning, at most one per minute for each subject. */
  readonly warn: (subject: string, text: string) => void
}

/**
 * A request from a peer. If `message` is undefined, the node answers with `refusal`. If `refusal` is undefined as well,
 * the node closes the stream.
 */
export interface IncomingRequest {
  readonly message: Message | undefined
  /** Maximum size of the response, in bytes. */
  readonly limit: number
  readonly refusal: Uint8Array | undefined
}

const closed: IncomingRequest = { message: undefined, limit: 0, refusal: undefined }

export class Receiver {
  readonly #options: Options
  readonly #own: number
  readonly #ownAddress: number
  readonly #ownSeed: number
  readonly #seen = new DuplicateFilter(seenCapacity)
  readonly #hash: Fingerprint
  #fingerprint = 0
  #fingerprints: Array<number> = []
  readonly #deduplication: Deduplication = {
    isKnown: (bytes, start, end) => {
      // do not look for copies of probes, because each probe has a different nonce
      const probe = tagAt(bytes, start)
      if (probe !== undefined && !this.#options.isIdempotent(probe)) return false
      this.#fingerprint = this.#hash.of(bytes, start, end)
      const isKnown = this.#seen.has(this.#fingerprint)
      if (isKnown) this.#options.counters.duplicates.count++
      return isKnown
    },
    onDecoded: () => this.#fingerprints.push(this.#fingerprint)
  }

  constructor(options: Options) {
    this.#options = options
    this.#own = recipientHash(options.id)
    this.#ownAddress = addressHash(options.address)
    this.#ownSeed = recipientHash(options.address)
    this.#hash = new Fingerprint(options.random)
  }

  /** Returns the messages of a datagram. */
  datagram(from: Address, payload: Uint8Array): ReadonlyArray<Incoming> {
    const { cluster, counters } = this.#options
    counters.datagramsIn.count++
    counters.datagramBytesIn.count += payload.length
    const refusal = refusalOf(cluster, payload, this.#own) && refusalOf(cluster, payload, this.#ownAddress)
    if (refusal === "ForeignVersion") this.#warnOfVersion(from, payload)
    if (refusal === "Misdirected" || refusal === "ForeignVersion") {
      this.#drop(refusal)
      return []
    }
    return this.#messages(from, true, () => decode(cluster, payload, this.#deduplication))
  }

  /**
   * Returns the messages of a tunnel.
   *
   * @param isResponse whether this node has opened the stream
   */
  tunnel(from: Address, messages: Uint8Array, isResponse: boolean): ReadonlyArray<Incoming> {
    return this.#messages(from, isResponse, () => decodeMessages(messages, 0, this.#deduplication))
  }

  #messages(from: Address, isProof: boolean, read: () => Decoded): ReadonlyArray<Incoming> {
    this.#fingerprints = []
    const { dropped, encoded, messages } = read()
    for (const reason of dropped) this.#drop(reason)
    return messages.map((message, index) => ({
      from,
      message,
      encoded: encoded[index]!,
      isProof,
      fingerprint: this.#fingerprints[index]!
    }))
  }

  /** Records that a message was handled. From now on, the node drops copies of this message. */
  handled({ fingerprint, message }: Incoming): void {
    if (this.#options.isIdempotent(message._tag)) this.#seen.add(fingerprint)
  }

  /**
   * Reads a request.
   *
   * @param isSeed whether this node answers requests that are addressed to the seed at its address
   */
  request(from: Address, bytes: Uint8Array, isSeed: boolean): IncomingRequest {
    const { cluster, clusterName, counters, warn } = this.#options
    counters.add(GossipMetrics.exchangeBytes, { direction: "in" }, bytes.length)
    const refusal = refusalOf(cluster, bytes, this.#own) && refusalOf(cluster, bytes, this.#ownAddress) &&
      refusalOf(cluster, bytes, isSeed ? this.#ownSeed : this.#own)
    if (refusal === "Misdirected") {
      this.#drop(refusal)
      return closed
    }
    if (refusal === "ForeignVersion") {
      this.#drop(refusal)
      this.#warnOfVersion(from, bytes)
      // answer with an empty frame, because its header tells the peer which protocol version this node uses
      return { ...closed, refusal: assemble(cluster, []) }
    }
    if (refusal === "ForeignCluster") {
      this.#drop(refusal)
      const { host } = parts(from)
      const theirs = clusterOf(bytes).toString(16).padStart(8, "0")
      warn(
        `cluster of ${host}`,
        `refused a node at ${host}: it belongs to another cluster (hash ${theirs}) than this node ("${clusterName}"). ` +
          "Give both the same `cluster`, or remove the address of this node from its seeds"
      )
      return { ...closed, refusal: encode(cluster, { _tag: "OtherCluster", cluster: clusterName }) }
    }
    const { dropped, limit, messages: [message] } = decodeRequest(cluster, bytes)
    for (const reason of dropped) this.#drop(reason)
    return { message, limit, refusal: undefined }
  }

  /**
   * Warns only once per protocol version rather than per address, because an attacker can forge the address of a
   * datagram.
   */
  #warnOfVersion(from: Address, frame: Uint8Array): void {
    const version = versionOf(frame)
    this.#options.warn(`version ${version}`, `refused a message of ${from}: ${describeForeignVersion(version)}`)
  }

  #drop(reason: string): void {
    this.#options.counters.count(GossipMetrics.drops, "reason", reason)
  }
}
