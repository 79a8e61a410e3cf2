/** Counts the bytes that this process writes to its UDP and TCP sockets, as `peer/transport.go` does for memberlist. */
import type * as Dgram from "node:dgram"
import { subscribe } from "node:diagnostics_channel"
import type * as Net from "node:net"

/** Starts to count, and returns a function that reads the total. Call it before the process opens a socket. */
export const countSentBytes = (): () => number => {
  let ofDatagrams = 0
  let ofClosedConnections = 0
  const connections = new Set<Net.Socket>()

  subscribe("udp.socket", (message) => {
    const { socket } = message as { readonly socket: Dgram.Socket }
    const send = socket.send.bind(socket) as (datagram: Uint8Array, ...rest: ReadonlyArray<unknown>) => void
    socket.send = ((datagram: Uint8Array, ...rest: ReadonlyArray<unknown>) => {
      ofDatagrams += datagram.byteLength
      send(datagram, ...rest)
    }) as Dgram.Socket["send"]
  })

  const onConnection = (message: unknown) => {
    const { socket } = message as { readonly socket: Net.Socket }
    connections.add(socket)
    socket.once("close", () => {
      if (connections.delete(socket)) ofClosedConnections += socket.bytesWritten
    })
  }
  subscribe("net.client.socket", onConnection)
  subscribe("net.server.socket", onConnection)

  return () => [...connections].reduce((sum, { bytesWritten }) => sum + bytesWritten, ofDatagrams + ofClosedConnections)
}
