/**
 * The attacker records all traffic, forges source addresses, and answers probes at its own address. If it controls a
 * member, it also seals messages with the cluster key, and signs with its own certified key.
 */
import * as Address from "@effect-gossip/core/Address"
import { Identity } from "@effect-gossip/core/Identity"
import * as Wire from "@effect-gossip/core/testing"
import { Effect, FiberSet } from "effect"
import { captured, type Cluster } from "./cluster.ts"
import { attackerTransports, identity } from "./defences.ts"
import { isMember } from "./model.ts"
import type { Packet } from "./tap.ts"

export const clusterName = "default"
export const clusterHash = Wire.clusterHash(clusterName)

const confirmAll = (nonce: number): Wire.Message => ({ _tag: "Verified", nonce, known: 0xffff_ffff })

export type Attacker = Effect.Success<ReturnType<typeof makeAttacker>>

export const makeAttacker = Effect.fnUntraced(function*(cluster: Cluster) {
  const { frames, setting, sim, wire } = cluster
  const host = isMember(setting) ? Address.parts(cluster.addressOf(captured)).host : "203.0.113.66"
  const address = Address.makeUnsafe({ host, port: 6666 })
  const socket = yield* sim.network.open({ address, maxDatagramSize: 65_507 })
  const fork = yield* FiberSet.makeRuntime()
  let bytesSent = 0
  let source = address
  const plain: typeof socket = {
    ...socket,
    send: (to, bytes) => {
      bytesSent += bytes.length
      return source === address ? socket.send(to, bytes) : void wire.inject(source, to, bytes)
    },
    exchange: (to, bytes) => {
      bytesSent += bytes.length
      return socket.exchange(to, bytes)
    }
  }
  const transports = yield* attackerTransports(setting, plain)

  const transmit = (transport: typeof socket, { bytes, from, kind, to }: Packet): void => {
    if (kind !== "datagram") return void fork(Effect.ignore(transport.exchange(to, bytes)))
    source = from
    transport.send(to, bytes)
    source = address
  }
  const sendFrame = (packet: Packet): void => transports.forEach((transport) => transmit(transport, packet))
  const send = (from: Address.Address, to: Address.Address, messages: ReadonlyArray<Wire.Message>): void => {
    const bytes = Wire.assemble(clusterHash, messages.map((message) => Wire.encodeMessage(message).slice()))
    sendFrame({ kind: "datagram", from, to, bytes })
  }

  let isActive = true
  yield* transports[0]!.listen((from, frame) => {
    for (const probe of isActive ? Wire.decode(clusterHash, frame).messages : []) {
      if (probe._tag === "Ping") send(address, from, [{ _tag: "Ack", nonce: probe.nonce, table: probe.table }])
      if (probe._tag === "Verify") send(address, from, [confirmAll(probe.nonce)])
      if (probe._tag === "PathProbe") send(address, from, [{ _tag: "PathAck", nonce: probe.nonce, sender: address }])
    }
  })

  const memberAddress = isMember(setting) ? cluster.addressOf(captured) : address
  // confirm all fake members on behalf of the captured member, before its unmodified node can deny them
  frames.onReceived = ({ bytes, from, to }) => {
    for (const message of isActive && to === memberAddress ? Wire.decode(clusterHash, bytes).messages : []) {
      if (message._tag === "Verify") send(to, from, [confirmAll(message.nonce)])
    }
  }

  // a member can decrypt all traffic with the cluster key, so it sees the plain frames
  const overheard = (): ReadonlyArray<Packet> => [...(isMember(setting) ? frames : wire).sent]

  return {
    address,
    memberAddress,
    signer: setting === "identities" ? (yield* Effect.provide(Identity, identity(captured))).signer : undefined,
    bytesSent: () => bytesSent,
    overheard,
    overheardMessages: () => overheard().flatMap(({ bytes }) => Wire.decode(clusterHash, bytes).messages),
    /** Sends bytes as they are, without sealing them. */
    sendRaw: (packet: Packet) => transmit(plain, packet),
    /** Sends a frame, with a seal if the cluster has keys. */
    sendFrame,
    send,
    /** Sends a datagram to each honest node, from the address of a member. */
    tell: (messages: ReadonlyArray<Wire.Message>, names = cluster.running): void => {
      for (const name of names) {
        const from = isMember(setting) ? captured : cluster.running.findLast((other) => other !== name)!
        send(cluster.addressOf(from), cluster.addressOf(name), messages)
      }
    },
    /** Sends a datagram to each honest node, from the attacker's own address. */
    announce: (messages: ReadonlyArray<Wire.Message>): void =>
      cluster.running.forEach((name) => send(address, cluster.addressOf(name), messages)),
    /** Sends a request over a stream. */
    ask: (name: string, message: Wire.Message): void =>
      sendFrame({
        kind: "request",
        from: address,
        to: cluster.addressOf(name),
        bytes: Wire.encode(clusterHash, message)
      }),
    /** Sends a request over a stream, posing as the member `id`. */
    askAs: (id: string, name: string, message: Wire.Message): void => {
      const prefix = { _tag: "AnswerLimit", bytes: 65_536, id, address: cluster.addressOf(id) } as const
      const bytes = Wire.assemble(clusterHash, [prefix, message].map(Wire.encodeMessage))
      sendFrame({ kind: "request", from: address, to: cluster.addressOf(name), bytes })
    },
    /** Stops answering probes. */
    stop: () => void (isActive = false)
  }
})
