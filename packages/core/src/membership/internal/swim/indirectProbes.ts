/**
 * Probes members for other nodes (SWIM's ping-req, §3.1). In this role, the node is called a relay.
 *
 * ```text
 * requester                   this node                  target
 *   PingRequest  ---------->  Ping  ----------------->
 *                <----------  Ack   <-----------------  Ack
 *                <----------  Nack, if the target has not answered in time
 * ```
 *
 * The nack shows the requester that its own connection works (Lifeguard §IV-A). `probing.ts` is the requester's side.
 */
import type { Address } from "../../../Address.ts"
import type { DetectorListener } from "../detection/failureDetector.ts"
import type { MembershipState } from "../membershipState.ts"
import { type Entry, keyOf } from "../table/memberTable.ts"
import type { Ack, PingRequest } from "./messages.ts"
import { sendPing } from "./pings.ts"
import type { SwimSettings } from "./settings.ts"

/** Maximum number of simultaneous probes on behalf of other nodes. */
const maxIndirectProbes = 1024

interface IndirectProbe {
  readonly requester: Address
  /** The nonce that the requester has chosen. This node echoes the nonce in its ack. */
  readonly nonce: number
  readonly target: Entry
  readonly expiresAt: number
}

/**
 * Time until a nack is sent, in milliseconds. The nack must arrive before the requester decides whether the probe has
 * failed. A nack after the full `probeTimeout`, as in memberlist, would arrive one round trip too late.
 */
const nackTimeout = ({ probeInterval, probeTimeout }: SwimSettings): number =>
  Math.min(probeTimeout, 0.8 * (probeInterval - probeTimeout))

export class IndirectProbes {
  readonly state: MembershipState
  readonly #settings: SwimSettings
  readonly #listener: DetectorListener
  /** The open probes, the oldest first. The key is the nonce of the ping that this node has sent to the member. */
  readonly #probes = new Map<number, IndirectProbe>()

  constructor(state: MembershipState, settings: SwimSettings, listener: DetectorListener) {
    this.state = state
    this.#settings = settings
    this.#listener = listener
  }

  onPingRequest(from: Address, { address, nonce, target }: typeof PingRequest.Type): void {
    const { context, now, self, table } = this.state
    // probe only known members: otherwise an attacker could make this node send datagrams to any address
    const entry = table.get(keyOf({ id: target, address }))
    if (entry === undefined || entry === self) return context.drop("Misdirected")
    this.#removeExpired()
    if (this.#probes.size >= maxIndirectProbes) return context.drop("RelaysFull")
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
    // Leave out `table`, the hash of the target's member table. The forwarded ack comes from this node's address, so
    // the requester would mistake the hash for that of this node.
    this.state.context.send(probe.requester, { _tag: "Ack", nonce: probe.nonce })
    if (table !== undefined) this.#listener.compareTables(probe.target.state.address, table, probe.target)
    return true
  }

  #removeExpired(): void {
    for (const [nonce, { expiresAt }] of this.#probes) {
      if (expiresAt > this.state.now) return
      this.#probes.delete(nonce)
    }
  }
}
