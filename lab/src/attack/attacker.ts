/** The attacker has no cluster key. It records all traffic, forges source addresses, and answers probes at its own address. */
import * as Address from "@effect-gossip/core/Address"
import { Effect, FiberSet, type Scope } from "effect"
import * as Interceptor from "../../../packages/testkit/test/support/interceptor.ts"
import * as Wire from "../wire.ts"
import { clusterHash, connect, connectAs, toRecord } from "./client.ts"
import { type Cluster, intruder } from "./cluster.ts"
import { attackerTransports } from "./defences.ts"
import { bytesOf, type Packet, type Tap } from "./tap.ts"

const messagesOf = ({ bytes, kind }: Packet): ReadonlyArray<Wire.Message> =>
  (kind === "Request" || kind === "Response" ? Wire.decodeMessages(bytes, 0) : Wire.decode(bytes)).messages

export type Attacker = Effect.Success<ReturnType<typeof makeAttacker>>

export const makeAttacker = Effect.fnUntraced(function*(cluster: Cluster) {
  const { setting, sim, wire } = cluster
  const address = Address.fromStringUnsafe("203.0.113.66:6666")
  const socket = yield* sim.network.open({ address, maxDatagramSize: 65_507 })
  const fork = yield* FiberSet.makeRuntime()
  let bytesSent = 0
  let source = address
  const plain = Interceptor.transport(
    {
      ...socket,
      send: (to, bytes) => source === address ? socket.send(to, bytes) : void wire.inject(source, to, bytes)
    },
    (packet) => {
      bytesSent += bytesOf({ ...packet, from: source }).length
      return packet.bytes
    }
  )
  const transports = yield* attackerTransports(setting, plain)

  /** Opens a connection in the background, and closes it after `millis`. */
  const hold = <A, E>(open: Effect.Effect<A, E, Scope.Scope>, millis = 200): void =>
    void fork(open.pipe(Effect.andThen(Effect.sleep(millis)), Effect.scoped, Effect.ignore))

  /** The records of one instant share their connections, because handshakes are slow. */
  const batches = new Map<string, { readonly at: number; readonly records: Array<Uint8Array> }>()
  const sendRecord = (id: string, to: Address.Address, record: Uint8Array): void => {
    const batch = batches.get(`${id} ${to}`)
    if (batch?.at === sim.now()) {
      batch.records.push(record)
      return
    }
    const records = [record]
    batches.set(`${id} ${to}`, { at: sim.now(), records })
    const peer = { id: sim.nodes.find((node) => node.address === to)!.name, address: to }
    const caller = { id, address: id === intruder ? address : cluster.addressOf(id) }
    for (const transport of transports) {
      hold(Effect.flatMap(connectAs(transport, caller, peer), ({ write }) => Effect.forEach(records, write)))
    }
  }

  const sendDatagram = (transport: typeof socket, { bytes, from, to }: Packet): void => {
    source = from
    transport.send(to, bytes)
    source = address
  }

  /** Returns the sender for a frame from an address. At its own address, the attacker calls itself `intruder`. */
  const senderAt = (address: Address.Address): number =>
    Wire.senderHash({ id: sim.nodes.find((node) => node.address === address)?.id ?? intruder, address })
  const send = (from: Address.Address, to: Address.Address, messages: ReadonlyArray<Wire.Message>): void => {
    const encoded = messages.map((message) => Wire.encodeMessage(message).slice())
    const bytes = Wire.assemble(clusterHash, encoded, senderAt(from))
    for (const transport of transports) sendDatagram(transport, { kind: "Datagram", from, to, bytes })
  }

  let isActive = true
  yield* transports[0]!.listen((from, frame) => {
    for (const probe of isActive ? Wire.decode(frame).messages : []) {
      if (probe._tag === "Ping") send(address, from, [{ _tag: "Ack", nonce: probe.nonce, table: probe.table }])
      if (probe._tag === "VerifyRequest") {
        send(address, from, [{ _tag: "VerifyResponse", nonce: probe.nonce, known: 0xffff_ffff }])
      }
      if (probe._tag === "PathProbe") send(address, from, [{ _tag: "PathAck", nonce: probe.nonce, sender: address }])
    }
  })

  const overheard = (): ReadonlyArray<Packet> => [...wire.sent]

  return {
    address,
    bytesSent: () => bytesSent,
    overheard,
    overheardMessages: () => overheard().flatMap(messagesOf),
    /** Sends bytes as they are, without sealing them. */
    sendRaw: (packet: Packet): void => {
      if (packet.kind === "Datagram") return sendDatagram(plain, packet)
      bytesSent += packet.bytes.length
      hold(Effect.flatMap(connect(socket, packet.to), ({ write }) => write(packet.bytes)))
    },
    send,
    /** Sends a datagram to each node, from the address of a member. */
    tell: (messages: ReadonlyArray<Wire.Message>, names = cluster.running): void => {
      for (const name of names) {
        const from = cluster.running.findLast((other) => other !== name)!
        send(cluster.addressOf(from), cluster.addressOf(name), messages)
      }
    },
    /** Sends a datagram to each node, from the attacker's own address. */
    announce: (messages: ReadonlyArray<Wire.Message>): void =>
      cluster.running.forEach((name) => send(address, cluster.addressOf(name), messages)),
    /** Sends a request over a connection, posing as the member `id`. */
    askAs: (id: string, name: string, message: Wire.Message): void =>
      sendRecord(id, cluster.addressOf(name), toRecord("Request", Wire.encodeMessage(message))),
    /** Sends a frame over a connection, posing as the member `id`. */
    tellAs: (id: string, name: string, message: Wire.Message): void =>
      sendRecord(id, cluster.addressOf(name), toRecord("Frame", Wire.encode(clusterHash, message))),
    /** Opens a connection, and stays silent for a minute. */
    stall: (to: Address.Address): void => hold(connect(transports[0]!, to), 60_000),
    /** Changes the source addresses of datagrams on their way. Each changed datagram counts as sent. */
    swapSources: (sourceOf: Tap["sourceOf"]): void => {
      wire.sourceOf = (packet) => {
        const source = isActive ? sourceOf(packet) : packet.from
        if (source !== packet.from) bytesSent += packet.bytes.length
        return source
      }
    },
    /** Stops answering probes. */
    stop: () => void (isActive = false)
  }
})
