import type { Address } from "@effect-gossip/core/Address"
import { type DatagramReceiver, Transport } from "@effect-gossip/core/Transport"
import { Effect, Layer } from "effect"

export interface Packet {
  readonly kind: "datagram" | "request" | "response"
  readonly from: Address
  readonly to: Address
  readonly bytes: Uint8Array
}

export const toText = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1")

const keyOf = (to: Address, bytes: Uint8Array): string => `${to} ${toText(bytes)}`

/** Records the traffic of several transports, and delivers datagrams with forged source addresses to them. */
export class Tap {
  readonly sent: Array<Packet> = []
  onReceived: (packet: Packet) => void = () => {}
  /** Called when a packet arrives more often than the transports have sent it to this receiver. */
  onUnexpected: (packet: Packet) => void = () => {}
  readonly #inTransit = new Map<string, number>()
  readonly #receivers = new Map<Address, DatagramReceiver>()

  /** Wraps the transport of a node. */
  readonly layer = Layer.effect(Transport, Transport.useSync((inner) => this.#wrap(inner)))

  inject(from: Address, to: Address, bytes: Uint8Array): void {
    this.#receivers.get(to)?.(from, bytes.slice())
  }

  #received(packet: Packet): void {
    this.onReceived(packet)
    const key = keyOf(packet.to, packet.bytes)
    const count = this.#inTransit.get(key)
    if (count === undefined) this.onUnexpected(packet)
    else if (count === 1) this.#inTransit.delete(key)
    else this.#inTransit.set(key, count - 1)
  }

  #wrap(inner: Transport["Service"]): Transport["Service"] {
    const { address } = inner
    const record = (kind: Packet["kind"], to: Address, bytes: Uint8Array) => {
      this.sent.push({ kind, from: address, to, bytes: bytes.slice() })
      const key = keyOf(to, bytes)
      if (kind !== "response") this.#inTransit.set(key, (this.#inTransit.get(key) ?? 0) + 1)
      return bytes
    }
    return {
      ...inner,
      send: (to, bytes) => inner.send(to, record("datagram", to, bytes)),
      exchange: (to, bytes) => Effect.suspend(() => inner.exchange(to, record("request", to, bytes))),
      listen: (receive, onRefusal) => {
        const receiver: DatagramReceiver = (from, bytes) => {
          this.#received({ kind: "datagram", from, to: address, bytes })
          receive(from, bytes)
        }
        return Effect.acquireRelease(
          Effect.map(inner.listen(receiver, onRefusal), () => void this.#receivers.set(address, receiver)),
          () => Effect.sync(() => this.#receivers.delete(address))
        )
      },
      serve: (handler, guard) =>
        inner.serve((from, bytes) => {
          this.#received({ kind: "request", from, to: address, bytes })
          return Effect.map(handler(from, bytes), (response) => record("response", from, response))
        }, guard)
    }
  }
}
