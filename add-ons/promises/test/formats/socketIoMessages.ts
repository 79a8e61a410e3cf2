/** The messages in `socket.io.txt`, by their names. `socket.io-adapter` decides their numbers and their fields. */
import { type ClusterMessage, type ClusterResponse, MessageType } from "socket.io-adapter"

const from = { uid: "server", nsp: "/" }
const opts = { rooms: ["constructor"], except: ["__proto__"], flags: { volatile: true } }
const requestId = "request"
const awkward = { constructor: "Lotus", prototype: "😀".slice(0, 1), file: Buffer.of(7), at: new Date(1001) }
const packet = { type: 2, data: ["event", awkward] }
const socket = { id: "a", handshake: { query: { prototype: "v2", ["__proto__"]: "x" } }, rooms: ["a"], data: awkward }

export const socketIoMessages: Readonly<Record<string, ClusterMessage | ClusterResponse>> = {
  "a broadcast": { ...from, type: MessageType.BROADCAST, data: { packet, opts } },
  "a broadcast with acknowledgements": { ...from, type: MessageType.BROADCAST, data: { packet, opts, requestId } },
  "a number of clients": { ...from, type: MessageType.BROADCAST_CLIENT_COUNT, data: { requestId, clientCount: 2 } },
  "an acknowledgement": { ...from, type: MessageType.BROADCAST_ACK, data: { requestId, packet: awkward } },
  socketsJoin: { ...from, type: MessageType.SOCKETS_JOIN, data: { opts, rooms: ["prototype"] } },
  socketsLeave: { ...from, type: MessageType.SOCKETS_LEAVE, data: { opts, rooms: ["prototype"] } },
  disconnectSockets: { ...from, type: MessageType.DISCONNECT_SOCKETS, data: { opts, close: true } },
  fetchSockets: { ...from, type: MessageType.FETCH_SOCKETS, data: { opts, requestId } },
  "the answer to fetchSockets": {
    ...from,
    type: MessageType.FETCH_SOCKETS_RESPONSE,
    data: { requestId, sockets: [socket] }
  },
  serverSideEmit: { ...from, type: MessageType.SERVER_SIDE_EMIT, data: { requestId, packet: packet.data } },
  "the answer to serverSideEmit": {
    ...from,
    type: MessageType.SERVER_SIDE_EMIT_RESPONSE,
    data: { requestId, packet: awkward }
  }
}
