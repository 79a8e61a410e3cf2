/** Forwards TCP connections on loopback, as the address of a hosted database does. */
import { Effect } from "effect"
import * as Net from "node:net"
import { freePort } from "../../../tests/support/servers/freePort.ts"

/** Starts a relay to a port. It stops when the scope closes. */
export const start = Effect.fnUntraced(function*(firstTarget: number) {
  const port = yield* freePort
  const links = new Set<{ readonly sockets: ReadonlyArray<Net.Socket>; isSilent: boolean }>()
  let target: number | undefined = firstTarget
  let latency = 0

  const server = Net.createServer({ noDelay: true }, (client) => {
    const upstream = target === undefined
      ? new Net.Socket()
      : Net.connect({ port: target, host: "127.0.0.1", noDelay: true })
    const link = { sockets: [client, upstream], isSilent: target === undefined }
    links.add(link)
    for (const [from, to] of [[client, upstream], [upstream, client]] as const) {
      const forward = (step: () => void) => {
        const unlessSilent = () => link.isSilent || step()
        if (latency > 0) setTimeout(unlessSilent, latency / 2)
        else unlessSilent()
      }
      from.on("data", (bytes) => forward(() => to.write(bytes)))
      from.on("close", () => forward(() => to.end()))
      from.on("error", () => {})
    }
  })
  const reset = Effect.sync(() => {
    for (const { sockets } of links) for (const socket of sockets) socket.destroy()
    links.clear()
  })
  yield* Effect.acquireRelease(
    Effect.callback<void>((resume) => void server.listen(port, "127.0.0.1", () => resume(Effect.void))),
    () => Effect.andThen(Effect.sync(() => server.close()), reset)
  )

  return {
    port,
    /** Breaks the open connections. */
    reset,
    /** The open connections deliver nothing more, not even their end. */
    silence: Effect.sync(() => links.forEach((link) => link.isSilent = true)),
    /** Chooses the port for new connections. Without a port, they are silent. */
    leadTo: (port: number | undefined) => Effect.sync(() => target = port),
    /** Adds milliseconds to each round trip. */
    delay: (millis: number) => Effect.sync(() => latency = millis)
  }
})

/** Returns a URL with another port. */
export const through = ({ port }: { readonly port: number }, url: string) => url.replace(/:\d+\//, `:${port}/`)
