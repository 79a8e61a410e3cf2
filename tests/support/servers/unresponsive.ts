import { Address } from "@effect-gossip/core"
import { Effect } from "effect"
import { once } from "node:events"
import * as Net from "node:net"

/** Starts a TCP server that accepts connections and never reads, like a frozen process. Returns its address. */
export const startUnresponsive = Effect.fnUntraced(function*(host: string) {
  const sockets: Array<Net.Socket> = []
  const server = Net.createServer({ pauseOnConnect: true }, (socket) => sockets.push(socket))
  yield* Effect.addFinalizer(() =>
    Effect.sync(() => {
      server.close()
      for (const socket of sockets) socket.destroy()
    })
  )
  yield* Effect.promise(() => once(server.listen(0, host), "listening"))
  return Address.makeUnsafe({ host, port: (server.address() as Net.AddressInfo).port })
})
