/**
 * Finds a port for a server that a test starts later, often in another process. Until then, nobody else may take it.
 *
 * - The system does not take it, because it is below the range from which the system picks the ports of outgoing
 *   connections and of servers with port 0.
 * - Another test does not take it, because each port has a second port as its lock. The process that has bound the lock
 *   owns the port. It keeps the lock until it ends, so a test can also restart its server. The system releases the lock
 *   even if the process is killed.
 *
 * With the defaults of Linux, the ports are 24576 to 28671, and their locks are 28672 to 32767.
 */
import { Effect } from "effect"
import { randomInt } from "node:crypto"
import * as Dgram from "node:dgram"
import * as Fs from "node:fs"
import * as Net from "node:net"

const host = "127.0.0.1"

const maxPorts = 4096

/** Only root may bind the ports below this one. */
const firstUnprivilegedPort = 1024

/** The first port for outgoing connections with the defaults of Linux. macOS and Windows begin at 49152. */
const defaultFirstOutgoingPort = 32_768

const readFirstOutgoingPort = (): number => {
  const file = "/proc/sys/net/ipv4/ip_local_port_range"
  return Fs.existsSync(file) ? Number.parseInt(Fs.readFileSync(file, "utf8")) : defaultFirstOutgoingPort
}

/** Returns a port of the loopback interface that is free for TCP and UDP, and that no other running test gets. */
export const freePort: Effect.Effect<number> = Effect.gen(function*() {
  const end = Math.min(readFirstOutgoingPort(), defaultFirstOutgoingPort)
  const count = Math.min(maxPorts, Math.floor((end - firstUnprivilegedPort) / 2))
  const first = end - 2 * count
  // Begin at a random port, so that a test rarely gets the port of a server that has only just been killed.
  const offset = randomInt(Math.max(1, count))
  for (let index = 0; index < count; index++) {
    const port = first + (offset + index) % count
    if (yield* reserve(port, port + count)) return port
  }
  const remedy = "End the processes that use these ports, or raise the start of net.ipv4.ip_local_port_range"
  return yield* Effect.die(new Error(`no port below ${end} is free. ${remedy}`))
})

/** Reserves a port until this process ends. Returns false if the port or its lock is in use. */
export const reserve = Effect.fnUntraced(function*(port: number, lockPort: number) {
  // Take the lock first. Otherwise the probes below could occupy the port just when its owner starts a server.
  const lock = yield* bindUdp(lockPort)
  if (lock === undefined) return false
  const isFree = (yield* isFreeForTcp(port)) && (yield* isFreeForUdp(port))
  if (!isFree) yield* close(lock)
  return isFree
}, Effect.uninterruptible)

/** Another error, such as a lack of file descriptors, is a defect, because the next port would fail too. */
const unlessInUse = <A>(error: NodeJS.ErrnoException, result: A): Effect.Effect<A> =>
  error.code === "EADDRINUSE" || error.code === "EACCES" ? Effect.succeed(result) : Effect.die(error)

/** Returns a socket that does not keep the process alive, or `undefined` if the port is in use. */
const bindUdp = (port: number) =>
  Effect.callback<Dgram.Socket | undefined>((resume) => {
    const socket = Dgram.createSocket("udp4").unref()
    socket.once("error", (error) => socket.close(() => resume(unlessInUse(error, undefined))))
    socket.bind({ address: host, port, exclusive: true }, () => resume(Effect.succeed(socket)))
  })

const close = (socket: Dgram.Socket) =>
  Effect.callback<void>((resume) => {
    socket.close(() => resume(Effect.void))
  })

const isFreeForUdp = Effect.fnUntraced(function*(port: number) {
  const socket = yield* bindUdp(port)
  if (socket === undefined) return false
  yield* close(socket)
  return true
})

const isFreeForTcp = (port: number) =>
  Effect.callback<boolean>((resume) => {
    const server = Net.createServer((connection) => connection.destroy())
    server.once("error", (error) => resume(unlessInUse(error, false)))
    server.listen({ host, port, exclusive: true }, () => server.close(() => resume(Effect.succeed(true))))
  })
