/** Runs the TLS handshake on a TCP socket. The caller must check `authorized`, and can tell the peer the result. */
import type { TcpSocket } from "@effect-gossip/transport-udp/TcpEndpoint"
import * as Effect from "effect/Effect"
import { constUndefined } from "effect/Function"
import type * as Net from "node:net"
import * as Tls from "node:tls"
import type { Credentials } from "./credentials.ts"

/** The failure is the code of the error. */
export type Upgrade = Effect.Effect<Tls.TLSSocket, string>

export const closedEarly = "ECONNRESET"

const failure = (error: NodeJS.ErrnoException): Upgrade => Effect.fail(error.code ?? error.message)

export const asClient = (socket: TcpSocket, { options, secureContext }: Credentials): Upgrade =>
  Effect.callback((resume) => {
    if (socket.raw.destroyed) return resume(Effect.fail(closedEarly))
    const stream = Tls.connect({
      ...options,
      secureContext,
      socket: socket.raw,
      rejectUnauthorized: false,
      // certificates name nodes, and not their changing addresses
      checkServerIdentity: constUndefined
    })
    socket.wrap(stream)
    stream.once("secureConnect", () => resume(Effect.succeed(stream)))
    stream.once("error", (error) => resume(failure(error)))
    stream.once("close", () => resume(Effect.fail(closedEarly)))
  })

const endsOf = ({ localAddress, remoteAddress, remotePort }: Net.Socket) =>
  `${localAddress} ${remoteAddress} ${remotePort}`

/** Only a `Tls.Server` verifies clients. This one does not listen, but gets its sockets from the endpoint. */
const makeServer = ({ options }: Credentials) => {
  const waiting = new Map<string, (stream: Tls.TLSSocket, error?: Error) => void>()
  const server = Tls.createServer({ ...options, requestCert: true, rejectUnauthorized: false, allowHalfOpen: true })
  server.on("tlsClientError", (error, stream) => {
    waiting.get(endsOf(stream))?.(stream, error)
    stream.destroy()
  })
  server.on("secureConnection", (stream) => {
    const onSecure = waiting.get(endsOf(stream))
    if (onSecure === undefined) stream.destroy()
    else onSecure(stream)
  })
  return { server, waiting }
}

const servers = new WeakMap<Credentials, ReturnType<typeof makeServer>>()

export const asServer = (socket: TcpSocket, credentials: Credentials): Upgrade => {
  if (!servers.has(credentials)) servers.set(credentials, makeServer(credentials))
  const { server, waiting } = servers.get(credentials)!
  const ends = endsOf(socket.raw)
  return Effect.callback<Tls.TLSSocket, string>((resume) => {
    if (socket.raw.destroyed) return resume(Effect.fail(closedEarly))
    waiting.set(ends, (stream, error) => {
      socket.wrap(stream)
      resume(error === undefined ? Effect.succeed(stream) : failure(error))
    })
    socket.raw.once("close", () => resume(Effect.fail(closedEarly)))
    server.emit("connection", socket.raw)
  }).pipe(Effect.ensuring(Effect.sync(() => waiting.delete(ends))))
}
