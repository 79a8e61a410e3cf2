/** Finds the processes of this machine. On loopback, a refused connection proves at once that a process has crashed. */
import * as Discovery from "@effect-gossip/core/Discovery"
import * as Effect from "effect/Effect"
import * as Net from "node:net"

/** A frozen process may not accept a connection. It stays in the list after this many milliseconds. */
const connectTimeout = 500

const mayListen = (address: string) =>
  Effect.callback<boolean>((resume, signal) => {
    const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(address)!
    const socket = Net.connect({ host, port: Number(port), timeout: connectTimeout, signal })
    const end = (error?: NodeJS.ErrnoException) => {
      socket.destroy()
      resume(Effect.succeed(error?.code !== "ECONNREFUSED"))
    }
    socket.on("connect", end).on("timeout", end).on("error", end)
  })

export const make = Effect.map(Discovery.makeLeaseStore, (stored) =>
  Discovery.Discovery.of({
    ...stored,
    register: Effect.fnUntraced(function*(own) {
      const { lookup } = yield* stored.register(own)
      const running = (addresses: ReadonlyArray<string>) =>
        Effect.filter(addresses.filter((address) => address !== own), mayListen, { concurrency: 16 })
      return { lookup: Effect.flatMap(lookup, running) }
    })
  }))
