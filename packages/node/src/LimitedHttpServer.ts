// The types of this module name `node:http`. Since TypeScript 6, a project loads the types of Node only on request.
/// <reference types="node" preserve="true" />
/**
 * An HTTP server that limits connections and requests, so that a flood from one client cannot lock out the others.
 * `NodeGossip` uses it for its own routes.
 *
 * **When to use**
 *
 * Use it in place of Node's `createServer` for a port that serves only `GossipHttp` or the dashboard.
 *
 * @stability unstable
 * @since 0.1.0
 */

import { HandshakeLimit } from "@effect-gossip/core/Transport"
import { constTrue, constVoid } from "effect/Function"
import type * as Http from "node:http"
import type * as Net from "node:net"

/**
 * Maximum number of requests on one connection. Without a limit, a client could send many requests at once and read no
 * answer, and the server would keep all these answers in memory.
 */
const maxRequestsPerConnection = 16

/**
 * Returns a subclass of `IncomingMessage` that closes a connection at its first request above the limit.
 *
 * Destroying the socket is not enough. Node would still parse all requests of the current chunk, and a chunk of 64 kB
 * blocks the process for 0.1 s. Only a request for a protocol upgrade (as for a WebSocket) stops the parser, so the
 * class marks the excess request as an upgrade. Node then closes the connection, because the server has no listener for
 * upgrades.
 */
const limitRequests = (Request: typeof Http.IncomingMessage): typeof Http.IncomingMessage => {
  const counts = new WeakMap<Net.Socket, number>()
  return class extends Request {
    constructor(...args: ConstructorParameters<typeof Request>) {
      super(...args)
      const count = (counts.get(this.socket) ?? 0) + 1
      counts.set(this.socket, count)
      if (count > maxRequestsPerConnection) Object.defineProperty(this, "upgrade", { get: constTrue, set: constVoid })
    }
  }
}

/**
 * Makes a server that keeps at most 256 connections, each for at most 16 requests.
 *
 * **Details**
 *
 * At the limit, a new connection displaces the oldest one. If a host has more than 32 connections, the host with the
 * most loses its oldest one instead (`Transport.HandshakeLimit`). A connection whose complete request waits for its
 * answer is displaced last.
 *
 * @category constructors
 * @since 0.1.0
 */
export const make = (): Http.Server => {
  // Load `node:http` with `getBuiltinModule`, because an `import` would also load Node's `fetch`.
  const { createServer, IncomingMessage } = process.getBuiltinModule("node:http")
  const server = createServer({ IncomingMessage: limitRequests(IncomingMessage) })
  const limit = new HandshakeLimit()
  const responses = new WeakMap<Net.Socket, Http.ServerResponse>()
  // With this setting, the answer to the last allowed request tells the client to close the connection.
  server.maxRequestsPerSocket = maxRequestsPerConnection
  server.on("request", ({ socket }, response) => responses.set(socket, response))
  server.on("connection", (socket: Net.Socket) => {
    const isBusy = () => {
      const response = responses.get(socket)
      return response !== undefined && response.req.complete && !response.writableEnded
    }
    const removeFromLimit = limit.add(socket.remoteAddress ?? "", () => socket.destroy(), isBusy)
    socket.once("close", removeFromLimit)
  })
  return server
}
