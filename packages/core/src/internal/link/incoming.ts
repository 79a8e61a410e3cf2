/**
 * Converts datagrams and requests to messages. This module refuses frames from other clusters, drops duplicates, and
 * counts messages.
 */
import { type Address, parts } from "../../Address.ts"
import * as GossipMetrics from "../../GossipMetrics.ts"
import { type AnyMessage, codecOf, kindAt } from "../base/codec.ts"
import type { Counters } from "../base/counters.ts"
import { DuplicateFilter } from "../base/duplicateFilter.ts"
import {
  addressHash,
  assemble,
  clusterOf,
  decode,
  type Decoded,
  decodeMessages,
  type Decoder,
  decodeSingle,
  describeForeignVersion,
  endOfMessage,
  headerSize,
  recipientHash,
  refusalOf,
  versionOf
} from "../base/frame.ts"
import { Fingerprint } from "../base/hash.ts"
import type { RandomSource } from "../base/protocol.ts"
import { type AnswerLimit, encodeMessage, Message } from "./messages.ts"
import { decodeFor, type Route, type Routes } from "./routes.ts"

/** Minimum number of recent messages that the duplicate filter remembers. */
const seenCapacity = 1024

/** A decoded message. */
interface Routed {
  readonly route: Route
  readonly message: AnyMessage
  /** A hash of the encoded message, if it is idempotent. Copies of a message have the same hash. */
  readonly fingerprint: number
}

/** A message that a peer has sent in a datagram, or in a tunnel. */
export interface Incoming extends Routed {
  readonly from: Address
  readonly encoded: Uint8Array
  /** Whether the message proves that its sender can be reached at the address `from`. */
  readonly isProof: boolean
}

export interface Options {
  readonly id: string
  readonly address: Address
  /** The name of the cluster. `cluster` is the hash of this name. */
  readonly clusterName: string
  readonly cluster: number
  readonly random: RandomSource
  readonly counters: Counters
  readonly routes: Routes
  /** Logs a warning, at most one per minute for each subject. */
  readonly warn: (subject: string, text: string) => void
}

export interface IncomingRequest extends Routed {
  readonly prefix: typeof AnswerLimit.Type | undefined
}

/** The response to a request that no protocol gets. `undefined` closes the stream. */
interface Refused {
  readonly refusal: Uint8Array | undefined
}

const closed: Refused = { refusal: undefined }

/** Maximum size of an `AnswerLimit`, in bytes. */
const maxLimitSize = 512

/** Decodes a request: a frame with one message, and optionally an `AnswerLimit` before it. */
export const readRequest = <A>(
  cluster: number,
  frame: Uint8Array,
  decoder: Decoder<A>
): Decoded<A> & { readonly prefix?: typeof AnswerLimit.Type } => {
  const end = refusalOf(cluster, frame) === undefined ? endOfMessage(frame, headerSize) : Infinity
  const hasPrefix = end <= headerSize + maxLimitSize && endOfMessage(frame, end) === frame.length
  const prefix = hasPrefix ? codecOf(Message).decode(frame.subarray(headerSize, end)) : undefined
  return prefix?._tag === "AnswerLimit"
    ? { ...decodeMessages(frame, end, decoder), prefix }
    : decodeSingle(cluster, frame, decoder)
}

export class Receiver {
  readonly #options: Options
  readonly #own: number
  readonly #ownAddress: number
  readonly #ownSeed: number
  readonly #seen = new DuplicateFilter(seenCapacity)
  readonly #hash: Fingerprint
  /** The route and the fingerprint of the message that is being decoded. */
  #route: Route | undefined
  #fingerprint = 0
  readonly #decoder: Decoder<Routed> = {
    skips: (frame, start, end) => {
      this.#route = this.#options.routes.at(frame, start)
      if (this.#route === undefined && kindAt(frame, start) !== undefined) {
        this.#drop("Unexpected")
        return true
      }
      if (this.#route?.isIdempotent !== true) return false
      this.#fingerprint = this.#hash.of(frame, start, end)
      const isKnown = this.#seen.has(this.#fingerprint)
      if (isKnown) this.#options.counters.duplicates.count++
      return isKnown
    },
    decode: (bytes) => {
      const route = this.#route
      if (route === undefined) return undefined
      const message = decodeFor(route.endpoint.protocol, bytes)
      return message && { route, message, fingerprint: this.#fingerprint }
    }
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
    return this.#messages(from, true, decode(cluster, payload, this.#decoder))
  }

  /**
   * Returns the messages of a tunnel.
   *
   * @param isResponse whether this node has opened the stream
   */
  tunnel(from: Address, messages: Uint8Array, isResponse: boolean): ReadonlyArray<Incoming> {
    return this.#messages(from, isResponse, decodeMessages(messages, 0, this.#decoder))
  }

  #messages(from: Address, isProof: boolean, { dropped, encoded, messages }: Decoded<Routed>): ReadonlyArray<Incoming> {
    for (const reason of dropped) this.#drop(reason)
    return messages.map(({ fingerprint, message, route }, index) => ({
      from,
      message,
      encoded: encoded[index]!,
      isProof,
      route,
      fingerprint
    }))
  }

  /** Records that a message was handled. From now on, the node drops copies of this message. */
  handled({ fingerprint, route }: Incoming): void {
    if (route.isIdempotent) this.#seen.add(fingerprint)
  }

  /**
   * Reads a request.
   *
   * @param isSeed whether this node answers requests that are addressed to the seed at its address
   */
  request(from: Address, bytes: Uint8Array, isSeed: boolean): IncomingRequest | Refused {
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
      return { refusal: assemble(cluster, []) }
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
      return { refusal: assemble(cluster, [encodeMessage({ _tag: "OtherCluster", cluster: clusterName })]) }
    }
    const { dropped, messages: [request], prefix } = readRequest(cluster, bytes, this.#decoder)
    for (const reason of dropped) this.#drop(reason)
    return request === undefined ? closed : { ...request, prefix }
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
