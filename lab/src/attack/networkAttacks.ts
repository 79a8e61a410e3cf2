/** Attacks that read, repeat, change or reflect traffic. */
import * as Address from "@effect-gossip/core/Address"
import { Effect, Random } from "effect"
import * as Wire from "../wire.ts"
import { clusterHash } from "./client.ts"
import { type Cluster, honest, victim } from "./cluster.ts"
import { alive, strategy } from "./forgery.ts"
import { type Attack, type Plan, roundMillis, wallClock } from "./scenario.ts"
import { type Packet, toBinaryString } from "./tap.ts"

const eavesdropping: Attack = {
  name: "eavesdropping",
  about: "searches the recorded traffic for values of the map and messages of the topic",
  failsIn: [],
  plan: (_, attacker) =>
    Effect.sync(() => {
      const text = attacker.overheard().map(({ bytes }) => toBinaryString(bytes)).join("")
      const values = new Set(text.match(/secret of k\d+/g)).size
      const messages = new Set(text.match(/secret of m\d+/g)).size
      return {
        strike: () => Effect.void,
        harm: Effect.succeed(values + messages),
        effect: () => `values read: ${values}, messages read: ${messages}`,
        isEvent: true
      }
    })
}

/** Returns whether an unencrypted datagram only asks its receiver for the address that it advertises. */
const isAddressQuery = ({ bytes }: Packet): boolean =>
  bytes.length <= 40 && Wire.decode(bytes).messages[0]?._tag === "PathProbe"

const amplification: Attack = {
  name: "amplification",
  about: "sends small requests with the source address of a third party",
  failsIn: ["noKeys"],
  plan: Effect.fnUntraced(function*(cluster, attacker) {
    const { sim, wire } = cluster
    yield* cluster.publish(60, 1000)
    yield* sim.advance("5 seconds")
    const address = Address.fromStringUnsafe("198.51.100.1:7946")
    const to = cluster.addressOf(victim)
    const ids = new Set(attacker.overheardMessages().flatMap((message) => message._tag === "Rumor" ? message.id : []))
    const path = { depth: 0, position: 0, high: 0, low: 0 }
    const ranges = Wire.packRanges([{ _tag: "Items", path, items: new Uint32Array() }])
    // members get larger answers, so the attacker first announces a member at the address of the third party
    const fake = alive({ id: "x", address, incarnation: yield* wallClock })
    const messages: ReadonlyArray<Wire.Message> = [
      fake,
      { _tag: "RumorDigest", count: 0, hash: 0, ranges, wants: true, offers: false },
      { _tag: "IWant", ids: Wire.packIds([...ids]) },
      { _tag: "Pull", strategy },
      { _tag: "Ping", nonce: 0, target: victim, table: 0 },
      { _tag: "PingRequest", nonce: 0, target: "x", address },
      { _tag: "PathProbe", nonce: 0, sender: address },
      { _tag: "VerifyRequest", nonce: 0, members: [] }
    ]
    const recorded = wire.sent.filter(({ kind }) => kind === "Datagram")
    const attempts = [
      () => attacker.tell([fake], [victim]),
      ...messages.map((message) => () => attacker.send(address, to, [message])),
      // replaying an old datagram makes the node send a challenge
      ...[recorded[0]!, recorded.at(-1)!].map((packet) => () => attacker.sendRaw({ ...packet, from: address, to }))
    ]
    let allowed: Packet | undefined
    let worst = { sent: 1, reflected: 0 }
    return {
      rounds: attempts.length,
      strike: Effect.fnUntraced(function*(round) {
        const [bytesBefore, packetsBefore] = [attacker.bytesSent(), wire.sent.length]
        attempts[round]!()
        const sent = attacker.bytesSent() - bytesBefore
        yield* sim.advance("1 second")
        // the third party accepts no connection, so only datagrams reach it
        const arrived = wire.sent.slice(packetsBefore).filter(({ kind, to }) => kind === "Datagram" && to === address)
        // The security reference allows one address query per minute to be larger than its cause. The attack takes less time
        allowed ??= arrived.find((packet) => packet.bytes.length > sent && isAddressQuery(packet))
        const reflected = arrived.filter((packet) => packet !== allowed)
          .reduce((sum, { bytes }) => sum + bytes.length, 0)
        if (reflected / sent > worst.reflected / worst.sent) worst = { sent, reflected }
      }),
      harm: Effect.sync(() => worst.reflected > worst.sent ? worst.reflected / worst.sent : 0),
      effect: () => `${worst.sent} bytes are amplified to ${worst.reflected}`,
      isEvent: true
    }
  })
}

// -----------------------------------------------------------------------------
// recorded traffic
// -----------------------------------------------------------------------------

type Receiver = "same" | "other" | "restarted"

/** A joining node does not know the name of its seed, so any node may accept the frames of a join once. */
const isJoin = (frame: Uint8Array): boolean =>
  Wire.checkFormat(frame) === undefined && Wire.destinationOf(frame) === clusterHash &&
  Wire.decode(frame).messages.every(({ _tag }) => joinTags.includes(_tag))

const joinTags: ReadonlyArray<Wire.Tag> = ["VerifyRequest", "VerifyResponse"]

/**
 * Counts the datagrams that a node accepts although no member has just sent them to this node. Also counts the records
 * with which a link layer answers a host outside of the cluster.
 */
const acceptedFrames = ({ frames, sim }: Cluster, receiver?: Receiver): Omit<Plan, "strike"> => {
  const names = new Map(sim.nodes.map(({ address, name }) => [address, name]))
  let accepted = 0
  frames.onUnexpected = ({ bytes, to }) => {
    if (receiver === "other" && isJoin(bytes)) return
    const destinations = Wire.destinationsOf(clusterHash, { id: names.get(to)!, address: to })
    if (Wire.checkFormat(bytes) === undefined && destinations.includes(Wire.destinationOf(bytes))) accepted++
  }
  const hosts = new Set(sim.nodes.map(({ address }) => Address.parts(address).host))
  const isAnswer = ({ kind, to }: Packet) => kind !== "Datagram" && !hosts.has(Address.parts(to).host)
  let read = frames.sent.length
  const harm = Effect.sync(() => {
    accepted += frames.sent.slice(read).filter(isAnswer).length
    read = frames.sent.length
    return accepted
  })
  return { harm, effect: (count) => `frames accepted or answered: ${count}`, isEvent: true }
}

/** Returns the recorded datagrams and connections between the nodes. */
const recording = ({ sim, wire }: Cluster): ReadonlyArray<Packet> => {
  const addresses = new Set(sim.nodes.map(({ address }) => address))
  return [...wire.sent.filter(({ kind }) => kind === "Datagram"), ...wire.connections]
    .filter(({ from, to }) => addresses.has(from) && addresses.has(to))
}

/** Changes the recipient of an unencrypted datagram to "any node". Leaves other packets unchanged. */
const readdress = ({ bytes, kind }: Packet): Uint8Array =>
  kind === "Datagram" && bytes[0] === Wire.magic
    ? Wire.assemble(clusterHash, [bytes.subarray(Wire.headerSize)], Wire.senderOf(bytes))
    : bytes

const replay = (name: string, about: string, receiver: Receiver): Attack => ({
  name,
  about,
  failsIn: [],
  plan: Effect.fnUntraced(function*(cluster, attacker) {
    const { sim } = cluster
    const restart = (name: string) => Effect.andThen(cluster.crash(name), sim.start(name))
    // restart a node, so that the recording contains a recent join and a series of a stopped process
    yield* restart(honest.at(-1)!)
    yield* sim.advance("3 seconds")
    const to = cluster.addressOf(victim)
    const packets = recording(cluster)
      .filter((packet) => (packet.to === to) === (receiver !== "other"))
    yield* sim.advance("10 millis")
    if (receiver === "restarted") yield* restart(victim)
    // replay immediately, after a restarted node has challenged its peers, and just before and after it is 30 s old
    const times = [0, 2000, 29_000, 31_000].map((millis) => millis / roundMillis)
    return {
      ...acceptedFrames(cluster, receiver),
      rounds: times.at(-1)! + 1,
      strike: (round) =>
        Effect.sync(() => {
          for (const packet of times.includes(round) ? packets : []) {
            attacker.sendRaw({ ...packet, to, bytes: readdress(packet) })
          }
        })
    }
  })
})

/**
 * Returns a copy with one mutation: a bit is flipped, a byte is set to an extreme value or removed, or the end is cut
 * off or replaced with the end of another packet.
 */
const mutate = (bytes: Uint8Array, other: Uint8Array, draw: (bound: number) => number): Uint8Array => {
  const at = draw(bytes.length)
  const endWith = (end: Uint8Array) => new Uint8Array(Buffer.concat([bytes.subarray(0, at), end]))
  switch (draw(5)) {
    case 0:
      return bytes.with(at, bytes[at]! ^ 1 << draw(8))
    case 1:
      return bytes.with(at, [0, 0x7f, 0x80, 0xff][draw(4)]!)
    case 2:
      return bytes.slice(0, at)
    case 3:
      return endWith(bytes.subarray(at + 1))
    default:
      return endWith(other.subarray(draw(other.length)))
  }
}

/** Number of mutated frames in a round. A mailbox has room for all of them. */
const burst = 500

const mutatedFrames: Attack = {
  name: "mutated-frames",
  about: "sends recorded datagrams and connections with random changes",
  failsIn: [],
  plan: Effect.fnUntraced(function*(cluster, attacker, { frames }) {
    const random = yield* Random.Random
    const draw = (bound: number) => Math.floor(random.nextDoubleUnsafe() * bound)
    const packets = recording(cluster)
    const pick = () => packets[draw(packets.length)]!
    const accepted = acceptedFrames(cluster)
    let left = frames
    let isSending = false
    const sendMutated = (count: number, next: () => Packet): void => {
      isSending = true
      for (let sent = 0; sent < count && left > 0; sent++, left--) {
        const packet = next()
        attacker.sendRaw({ ...packet, bytes: mutate(packet.bytes, pick().bytes, draw) })
      }
      isSending = false
    }
    // for the first 2 s, deliver mutated frames before their originals, so that they are not simply refused as replays
    cluster.wire.onReceived = (packet) => {
      if (cluster.setting === "outsider" && packet.kind === "Datagram" && !isSending) sendMutated(20, () => packet)
    }
    yield* cluster.sim.advance("2 seconds")
    cluster.wire.onReceived = () => {}
    return {
      ...accepted,
      rounds: Math.ceil(frames / burst),
      strike: () => Effect.sync(() => sendMutated(burst, pick))
    }
  })
}

export const networkAttacks = [
  amplification,
  eavesdropping,
  replay("replay", "repeats recorded traffic to its receiver", "same"),
  replay("replay-elsewhere", "repeats recorded traffic to another node, and to its sender", "other"),
  replay("replay-restarted", "repeats recorded traffic to its receiver after a restart", "restarted"),
  mutatedFrames
]
