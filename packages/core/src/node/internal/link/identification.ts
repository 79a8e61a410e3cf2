/**
 * Finds out which member has sent a message, and remembers when each member was last heard.
 *
 * The source of a datagram is the address from which it has arrived. An unknown peer is an address at which the node
 * knows no member, neither a live nor a dead one.
 *
 * An address alone does not identify a node, for two reasons:
 *
 * 1. Addresses are reused. Suppose that n1 crashes, and n2 starts at the same address. Then n2 must neither count as
 *    n1, nor handle the messages for n1. So the header of a datagram has two hashes. The sender hash identifies the
 *    node that has sent the datagram. The destination hash says which node may handle it, and all other nodes drop it.
 * 2. Behind NAT, the source of a member's datagrams differs from the address that the member advertises. The node
 *    refuses the first such message, but keeps it, and asks the source with a `PathProbe` which address it advertises.
 *    Once the answers have shown that the source belongs to the member, the node handles the kept message.
 */
import type { Address } from "../../../Address.ts"
import { RecentMap } from "../../../internal/recentMap.ts"
import type { MemberDirectory } from "../../directory.ts"
import type { Peer, Sender } from "../../Protocol.ts"
import type { Warn } from "../../Status.ts"
import type { Counters } from "../counters.ts"
import type { Incoming, Source } from "./incoming.ts"
import type { MemberList } from "./memberList.ts"
import type { Paths } from "./paths.ts"
import type { ResponseLimits } from "./responseLimits.ts"
import { UndecodableMessages } from "./undecodableMessages.ts"

/** The node that runs the link layer. */
interface Host {
  /** The time of the current step. */
  readonly now: number
  readonly directory: MemberDirectory | undefined
}

interface Options {
  /** The name of this node. */
  readonly id: string
  /** The hash that identifies this node in the header of its datagrams. */
  readonly self: number
  readonly members: MemberList
  readonly limits: ResponseLimits
  readonly counters: Counters
  readonly warn: Warn
  /** Returns the current state of the link layer's own protocol, which a restart replaces. */
  readonly paths: () => Paths
}

/** Maximum number of unknown sources whose last message is kept. */
const maxUnidentified = 64

export class Identification {
  readonly #host: Host
  readonly #options: Options
  readonly #members: MemberList
  readonly #undecodable: UndecodableMessages
  /**
   * The last refused message from each unknown source. If the source turns out to belong to a member, the node handles
   * the message after all.
   */
  readonly #unidentified = new RecentMap<Address, Incoming>(maxUnidentified)
  /** The time of the last message from each member, and from any member. */
  readonly #contacts = new Map<string, number>()
  #lastContactAt = -Infinity

  constructor(host: Host, options: Options) {
    this.#host = host
    this.#options = options
    this.#members = options.members
    this.#undecodable = new UndecodableMessages(options.id, options.warn)
  }

  /**
   * Returns the sender of a message, or `undefined` if its protocol does not accept this sender. All messages, requests
   * and responses pass this check.
   *
   * @param name the name that the handshake of the connection or the header of the datagram has confirmed
   */
  senderOf(acceptsAnyone: boolean, address: Address, name: string | undefined): Sender | undefined {
    const member = this.#memberAt(address, name)
    if (member !== undefined) this.recordContact(member.id)
    if (acceptsAnyone || member !== undefined) return { address, member }
    this.#options.counters.drop("Stranger")
    return undefined
  }

  /** Returns the live member that has both this address and this name. */
  #memberAt(address: Address, name: string | undefined): Peer | undefined {
    const named = name === undefined ? undefined : this.#members.get(name)
    return named?.address === address ? named : undefined
  }

  /**
   * Records undecodable bytes, but only if a live member has sent them. Otherwise anyone could make the node report a
   * problem in its status.
   */
  recordUndecodable({ from, remote, sender }: Source, protocol: string | undefined): void {
    const address = remote?.address ?? this.#options.paths().senders.advertised(from)
    const member = this.#memberAt(address, remote?.id ?? this.confirm(address, sender!))
    if (member !== undefined) this.#undecodable.record(member.id, protocol, this.#host.now)
  }

  recordContact(id: string): void {
    this.#lastContactAt = this.#host.now
    this.#contacts.set(id, this.#lastContactAt)
  }

  forgetContact(id: string): void {
    this.#contacts.delete(id)
  }

  /** Returns the time of the last message from the member `id`, or from any member if `id` is undefined. */
  lastContact(id: string | undefined): number {
    return id === undefined ? this.#lastContactAt : this.#contacts.get(id) ?? -Infinity
  }

  /**
   * Returns the advertised address of a datagram's sender, or the source if no other address is known for it.
   *
   * A source can pass from one member to another. So if the node has recorded the source for n1, but the sender hash is
   * that of n2, this method deletes the record, and returns the source.
   */
  addressOf(source: Address, sender: number): Address {
    const { senders } = this.#options.paths()
    const advertised = senders.advertised(source)
    if (advertised === source || this.confirm(advertised, sender) !== undefined) return advertised
    if (!this.#members.hasSender(sender)) return advertised
    senders.forget(source)
    return source
  }

  /** Returns the name of the live member at an address, if the header of a datagram names this member. */
  confirm(address: Address, sender: number): string | undefined {
    const id = this.nameAt(address, true)
    return id !== undefined && this.#members.isSender(id, sender) ? id : undefined
  }

  /**
   * Returns whether the source of a datagram contradicts the sender in its header. This is the case if the header names
   * this node itself, or if it names one member while the address belongs to another.
   *
   * An unknown sender at the address of a member is no contradiction, because it can be a new node that has replaced
   * the member. The messages of such a sender do not count as those of a member.
   */
  hasWrongSource(address: Address, sender: number): boolean {
    if (this.confirm(address, sender) !== undefined) return false
    return sender === this.#options.self || (this.#members.hasAddress(address) && this.#members.hasSender(sender))
  }

  /** Finds out whether a refused message is from a member whose datagrams do not come from its advertised address. */
  identify(incoming: Incoming): void {
    const { from: source, remote, sender } = incoming.origin
    if (remote !== undefined) return
    // Ask the source which address it advertises in two cases:
    // - The source is an unknown peer.
    // - The header names a live member, but no live member has the source address. For example, a NAT has given a live
    //   member the address of a dead one. That address is not an unknown peer, so the first case does not cover it.
    const isElsewhere = this.#members.hasSender(sender!) && !this.#members.hasAddress(source)
    if (!isElsewhere && !this.isUnknownPeer(source)) return
    this.#unidentified.set(source, incoming)
    this.#options.paths().detours.identify(
      source,
      (size) => this.#options.limits.allowsQuestion(source, size, this.#host.now)
    )
  }

  /** Removes and returns the message that `identify` has kept for a source. */
  takeRefused(source: Address): Incoming | undefined {
    const refused = this.#unidentified.get(source)
    if (refused !== undefined) this.#unidentified.delete(source)
    return refused
  }

  /** Returns whether the node knows no member at an address. */
  isUnknownPeer(address: Address): boolean {
    return !this.#members.hasAddress(address) && this.#host.directory?.isUnknownPeer(address) === true
  }

  /** Returns the name of the member at an address. `MemberDirectory.nameAt` explains `isLive`. */
  nameAt(address: Address, isLive: boolean): string | undefined {
    return this.#host.directory?.nameAt(address, isLive)
  }

  /** Uses the source of a datagram to detect that its sender has left its advertised address, or is back there. */
  noticeMove(source: Address, sender: number): void {
    const { senders } = this.#options.paths()
    // End the detour to a member that sends from its advertised address. Otherwise an attacker who has posed as the
    // member's NAT during an outage would get the member's traffic forever.
    const hasDetour = senders.route(source) !== source
    if (hasDetour && this.confirm(source, sender) !== undefined) senders.endDetour(source)
    // If the header names a member, but the source belongs to no member, that member may have moved behind NAT.
    if (this.#members.hasAddress(senders.advertised(source))) return
    const movedMember = this.#members.findSender(sender)
    if (movedMember !== undefined) senders.forgetAnswers(movedMember.address)
  }
}
