/**
 * A round-robin TCP proxy that makes all processes of the command `dev` reachable at one loopback port. It forwards
 * bytes, so streams and WebSockets pass unchanged.
 *
 * The proxy never sends a response of its own. If no process listens, it closes the connection instead. A browser's
 * `EventSource` reconnects after a closed connection, but would give up after an HTTP error.
 */
import * as Effect from "effect/Effect"
import * as Net from "node:net"

export interface Target {
  readonly host: string
  readonly port: number
}

const host = "127.0.0.1"

/** Maximum number of open connections. Further ones are closed immediately. */
const maxConnections = 10_000

const socketOptions = { allowHalfOpen: true, noDelay: true }

/**
 * Returns the URL in a log line such as "Listening on http://localhost:3000.", without the punctuation after it. A quote
 * or a backslash also ends the URL, because the line may be JSON.
 */
export const linkIn = (line: string): string | undefined =>
  /listening (?:on|at) (https?:\/\/[^\s"'\\]*[\w/])/i.exec(line)?.[1]

/** Returns the host and port of a URL that a process has printed. */
export const targetOf = (link: string): Target | undefined => {
  if (!URL.canParse(link)) return undefined
  const { hostname, port } = new URL(link)
  const isWildcard = hostname === "0.0.0.0" || hostname === "[::]"
  return { host: isWildcard ? host : hostname.replace(/^\[|\]$/g, ""), port: Number(port) }
}

/** Connects a client to the first of the targets that listens. */
const forward = (client: Net.Socket, [target, ...others]: ReadonlyArray<Target>): void => {
  if (target === undefined || client.destroyed) {
    client.destroy()
    return
  }
  const server = Net.connect({ ...target, ...socketOptions })
  // When the client closes, destroy the connection to the server, unless both sides have ended normally. In that case
  // the pipe still has to deliver the last bytes.
  const abort = () => {
    const haveBothEnded = client.readableEnded && server.readableEnded
    if (!haveBothEnded) server.destroy()
  }
  const tryOthers = () => {
    client.off("close", abort)
    forward(client, others)
  }
  client.once("close", abort)
  server.once("error", tryOthers)
  server.once("connect", () => {
    server.off("error", tryOthers).on("error", () => client.destroy())
    client.pipe(server)
    server.pipe(client)
  })
}

/**
 * Listens until the scope closes, and returns the URL of the proxy. Each connection goes to the next target that
 * accepts it. Fails if the port is taken.
 */
export const serve = Effect.fnUntraced(function*(port: number, targets: () => ReadonlyArray<Target>) {
  const clients = new Set<Net.Socket>()
  let nextTurn = 0

  const listener = Net.createServer(socketOptions, (client) => {
    clients.add(client)
    client.on("error", () => client.destroy())
    client.once("close", () => clients.delete(client))
    const all = targets()
    const turn = nextTurn % Math.max(1, all.length)
    nextTurn = turn + 1
    forward(client, [...all.slice(turn), ...all.slice(0, turn)])
  })
  listener.maxConnections = maxConnections

  yield* Effect.acquireRelease(
    Effect.callback<void, Error>((resume) => {
      listener.on("error", (error) => resume(Effect.fail(error)))
      listener.listen(port, host, () => resume(Effect.void))
    }),
    () =>
      Effect.sync(() => {
        listener.close()
        for (const client of clients) client.destroy()
      })
  )
  return `http://${host}:${(listener.address() as Net.AddressInfo).port}`
})
