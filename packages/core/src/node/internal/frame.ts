/**
 * Encodes messages for the network. A frame has a header and any number of messages.
 *
 * ```text
 *  0      1         2             6            10
 *  +------+---------+-------------+------------+-----------+-----------+----
 *  | 0xE6 | version | destination | sender     | message   | message   | …
 *  +------+---------+-------------+------------+-----------+-----------+----
 *    magic  protocol  hash          hash         length and SchemaBinary, each
 * ```
 *
 * The destination says which node may handle the frame, and other nodes drop it. It is a hash of the cluster's name and
 * one of three recipients:
 *
 * - A member's name. This is the normal case. If the member's address has moved to a node of another cluster with the
 *   same name, that node drops the frame, so the two clusters do not merge.
 * - A member's address, in an answer to a message from that address. The message may have come from a new node there,
 *   whose name is not known yet.
 * - Any node of the cluster.
 *
 * The sender is a hash of the name and the advertised address of the node that has sent a datagram. If the cluster has
 * a key, this field is authenticated with the rest of the frame, whereas the source address of a datagram is not.
 *
 * A frame travels in a datagram or over a connection. A node drops the whole frame if it has another destination or
 * another protocol version. If a node cannot decode a message, it drops only this message.
 *
 * All protocol versions begin with the magic byte, the version and the destination, so that a node can report the
 * version of a frame that it cannot read.
 *
 * @since 0.1.0
 */
import { setUint32, uint32At } from "../../internal/encoding/bytes.ts"
import { describeReadable, isReadable, magic, wireVersion } from "../../internal/encoding/formatVersion.ts"
import type { Explanation } from "../../internal/errors/remedy.ts"
import { fnv1a, mixWords } from "../../internal/numbers/hash.ts"
import type { Peer } from "../Protocol.ts"

/** Size of the header, in bytes. */
export const headerSize = 10

const destinationAt = 2
const senderAt = 6

/**
 * The reason why a frame, or one of its messages, was dropped:
 *
 * - `Malformed`: the frame is too short, has a wrong first byte, ends within a message, or contains too many
 *   undecodable messages;
 * - `ForeignVersion`: the frame has a protocol version that this release cannot read;
 * - `ForeignCluster`: the handshake belongs to another cluster;
 * - `Misdirected`: the frame is meant for another node, of this or another cluster, that had this address before;
 * - `UndecodableMessage`: the message does not match its schema.
 */
export type DropReason = "Malformed" | "ForeignVersion" | "ForeignCluster" | "Misdirected" | "UndecodableMessage"

/** The content of a frame. For a dropped frame, `messages` is empty, and `dropped` has a single reason. */
export interface Decoded<A> {
  readonly messages: ReadonlyArray<A>
  /** The encoded form of each message. These arrays are views of the frame, not copies. */
  readonly encoded: ReadonlyArray<Uint8Array>
  /** One reason for each dropped message, or a single reason for the whole frame. */
  readonly dropped: ReadonlyArray<DropReason>
}

/**
 * After this many undecodable messages, the rest of a frame is dropped. An attacker could otherwise waste a lot of CPU
 * time, because rejecting even a two-byte message can take 30 µs.
 */
const maxUndecodable = 64

const none: ReadonlyArray<never> = []
const refused = (reason: DropReason): Decoded<never> => ({ messages: none, encoded: none, dropped: [reason] })

/** Returns the hash of a cluster's name. It is the destination that allows any node of the cluster to handle a frame. */
export const clusterHash = (cluster: string): number => fnv1a(cluster)

/** Returns the destination for the node with a name. */
export const toName = (cluster: number, name: string): number => mixWords(cluster, 0, fnv1a(name))

/**
 * Returns the destination for the node that advertises an address. The hashed text contains a space, so it cannot equal
 * the name of a node.
 */
export const toAddress = (cluster: number, address: string): number => toName(cluster, `at ${address}`)

/** Returns all destinations that a node accepts. */
export const destinationsOf = (cluster: number, { address, id }: Peer): ReadonlyArray<number> => [
  toName(cluster, id),
  toAddress(cluster, address),
  cluster
]

/** The sender field of a frame on a connection. It is 0, because the handshake has already identified both ends. */
const unnamed = 0

/**
 * Returns the sender field for the datagrams of a node. It includes the address, so that two nodes with the same name
 * get different values. A hash of 0 becomes 1, because 0 stands for a connection.
 */
export const senderHash = ({ address, id }: Peer): number => fnv1a(`${id} ${address}`) || 1

/** Returns a frame that consists of a header and the given encoded messages. */
export const assemble = (destination: number, messages: ReadonlyArray<Uint8Array>, sender = unnamed): Uint8Array => {
  let size = headerSize
  for (const message of messages) size += message.length
  const frame = new Uint8Array(size)
  frame[0] = magic
  frame[1] = wireVersion.written
  setUint32(frame, destinationAt, destination)
  setUint32(frame, senderAt, sender)
  let offset = headerSize
  for (const message of messages) {
    frame.set(message, offset)
    offset += message.length
  }
  return frame
}

/** Decodes the messages of a frame, one at a time. */
export interface Decoder<A> {
  /** Returns `undefined` if the bytes are not a valid message. */
  readonly decode: (bytes: Uint8Array) => A | undefined
  /** Runs right before `decode`, and may skip the message between `start` and `end`. Returns whether it has done so. */
  readonly skip?: (frame: Uint8Array, start: number, end: number) => boolean
}

/**
 * Decodes a frame. Never throws, whatever the frame contains. Time and memory use are at most linear in the size of the
 * frame. The caller checks the destination.
 */
export const decode = <A>(frame: Uint8Array, decoder: Decoder<A>): Decoded<A> => {
  const unreadable = checkFormat(frame)
  if (unreadable !== undefined) return refused(unreadable)
  // a frame without messages is malformed
  return frame.length === headerSize ? refused("Malformed") : decodeMessages(frame, headerSize, decoder)
}

/** Decodes the messages from `start` to the end of the bytes. See {@link decode}. */
export const decodeMessages = <A>(frame: Uint8Array, start: number, decoder: Decoder<A>): Decoded<A> => {
  const messages: Array<A> = []
  const encoded: Array<Uint8Array> = []
  const dropped: Array<DropReason> = []
  let offset = start
  while (offset < frame.length) {
    const end = endOfMessage(frame, offset)
    if (end > frame.length) {
      dropped.push("Malformed")
      break
    }
    if (decoder.skip?.(frame, offset, end) !== true) {
      const bytes = frame.subarray(offset, end)
      const message = decoder.decode(bytes)
      if (message !== undefined) {
        messages.push(message)
        encoded.push(bytes)
      } else {
        dropped.push("UndecodableMessage")
        if (dropped.length === maxUndecodable && end < frame.length) {
          dropped.push("Malformed")
          break
        }
      }
    }
    offset = end
  }
  return { messages, encoded, dropped }
}

/** Returns the reason why this release cannot read a frame, or `undefined`. */
export const checkFormat = (frame: Uint8Array): "Malformed" | "ForeignVersion" | undefined => {
  if (frame.length < headerSize || frame[0] !== magic) return "Malformed"
  return isReadable(wireVersion, versionOf(frame)) ? undefined : "ForeignVersion"
}

/** Returns the version of the protocol in the header. */
export const versionOf = (frame: Uint8Array): number => frame[1]!

/**
 * Returns a message that explains a protocol version mismatch and says which node to upgrade.
 */
export const describeForeignVersion = (version: number): Explanation => ({
  cause: `it speaks version ${version} of the gossip protocol, and this node reads ${describeReadable(wireVersion)}`,
  remedy: `Upgrade ${version > wireVersion.newest ? "this node" : "the other node"}, one release after the other`
})

/** Returns the destination in the header. */
export const destinationOf = (frame: Uint8Array): number => uint32At(frame, destinationAt)

/** Returns the sender in the header. */
export const senderOf = (frame: Uint8Array): number => uint32At(frame, senderAt)

// Returns the position after the message that begins at `start`, or `Infinity` if its length is invalid. The length is
// a varint: 7 bits per byte, the least significant bits first. The length has at most 4 bytes, because a frame is
// smaller than 2^28 bytes.
export const endOfMessage = (frame: Uint8Array, start: number): number => {
  let length = 0
  let factor = 1
  for (let i = start; i < start + 4 && i < frame.length; i++) {
    const byte = frame[i]!
    length += (byte & 0x7f) * factor
    if (byte < 0x80) return length === 0 ? Infinity : i + 1 + length
    factor *= 128
  }
  return Infinity
}
