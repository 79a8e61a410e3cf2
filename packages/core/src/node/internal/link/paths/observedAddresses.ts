/**
 * Finds a way to a peer behind NAT. This file sends the messages and the warnings. `peerAddresses.ts` has the record of
 * each peer, with its states.
 *
 * The datagrams of such a peer come from another source address than the one that the peer advertises. The peer is
 * `NeverReached` if the node has tried its advertised address, and has never had an answer there. The node then
 * searches for it: it sends an address query to each unknown source address. The address reply says which address
 * the sender advertises.
 *
 * ```text
 * this node                     source 192.0.2.1:4000
 *                          <-   any message
 *   PathProbe              ->
 *                          <-   PathAck: "I advertise 10.0.0.5:7946"
 * ```
 *
 * If the peer at 10.0.0.5:7946 is `NeverReached`, the node sends to 192.0.2.1:4000 from then on. This is the observed
 * address of the peer, as in libp2p. If that peer is in another state, and is a live member, the node checks the path
 * to 10.0.0.5:7946. The source address of that check's ack then shows whether the reply is true.
 *
 * The node returns to the advertised address when a datagram of the peer comes from there, or when the observed address
 * stops answering.
 */
import type { Address } from "../../../../Address.ts"
import { RecentMap } from "../../../../internal/collections/recentMap.ts"
import type { ProtocolContext } from "../../../Protocol.ts"
import type { Diagnosis } from "../../../Status.ts"
import { headerSize } from "../../frame.ts"
import type { AmplificationLimits } from "../amplification.ts"
import type { DatagramOrigin } from "../answers.ts"
import { encodeMessage, type Message, type PathProbe, probeFrom } from "./messages.ts"
import { type NeverReached, PeerAddresses, type ReadonlyPeerAddresses } from "./peerAddresses.ts"
import type { Probes } from "./probes.ts"

const remedy = "Check the option `advertise` (GOSSIP_ADVERTISE) of that node"

/**
 * If the transport can neither send nor connect to a peer, the node looks for another address of that peer for this many
 * milliseconds. If it finds none, it logs a warning.
 */
const searchTime = 10_000

/** Maximum number of addresses in `#responders`. */
const maxResponders = 16

interface Dependencies {
  readonly context: Pick<ProtocolContext<Message>, "address" | "now" | "send" | "setTimer" | "warn">
  readonly probes: Pick<Probes, "expect" | "send">
  readonly limits: Pick<AmplificationLimits, "takeAddressQuery" | "takeSearchQuery">
  /** Returns the name of the live member at an address. */
  readonly nameOf: (address: Address) => string | undefined
  /** Checks whether datagrams reach an advertised address. */
  readonly checkPath: (to: Address) => void
  /** Tells the path to a peer that its datagrams go to another address from now on. */
  readonly onSwitchToObserved: (to: Address) => void
}

export class ObservedAddresses {
  readonly #dependencies: Dependencies
  readonly #addresses = new PeerAddresses()
  /** The addresses that most recently responded to a request, for example seed addresses. */
  readonly #responders = new RecentMap<Address, true>(maxResponders)

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies
  }

  get peers(): ReadonlyPeerAddresses {
    return this.#addresses
  }

  // ---------------------------------------------------------------------------
  // what the node observes
  // ---------------------------------------------------------------------------

  /** Called for each received message. `Paths.onMessageReceived` explains the parameters. */
  onMessageReceived(from: Address, isReachable: boolean): void {
    if (isReachable) this.#addresses.onAnswer(from)
    this.#searchAt(from)
  }

  /** Called when the peer at this address has responded to a request. */
  onResponse(peer: Address): void {
    this.#responders.set(this.#addresses.sendAddressOf(peer), true)
    // A peer that responds at this address counts as reached, even if no datagram gets there.
    this.#addresses.onAnswer(peer)
  }

  /**
   * Called when a check, a send or a connection to a peer has failed. If the peer is `NeverReached` now, the node looks for
   * another address. For example, the peer may have responded to a request at a seed address.
   */
  onUnreachable(peer: Address, evidence?: Omit<NeverReached, "_tag">): void {
    const knownProblem = this.#problemOfAddress(peer)
    this.#addresses.onUnreachable(peer, evidence)
    if (!this.#addresses.isNeverReached(peer)) return
    for (const address of this.#responders.keys()) this.#searchAt(address)
    const problem = this.#problemOfAddress(peer)
    if (problem !== undefined && knownProblem === undefined) this.#warnIfStillNeverReached(peer, problem)
  }

  /**
   * Called when the transport cannot send a datagram to a peer. For example, this computer has no IPv6 address, or its
   * own firewall denies UDP. In the second case connections still work, so the node checks the path, as for a lost ping.
   */
  onSendFailed(peer: Address, sendProblem: string): void {
    // The link layer tests the advertised address while it sends to the observed one. A failure of that probe must not
    // make the node give up the observed address.
    if (this.#addresses.usesObservedAddress(peer)) return
    this.onUnreachable(peer, { sendProblem })
    this.#dependencies.checkPath(peer)
  }

  /** Called when a datagram in the name of a peer has come from an unknown source. */
  onPossibleMove(peer: Address): void {
    this.#addresses.onPossibleMove(peer)
  }

  /** Called when another node than the recorded peer sends from a source. */
  onSourceChangedHands(source: Address): void {
    this.#addresses.onSourceLost(source)
  }

  /** Sends to the advertised address of a peer again. Returns false if the node was not using an observed address. */
  returnToAdvertised(peer: Address): boolean {
    const wasUsingObserved = this.#addresses.recordOf(peer)._tag === "UsesObserved"
    this.#addresses.onReturnToAdvertised(peer)
    return wasUsingObserved
  }

  // ---------------------------------------------------------------------------
  // address queries
  // ---------------------------------------------------------------------------

  /** Finds out whether the source of a datagram belongs to a member. `../inbound.ts` keeps the message until then. */
  identify(origin: DatagramOrigin): void {
    const { context, limits } = this.#dependencies
    if (!this.#addresses.isUnexplained(origin.source)) return
    const largestNonce = 0xffff_ffff
    const maxQuerySize = headerSize + encodeMessage(probeFrom(context.address, largestNonce)).length
    if (limits.takeAddressQuery(origin, maxQuerySize, context.now)) this.#ask(origin.source)
  }

  /** Asks a source if it could belong to a never-reached peer. */
  #searchAt(source: Address): void {
    const { context, limits } = this.#dependencies
    const addresses = this.#addresses
    const mayBeNeverReachedPeer = addresses.isAnyNeverReached && addresses.isUnexplained(source) &&
      !this.#isMember(source)
    if (mayBeNeverReachedPeer && limits.takeSearchQuery(source, context.now)) this.#ask(source)
  }

  /** Asks a source which address it advertises. */
  #ask(source: Address): void {
    const { probes } = this.#dependencies
    const nonce = probes.expect((from, advertised) => {
      if (from === source) this.#onAddressReply(advertised, source)
    })
    probes.send(source, nonce, "Smallest")
  }

  #onAddressReply(peer: Address, source: Address): void {
    const record = this.#addresses.recordOf(peer)
    if (record._tag === "NeverReached") this.#switchToObserved(peer, source, record)
    else if (source !== peer && this.#isMember(peer)) this.#dependencies.checkPath(peer)
  }

  #switchToObserved(peer: Address, source: Address, { sendProblem }: NeverReached): void {
    const { context, onSwitchToObserved } = this.#dependencies
    this.#addresses.onAddressReply(peer, source)
    onSwitchToObserved(peer)
    const reason = sendProblem === undefined ? "" : ` (${sendProblem})`
    context.warn(
      "observed address",
      `${this.#describeAdvertising(peer)}, which this node cannot reach${reason}. The node answers at ${source}, so ` +
        `this node sends to ${source} instead. ${remedy}`,
      { ...this.#wrongAddress(peer, () => this.#addresses.usesObservedAddress(peer)), severity: "Warning" }
    )
  }

  #isMember(address: Address): boolean {
    return this.#dependencies.nameOf(address) !== undefined
  }

  // ---------------------------------------------------------------------------
  // probes and acks
  // ---------------------------------------------------------------------------

  /** Called for each probe and each ack, with the address that its sender claims to advertise. */
  onProbeOrAck(source: Address, advertised: Address): void {
    // A node that advertises the source itself is not the peer for which this node has recorded that source.
    if (source === advertised) this.#addresses.onSourceLost(source)
  }

  /** Acknowledges the probe of a peer, which may be behind NAT. */
  acknowledge(source: Address, { nonce, sender }: typeof PathProbe.Type): void {
    const { checkPath, context } = this.#dependencies
    // ignore this node's own probe, which can come back if it was sent to a wrong address
    if (sender === context.address) return
    this.onProbeOrAck(source, sender)
    const to = this.#addresses.advertisedBy(source)
    const ack = { _tag: "PathAck", sender: context.address, nonce } as const
    context.send(to, ack)
    if (this.#isMember(to) || !this.#isMember(sender)) return
    // The probe says that it is from a member, but comes from a source that this node does not know. Send the ack to
    // the member's advertised address too, because an answer to the source does not arrive if both nodes are behind
    // NAT. Then check the path to the advertised address: the source of that check's ack shows whether the probe has
    // come from that member.
    context.send(sender, ack)
    checkPath(sender)
  }

  /** Called when the check of the path to a peer has got its ack from `source`. */
  onCheckAcknowledged(peer: Address, source: Address): void {
    // Never record the address of a live member as the source of another peer. The nonce proves only that the ack
    // answers the probe, and its source can still be forged.
    if (source === peer || this.#isMember(source)) this.#addresses.onAnswer(peer)
    else this.#addresses.onAckFromOtherSource(peer, source)
  }

  // ---------------------------------------------------------------------------
  // warnings
  // ---------------------------------------------------------------------------

  /**
   * Returns why the transport cannot send to a never-reached peer, but only if a connection has failed too. A failed
   * send alone does not show that the address is wrong.
   */
  #problemOfAddress(peer: Address): string | undefined {
    const record = this.#addresses.recordOf(peer)
    return record._tag === "NeverReached" && record.hasConnectionFailed === true ? record.sendProblem : undefined
  }

  /** Warns after `searchTime` that the transport cannot send to a peer, unless the node has found its observed address. */
  #warnIfStillNeverReached(peer: Address, sendProblem: string): void {
    const { context } = this.#dependencies
    context.setTimer(searchTime, () => {
      if (!this.#addresses.isNeverReached(peer)) return
      context.warn(
        "refused",
        `${this.#describeAdvertising(peer)}, which this node cannot reach (${sendProblem}): messages reach it only ` +
          `through other members. ${remedy}`,
        this.#wrongAddress(peer, () => this.#addresses.isNeverReached(peer))
      )
    })
  }

  #wrongAddress(peer: Address, isActive: () => boolean): Diagnosis {
    return {
      kind: "WrongAddress",
      severity: "Error",
      nodes: [this.#dependencies.nameOf(peer) ?? peer],
      remedy,
      isActive: () => this.#isMember(peer) && isActive()
    }
  }

  #describeAdvertising(peer: Address): string {
    return `${this.#dependencies.nameOf(peer) ?? "a node"} advertises ${peer}`
  }
}
