/**
 * Answers pings, and probes members for other nodes (SWIM's ping-req, §3.1). If the member does not answer, this node
 * sends a nack to the requester. The nack shows the requester that its own connection works (Lifeguard §IV-A).
 */
import type { Address } from "../../../Address.ts"
import type { Verdicts } from "../detection/failureDetector.ts"
import type { MembershipState } from "../membershipState.ts"
import { type Entry, keyOf } from "../table/memberTable.ts"
import type { Ack, Ping, PingRequest } from "./messages.ts"
import type { SwimSettings } from "./settings.ts"

/** Maximum number of simultaneous probes on behalf of other nodes. */
const maxProbes = 1024

interface IndirectProbe {
  readonly requester: Address
  /** The nonce that the requester has chosen. This node echoes the nonce in its ack. */
  readonly nonce: number
  readonly target: Entry
  readonly expiresAt: number
}

const hashedKeyOf = (entry: Entry): string => entry.keyHash.toString(36)

/**
 * Returns a ping for a member. Normally its `target` is the member's name. If the table has this name at several
 * addresses, `target` is a hash of the name and the address instead. Otherwise a new process that has the same name and
 * listens on the same socket would answer for the old member, which would then never be declared dead.
 */
export const pingOf = ({ table }: MembershipState, entry: Entry, nonce: number): typeof Ping.Type => ({
  _tag: "Ping",
  nonce,
  target: table.named(entry.state.id).length > 1 ? hashedKeyOf(entry) : entry.state.id,
  table: table.hash
})

/**
 * Sends a ping. If the member is suspected, the same datagram tells it about the suspicion, so that it can refute
 * immediately (Lifeguard's buddy system).
 */
export const sendPing = (state: MembershipState, settings: SwimSettings, entry: Entry, nonce: number): void => {
  const { context } = state
  const { state: { address, id, incarnation, status }, suspectedBy = context.id } = entry
  context.send(address, pingOf(state, entry, nonce), id)
  if (status !== "Suspect" || !settings.buddySystem) return
  context.send(address, { _tag: "Suspect", id, address, incarnation, from: suspectedBy }, id)
}

/**
 * Time until a nack is sent, in milliseconds. The nack must arrive before the requester decides whether the probe has
 * failed. With memberlist's timing, the nack would arrive one round trip too late.
 */
const nackTimeout = ({ probeInterval, probeTimeout }: SwimSettings): number =>
  Math.min(probeTimeout, 0.8 * (probeInterval - probeTimeout))

export class IndirectProbes {
  readonly state: MembershipState
  readonly #settings: SwimSettings
  readonly #verdicts: Verdicts
  /** The open probes, the oldest first. The key is the nonce of the ping that this node has sent to the member. */
  readonly #probes = new Map<number, IndirectProbe>()

  constructor(state: MembershipState, settings: SwimSettings, verdicts: Verdicts) {
    this.state = state
    this.#settings = settings
    this.#verdicts = verdicts
  }

  onPing(from: Address, ping: typeof Ping.Type): void {
    const ack = this.ackOf(ping)
    if (ack === undefined) return
    this.state.context.send(from, ack)
    this.#verdicts.compareTables(from, ping.table)
  }

  /** Returns the answer to a ping. Returns undefined if the ping is for another node that had this address before. */
  ackOf({ nonce, target }: typeof Ping.Type): typeof Ack.Type | undefined {
    const { context, self, table } = this.state
    if (target === context.id || target === hashedKeyOf(self)) return { _tag: "Ack", nonce, table: table.hash }
    context.drop("Misdirected")
    return undefined
  }

  onPingRequest(from: Address, { address, nonce, target }: typeof PingRequest.Type): void {
    const { context, now, self, table } = this.state
    // probe only known members: otherwise an attacker could make this node send datagrams to any address
    const entry = table.get(keyOf({ id: target, address }))
    if (entry === undefined || entry === self) return context.drop("Misdirected")
    this.#removeExpired()
    if (this.#probes.size >= maxProbes) return context.drop("RelaysFull")
    const own = this.state.nonce()
    const expiresAt = now + this.#settings.probeInterval
    this.#probes.set(own, { requester: from, nonce, target: entry, expiresAt })
    sendPing(this.state, this.#settings, entry, own)
    if (!this.#settings.nacks) return
    this.state.context.setTimer(nackTimeout(this.#settings), () => {
      // keep the probe, because this node still forwards an ack that arrives after the nack
      if (this.#probes.has(own)) context.send(from, { _tag: "Nack", nonce })
    })
  }

  /** Forwards an ack to the requester. Returns false if the ack does not belong to an indirect probe. */
  onAck({ nonce, table }: typeof Ack.Type): boolean {
    const probe = this.#probes.get(nonce)
    if (probe === undefined) return false
    this.#probes.delete(nonce)
    // leave out the hash of the member table: the requester would mistake it for the hash of this node's table
    this.state.context.send(probe.requester, { _tag: "Ack", nonce: probe.nonce })
    if (table !== undefined) this.#verdicts.compareTables(probe.target.state.address, table, probe.target)
    return true
  }

  #removeExpired(): void {
    for (const [nonce, { expiresAt }] of this.#probes) {
      if (expiresAt > this.state.now) return
      this.#probes.delete(nonce)
    }
  }
}
