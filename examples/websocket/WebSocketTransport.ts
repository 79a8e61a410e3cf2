/**
 * A transport over WebSockets. Each node listens on one port. It sends through the sockets that it has opened, one for
 * each peer, and receives through the sockets that its peers have opened.
 */
import { Address, Transport } from "@effect-gossip/core"
import { Effect, Layer, Option, Queue, Stream } from "effect"
import { once } from "node:events"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { WebSocket, WebSocketServer } from "ws"

export interface Options {
  /** The IPv4 address at which the peers reach this node, such as `10.0.0.1`. */
  readonly host: string
  /** With 0, the system chooses a free port. */
  readonly port: number
  readonly maxDatagramSize?: number | undefined
}

/** The size of the largest message that `Transport.fromMessages` sends. */
const maxPayload = 257 * 1024

const listen = Effect.fnUntraced(function*({ host, port }: Options) {
  const server = yield* Effect.acquireRelease(
    Effect.sync(() => createServer((_, response) => response.writeHead(426).end())),
    (server) => Effect.callback<void>((resume) => server.close(() => resume(Effect.void)).closeAllConnections())
  )
  yield* Effect.tryPromise({
    // Listen only on this host, because a node with a loopback address starts without a cluster key.
    try: () => once(server.listen({ host, port }), "listening"),
    catch: (cause) => {
      const isInUse = (cause as NodeJS.ErrnoException).code === "EADDRINUSE"
      const Reason = isInUse ? Transport.AddressInUse : Transport.OpenFailed
      return new Transport.TransportError({ reason: new Reason({ address: `${host}:${port}`, cause }) })
    }
  })
  return server
})

/** Closes a socket after an error or an unanswered ping. TCP alone needs minutes to notice that a peer is gone. */
const closeWhenBroken = (socket: WebSocket) => {
  const pings = setInterval(() => socket.readyState === WebSocket.OPEN && socket.ping(), 3000)
  const deadline = setTimeout(() => socket.terminate(), 10_000)
  socket.on("pong", () => deadline.refresh())
  socket.on("error", () => socket.terminate())
  socket.on("close", () => [pings, deadline].forEach(clearTimeout))
}

const make = Effect.fnUntraced(function*(options: Options) {
  const server = yield* listen(options)
  const { address: host, port } = server.address() as AddressInfo
  const inbox = yield* Queue.dropping<readonly [Address.Address, Uint8Array]>(16_384)
  const incoming = new WebSocketServer({ noServer: true, maxPayload })
  const outgoing = new Map<Address.Address, WebSocket>()
  const closeAll = () => [...incoming.clients, ...outgoing.values()].forEach((socket) => socket.terminate())
  yield* Effect.addFinalizer(() => Effect.sync(closeAll))

  server.on("upgrade", (request, tcp, head) => {
    // A peer names only its port, in the path. So a stranger cannot direct the answers of this node to another machine.
    const from = Address.fromStringOption(`${request.socket.remoteAddress}:${request.url?.slice(1)}`)
    // Browsers send the header `Origin`. Refuse them, because any web page may open a WebSocket to a loopback address.
    if (request.headers.origin !== undefined || Option.isNone(from)) return tcp.destroy()
    return incoming.handleUpgrade(request, tcp, head, (socket) => {
      closeWhenBroken(socket)
      socket.on("message", (message: Buffer) => Queue.offerUnsafe(inbox, [from.value, message]))
    })
  })

  const dial = async (to: Address.Address) => {
    outgoing.get(to)?.terminate()
    const socket = new WebSocket(`ws://${to}/${port}`, { localAddress: host, maxPayload })
    closeWhenBroken(socket)
    outgoing.set(to, socket)
    socket.on("close", () => outgoing.get(to) === socket && outgoing.delete(to))
    await once(socket, "open")
    return socket
  }

  const send = Effect.fnUntraced(
    function*(to: Address.Address, message: Uint8Array) {
      const known = outgoing.get(to)
      const socket = known?.readyState === WebSocket.OPEN ? known : yield* Effect.tryPromise({
        try: () => dial(to),
        catch: String
      })
      // Wait until the system has taken the message. Otherwise the messages for a frozen peer would fill the memory.
      yield* Effect.callback<void, string>((resume) =>
        socket.send(message, (error) => resume(error ? Effect.fail(error.message) : Effect.void))
      )
    },
    // `Transport.fromMessages` interrupts a `send` after 5 s. The next message then gets a new socket.
    (sending, to) => Effect.onInterrupt(sending, () => Effect.sync(() => outgoing.get(to)?.terminate()))
  )

  const address = Address.makeUnsafe({ host, port })
  const { maxDatagramSize } = options
  return yield* Transport.fromMessages({ address, send, messages: Stream.fromQueue(inbox), maxDatagramSize })
})

export const layer = (options: Options) => Layer.effect(Transport.Transport, make(options))
