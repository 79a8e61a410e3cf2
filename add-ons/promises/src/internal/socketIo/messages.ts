/** Encodes and decodes the messages that the socket.io adapters of different servers exchange. */
import { type ClusterMessage, type ClusterResponse, MessageType } from "socket.io-adapter"
import type { SocketIoMessages } from "../features.ts"
import { decode, encodeForSocketIo } from "../payloads.ts"

/** One message of the topic. `server` is the id of the sender, and `body` is an encoded message of socket.io. */
export type Envelope = (typeof SocketIoMessages.payloadSchema)["Type"]

export type BroadcastData = Extract<ClusterMessage, { type: MessageType.BROADCAST }>["data"]

/** An answer to a request. `hasMore` says that further parts of the same answer follow. */
export type Answer = ClusterResponse & { readonly hasMore?: boolean }

/**
 * A broadcast without acknowledgements. Nearly all messages are of this kind, so such a broadcast travels as an array
 * and not as an object. The field names of an object would take about 50 bytes, and much of the time for encoding and
 * decoding.
 */
type ShortBroadcast = [packetType: number, data: unknown, rooms: Array<string>, except: Array<string>, flags: object]

/** Leaves out the sender and the namespace, because the envelope and the channel already name them. */
export const encodeMessage = (message: ClusterMessage | Answer): Uint8Array => {
  if (message.type === MessageType.BROADCAST && message.data.requestId === undefined) {
    const { except, flags, rooms } = message.data.opts
    const packet = message.data.packet as { readonly type: number; readonly data: unknown }
    return encodeForSocketIo([packet.type, packet.data, rooms, except, flags] satisfies ShortBroadcast)
  }
  const { nsp: _nsp, uid: _uid, ...rest } = message
  return encodeForSocketIo(rest)
}

/**
 * Removes the `undefined` that a function or a symbol leaves in a decoded value. As in JSON, such a field disappears,
 * and such an element of an array becomes `null`.
 */
const removeUndefined = (value: unknown): void => {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return
  for (const [key, child] of Object.entries(value)) {
    if (child !== undefined) removeUndefined(child)
    else if (Array.isArray(value)) value[Number(key)] = null
    else Reflect.deleteProperty(value, key)
  }
}

export const decodeMessage = <Message extends ClusterMessage | Answer>(
  { body, server }: Envelope,
  nsp: string
): Message => {
  const decoded = decode(body) as ShortBroadcast | object
  if (!Array.isArray(decoded)) {
    removeUndefined(decoded)
    return { ...decoded, uid: server, nsp } as Message
  }
  // A short broadcast needs no `removeUndefined`, because socket.io converts it to JSON for its clients.
  const [packetType, packetData, rooms, except, flags] = decoded
  const data = { packet: { type: packetType, data: packetData }, opts: { rooms, except, flags } }
  return { type: MessageType.BROADCAST, data, uid: server, nsp } as Message
}

const throwIfNotJson = (value: unknown): void => {
  JSON.stringify(value)
}

/**
 * Throws if neither our format nor JSON, which the Redis adapter uses, can encode the arguments of `serverSideEmit`.
 * Arguments that exceed only our own limits must not throw, because code that was written for Redis does not expect it.
 */
export const expectEncodable = (packet: ReadonlyArray<unknown>): void => {
  try {
    encodeForSocketIo(packet)
  } catch {
    throwIfNotJson(packet)
  }
}
