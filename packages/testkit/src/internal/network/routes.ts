/**
 * Maps a destination address to the transport that receives the message. A transport can have several addresses, get a
 * new address, or be behind a NAT.
 *
 * The "identity" of a transport is the address with which it was opened. Links, partitions, counters and events refer
 * to a transport by its identity. For example, a node with the identity `10.0.0.1:7946` restarts at the new address
 * `192.168.0.1:7946`. Datagrams to the new address now reach the node, and datagrams to the old one are dropped. A
 * partition of `10.0.0.1:7946` still applies to the node.
 *
 * Peers see the datagrams of a transport behind a NAT as coming from the NAT's "outside" address. A peer's datagram to
 * that address passes only if the transport has sent a datagram to that peer in the last 30 s.
 */
import * as Address from "@effect-gossip/core/Address"

type Address = Address.Address

/**
 * How long a NAT accepts replies from a peer after forwarding a datagram to it, in milliseconds. Linux uses the same
 * value.
 */
export const natTimeout = 30_000

interface Nat {
  /** The source address that peers see. */
  readonly outside: Address
  /** Whether peers reach the transport at the address that it advertises. */
  readonly isReachable: boolean
  /** Time of the last datagram from the transport to each address. */
  readonly contacts: Map<Address, number>
}

/** The way of a datagram. `source` is the address that the receiver sees, and `target` is the receiver's identity. */
export type Route =
  | { readonly _tag: "Routed"; readonly source: Address; readonly target: Address }
  | { readonly _tag: "Dropped"; readonly reason: "Nat" | "NoSuchAddress" }

const isIpv6 = (address: Address): boolean => address.startsWith("[")

/** Whether both addresses are IPv4, or both are IPv6. */
export const isSameFamily = (a: Address, b: Address): boolean => isIpv6(a) === isIpv6(b)

export class Routes {
  /**
   * The addresses of each transport, by its identity. Transports whose identity is also their only address are left
   * out.
   */
  readonly #visible = new Map<Address, ReadonlyArray<Address>>()
  /** The reverse of `visible`: maps each of its addresses to the identity of the transport. */
  readonly #owners = new Map<Address, Address>()
  readonly #nats = new Map<Address, Nat>()
  /** All NATs, oldest first. If a transport has several, only the latest one applies. */
  readonly #added: Array<readonly [identity: Address, nat: Nat]> = []
  /** Maps the outside address of each NAT to the identity of the transport behind it. */
  readonly #insides = new Map<Address, Address>()

  /** Sets the addresses of a transport. */
  open(identity: Address, addresses: ReadonlyArray<Address>): void {
    this.close(identity)
    if (addresses.length === 1 && addresses[0] === identity) return
    this.#visible.set(identity, addresses)
    for (const address of addresses) this.#owners.set(address, identity)
  }

  close(identity: Address): void {
    for (const address of this.#visible.get(identity) ?? []) this.#owners.delete(address)
    this.#visible.delete(identity)
  }

  /**
   * Returns the identity of the transport for which `visible` lists this address. Returns `undefined` if `visible` does
   * not list the address: it is unknown, or it is both the identity and the only address of a transport.
   */
  ownerOf(address: Address): Address | undefined {
    return this.#owners.get(address)
  }

  /**
   * Returns the identity of the transport to which a message for this address goes. Returns `undefined` if the address
   * is the identity of a transport that is reachable only at other addresses, for example because it has moved. An
   * unknown address is returned unchanged.
   */
  identityOf(address: Address): Address | undefined {
    return this.#owners.get(address) ?? (this.#visible.has(address) ? undefined : address)
  }

  /** Whether a transport has an address of the same family as `to`. */
  reaches(identity: Address, to: Address): boolean {
    return this.#addressesOf(identity).some((own) => isSameFamily(own, to))
  }

  /**
   * Puts a transport behind a NAT. Returns a function that removes the NAT. If a transport has several NATs, only the
   * latest one applies.
   */
  addNat(identity: Address, outside: Address, isReachable: boolean): () => boolean {
    const entry = [identity, { outside, isReachable, contacts: new Map<Address, number>() }] as const
    this.#added.push(entry)
    this.#indexNats()
    return () => {
      const index = this.#added.indexOf(entry)
      if (index < 0) return false
      this.#added.splice(index, 1)
      this.#indexNats()
      return true
    }
  }

  #indexNats(): void {
    this.#nats.clear()
    this.#insides.clear()
    for (const [identity, nat] of this.#added) this.#nats.set(identity, nat)
    for (const [identity, nat] of this.#nats) this.#insides.set(nat.outside, identity)
  }

  /**
   * Routes a datagram that is sent now. If the sender is behind a NAT, that NAT then accepts replies for the time
   * {@link natTimeout}.
   */
  routeDatagram(from: Address, to: Address, now: number): Route {
    if (this.#nats.size === 0 && this.#owners.size === 0) return { _tag: "Routed", source: from, target: to }
    this.#nats.get(from)?.contacts.set(to, now)
    const source = this.#sourceOf(from, to)
    const behindNat = this.#insides.get(to)
    const target = behindNat ?? this.identityOf(to)
    if (target === undefined) return { _tag: "Dropped", reason: "NoSuchAddress" }
    const lastSentToSource = this.#nats.get(target)?.contacts.get(source) ?? -Infinity
    const isReply = now - lastSentToSource <= natTimeout
    const isAdmitted = behindNat === undefined ? this.admits(target) : isReply
    return isAdmitted ? { _tag: "Routed", source, target } : { _tag: "Dropped", reason: "Nat" }
  }

  /** Whether peers can start an exchange with a transport. This is false behind a NAT that accepts only replies. */
  admits(identity: Address): boolean {
    return this.#nats.get(identity)?.isReachable !== false
  }

  /**
   * Returns the source address of a connection as the accepting transport at `to` sees it. `end` is the address of the
   * caller's socket. The result has the port of `end`. Its host differs from that of `end` if the caller is behind a
   * NAT, or sends from another address than its identity.
   */
  callerOf(end: Address, to: Address): Address {
    const { host, port } = Address.parts(end)
    for (const identity of [...this.#nats.keys(), ...this.#visible.keys()]) {
      if (Address.parts(identity).host !== host) continue
      return Address.makeUnsafe({ host: Address.parts(this.#sourceOf(identity, to)).host, port })
    }
    return end
  }

  #sourceOf(from: Address, to: Address): Address {
    const nat = this.#nats.get(from)
    if (nat !== undefined) return nat.outside
    const own = this.#addressesOf(from)
    return own.find((address) => isSameFamily(address, to)) ?? own[0]!
  }

  #addressesOf(identity: Address): ReadonlyArray<Address> {
    return this.#visible.get(identity) ?? [identity]
  }
}
