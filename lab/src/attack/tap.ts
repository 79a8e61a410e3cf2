import type { Address } from "@effect-gossip/core/Address"
import { type DatagramReceiver, Transport } from "@effect-gossip/core/Transport"
import { Effect, Layer } from "effect"
import * as Interceptor from "../../../packages/testkit/test/support/interceptor.ts"
import { toRecord } from "./client.ts"

export interface Packet {
  readonly kind: Interceptor.Packet["kind"]
  readonly from: Address
  readonly to: Address
  readonly bytes: Uint8Array
}

export const toBinaryString = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1")

/** Returns the bytes of a packet, with the header if the packet is a record. */
export const bytesOf = ({ bytes, kind }: Packet): Uint8Array =>
  kind === "Opaque" || kind === "Datagram" ? bytes : toRecord(kind, bytes)

const keyOf = (to: Address, bytes: Uint8Array): string => `${to} ${toBinaryString(bytes)}`

/** Records the traffic of several transports, and delivers datagrams with forged source addresses to them. */
export class Tap {
  readonly sent: Array<Packet> = []
  onReceived: (packet: Packet) => void = () => {}
  /** Called when a datagram arrives more often than the transports have sent it to this receiver. */
  onUnexpected: (packet: Packet) => void = () => {}
  /** Returns the source address with which a datagram arrives. */
  sourceOf: (packet: Packet) => Address = ({ from }) => from
  readonly #opened: Array<ReadonlyArray<Packet>> = []
  readonly #inTransit = new Map<string, number>()
  readonly #receivers = new Map<Address, DatagramReceiver>()

  /** Wraps the transport of a node. */
  readonly layer = Layer.effect(Transport, Transport.useSync((inner) => this.#wrap(inner)))

  /** For each connection, all bytes that its opener has sent. */
  get connections(): ReadonlyArray<Packet> {
    return this.#opened.filter(({ length }) => length > 0).map((packets) => {
      return { ...packets[0]!, kind: "Opaque", bytes: new Uint8Array(Buffer.concat(packets.map(bytesOf))) }
    })
  }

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
    const recorded = (connection?: Array<Packet>) =>
      Interceptor.transport(inner, ({ bytes, kind, to }) => {
        const packet = { kind, from: address, to, bytes: new Uint8Array(bytes) }
        this.sent.push(packet)
        connection?.push(packet)
        const key = keyOf(to, bytes)
        if (kind === "Datagram") this.#inTransit.set(key, (this.#inTransit.get(key) ?? 0) + 1)
        return bytes
      })
    return {
      ...recorded(),
      connect: (to) =>
        Effect.suspend(() => {
          const connection: Array<Packet> = []
          this.#opened.push(connection)
          return recorded(connection).connect(to)
        }),
      listen: (receive, onRefusal) => {
        const receiver: DatagramReceiver = (from, bytes) => {
          this.#received({ kind: "Datagram", from, to: address, bytes })
          receive(from, bytes)
        }
        const routed: DatagramReceiver = (from, bytes) =>
          receiver(this.sourceOf({ kind: "Datagram", from, to: address, bytes }), bytes)
        return Effect.acquireRelease(
          Effect.map(inner.listen(routed, onRefusal), () => void this.#receivers.set(address, receiver)),
          // the next process may already listen at this address
          () => Effect.sync(() => this.#receivers.get(address) === receiver && this.#receivers.delete(address))
        )
      }
    }
  }
}
