/** Checks whether a process on this machine is still running, by connecting to its socket. */
import * as Effect from "effect/Effect"
import * as Net from "node:net"

/**
 * Time to wait for the connection, in milliseconds. After a timeout the process counts as running, because a frozen
 * process may not accept connections.
 */
const connectTimeout = 500

/**
 * Returns false if the connection is refused or the socket file is missing, and true in all other cases. On the same
 * machine, such an error normally means that the process has ended. On systems other than Linux, a frozen process can
 * also refuse connections.
 */
export const mayBeListening = (target: Net.NetConnectOpts) =>
  Effect.callback<boolean>((resume, signal) => {
    const socket = Net.connect({ ...target, timeout: connectTimeout, signal })
    const end = (error?: NodeJS.ErrnoException) => {
      socket.destroy()
      resume(Effect.succeed(error?.code !== "ECONNREFUSED" && error?.code !== "ENOENT"))
    }
    socket.on("connect", end).on("timeout", end).on("error", end)
  })
