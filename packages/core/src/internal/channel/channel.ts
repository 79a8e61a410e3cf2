/**
 * One end of a channel between this node and a member. A channel is a reliable, ordered stream of bytes in each
 * direction.
 */
import * as Bytes from "effect/Bytes"
import type { ChannelData } from "./messages.ts"

/**
 * The reason why a channel has ended:
 *
 * - `NotMember`: the cluster has no live member with this name;
 * - `NoAnswer`: the member has not answered in time;
 * - `NotServed`: the member does not serve the endpoint;
 * - `TooMany`: this node has too many channels to the member;
 * - `MemberGone`: the member has died or left;
 * - `Closed`: the member has closed the channel, or has restarted;
 * - `NodeEnded`: this node has ended, or has restarted after a defect.
 */
export type EndReason = "NotMember" | "NoAnswer" | "NotServed" | "TooMany" | "MemberGone" | "Closed" | "NodeEnded"

/** The callbacks of a channel. They run in the node's main loop, so they must return quickly. */
export interface Handlers {
  /** Called with the received bytes, in the order in which the member has written them. */
  readonly onBytes: (bytes: Uint8Array) => void
  /** Called once when the channel ends, unless this node has closed it. */
  readonly onEnd: (reason: EndReason) => void
}

/** A piece of the stream that the member has not acknowledged yet. */
export interface Piece {
  readonly message: typeof ChannelData.Type
  /** Whether the piece is sent in a request over a stream, and not in a datagram. */
  readonly isRequest: boolean
  /** The time at which the piece was last sent, in milliseconds. */
  sentAt: number
}

/** Maximum number of unacknowledged pieces in flight. */
export const maxPieces = 16

/**
 * - `New`: nothing was written yet;
 * - `Opening`: the member has not accepted the channel yet;
 * - `Accepted`: this node has accepted the channel, and waits for the first piece;
 * - `Open`: bytes can arrive in both directions;
 * - `Closing`: this node has closed the channel, and sends the rest of the stream;
 * - `Ended`: the channel does not exist any more.
 */
export type State = "New" | "Opening" | "Accepted" | "Open" | "Closing" | "Ended"

export class Channel {
  readonly member: string
  readonly endpoint: string
  handlers: Handlers
  state: State = "New"
  /** Whether the member may have received bytes. */
  wasOpen = false
  /** The id that this node chose for the channel. `remoteId` is the id that the other member chose. */
  id = 0
  remoteId = 0

  /**
   * Number of received bytes that the application has not read yet. The application subtracts the bytes that it has
   * read.
   */
  unread = 0
  /** The sequence number of the last piece that was received in order. */
  received = 0
  /**
   * Number of received pieces that this node has not acknowledged yet. `isAckTimed` is true while a timer for the ack
   * is set.
   */
  owedAcks = 0
  isAckTimed = false
  /** The time of the last message about this channel, in milliseconds. */
  heardAt = 0
  /** Pieces that arrived out of order. They are buffered until all earlier pieces have arrived. */
  readonly early = new Map<number, typeof ChannelData.Type>()

  /** Bytes waiting to be sent. */
  queue: Array<Uint8Array> = []
  queued = 0
  /** The sequence number of the last piece that was sent. */
  sent = 0
  unacked: Array<Piece> = []
  /** Callers of `write` that wait until the queue has room. */
  writers: Array<(isOpen: boolean) => void> = []

  /** The time of the last request to open the channel, in milliseconds. */
  openedAt = 0
  /** Number of times that datagrams were retransmitted since the last answer. */
  repeats = 0
  /** Whether the retransmission timer is running. */
  isTimed = false
  /** The average round-trip time in milliseconds. Undefined before the first answer. */
  roundTrip: number | undefined

  constructor(member: string, endpoint: string, handlers: Handlers) {
    this.member = member
    this.endpoint = endpoint
    this.handlers = handlers
  }

  /** Removes and returns at most `size` bytes from the queue. */
  take(size: number): Uint8Array {
    const parts: Array<Uint8Array> = []
    let left = size
    let count = 0
    for (const part of this.queue) {
      if (part.length > left) break
      left -= part.length
      count++
      parts.push(part)
    }
    this.queue.splice(0, count)
    const [next] = this.queue
    if (left > 0 && next !== undefined) {
      parts.push(next.subarray(0, left))
      this.queue[0] = next.subarray(left)
      left = 0
    }
    this.queued -= size - left
    return parts.length === 1 ? parts[0]! : Bytes.concat(parts)
  }

  /** Records a measured round-trip time of `millis` milliseconds. */
  measure(millis: number): void {
    this.roundTrip = this.roundTrip === undefined ? millis : this.roundTrip + (millis - this.roundTrip) / 8
  }
}
