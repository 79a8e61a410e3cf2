import * as Effect from "effect/Effect"
import * as Net from "node:net"

/** A frozen process may not accept a connection. It counts as running after this many milliseconds. */
const connectTimeout = 500

/** On one machine, a refused connection proves at once that a process has crashed. */
export const mayListen = (target: Net.NetConnectOpts) =>
  Effect.callback<boolean>((resume, signal) => {
    const socket = Net.connect({ ...target, timeout: connectTimeout, signal })
    const end = (error?: NodeJS.ErrnoException) => {
      socket.destroy()
      resume(Effect.succeed(error?.code !== "ECONNREFUSED" && error?.code !== "ENOENT"))
    }
    socket.on("connect", end).on("timeout", end).on("error", end)
  })
