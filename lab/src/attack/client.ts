/** A client for the handshake of the link layer. It can claim any name, and checks nothing. */
import type { Address } from "@effect-gossip/core/Address"
import type { Transport } from "@effect-gossip/core/Transport"
import { Effect } from "effect"
import * as Socket from "effect/socket/Socket"
import * as Wire from "../wire.ts"

export const clusterHash = Wire.clusterHash("default")

/** The node that the client claims to be. */
interface Caller extends Wire.Peer {
  /** The encoded update about the caller. Without it, the caller does not join. */
  readonly self?: Uint8Array
}

const codec = Wire.codecOf(Wire.HandshakeMessage)

const frameOf = (message: Wire.HandshakeMessage) => Wire.assemble(clusterHash, [codec.encode(message)])

export const toRecord = (kind: keyof typeof Wire.RecordType, body: Uint8Array): Uint8Array =>
  new Wire.Writer().raw(Wire.recordHeader(Wire.RecordType[kind], body.length)).raw(body).done()

export const helloOf = ({ address, id }: Caller, to: string): Uint8Array =>
  frameOf({ _tag: "Hello", id, address, to, purpose: "bulk" })

/** Opens a connection without the handshake of the link layer. */
export const connect = Effect.fnUntraced(function*(transport: Transport["Service"], to: Address) {
  const socket = yield* transport.connect(to)
  const pull = yield* Socket.readerBytes(socket)
  const { write } = yield* socket.writer
  const records = new Wire.RecordReader()
  const read = Effect.gen(function*() {
    while (true) {
      const record = records.next(Infinity)
      if (typeof record === "object") return record.body
      for (const chunk of yield* pull) records.push(chunk)
    }
  })
  return { read, write }
})

/** Opens a connection, and answers the challenge. */
export const connectAs = Effect.fnUntraced(function*(transport: Transport["Service"], caller: Caller, to: Wire.Peer) {
  const connection = yield* connect(transport, to.address)
  yield* connection.write(toRecord("Handshake", helloOf(caller, to.id)))
  const frame = yield* connection.read
  const answer = codec.decode(frame.subarray(Wire.headerSize))
  if (answer?._tag !== "Challenge") return connection
  const { self } = caller
  yield* connection.write(
    toRecord("Handshake", frameOf({ _tag: "Proof", nonce: answer.nonce, ...self && { self } }))
  )
  return connection
})
