/**
 * Helpers for tests with real sockets. All sockets use loopback and free ports, and close with the scope of the test.
 */
import * as Address from "@effect-gossip/core/Address"
import type { Packet } from "@effect-gossip/core/MemoryTransport"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { constVoid } from "effect/Function"
import * as Metric from "effect/Metric"
import type * as Scope from "effect/Scope"
import * as Dgram from "node:dgram"
import * as Net from "node:net"
import * as Os from "node:os"
import { peer, type Receiver } from "../../testkit/src/internal/transportSuite/peer.ts"

export const hasLoopback6 = Object.values(Os.networkInterfaces()).flat().some((entry) => entry?.address === "::1")

/** Defines a test that runs only if the machine has the address `::1`. */
export const live6: typeof it.live.skip = hasLoopback6
  ? it.live
  : (name, self, options) => it.live.skip(`${name} (skipped: this machine has no ::1)`, self, options)

export const open = (options: Partial<UdpTransport.Options> = {}) =>
  Effect.map(UdpTransport.make({ host: "127.0.0.1", port: 0, ...options }), peer)

export const bytes = (...values: ReadonlyArray<number>) => Uint8Array.from(values)

export const filled = (size: number, seed = 1) => {
  const all = new Uint8Array(size)
  for (let i = 0; i < size; i++) all[i] = (i * 31 + seed) & 0xff
  return all
}

export const portOf = (address: Address.Address) => Address.parts(address).port

/** Receives `count` packets. */
export const take = Effect.fnUntraced(function*(receiver: Receiver, count: number) {
  const packets: Array<Packet> = []
  while (packets.length < count) packets.push(...(yield* receiver.pull))
  return packets
})

/** Waits until a condition holds. Fails after about 5 seconds. */
export const eventually = Effect.fnUntraced(
  function*<A>(what: string, sample: () => A, holds: (a: A) => boolean) {
    for (let i = 0;; i++) {
      const now = sample()
      if (holds(now)) return
      if (i === 500) return yield* Effect.die(new Error(`${what} does not come about: ${JSON.stringify(now)}`))
      yield* Effect.sleep("10 millis")
    }
  }
)

/** Runs a test with its own metrics. */
export const withMetrics = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.provideService(effect, Metric.MetricRegistry, new Map())

// -----------------------------------------------------------------------------
// plain sockets
// -----------------------------------------------------------------------------

export interface Client {
  readonly socket: Net.Socket
  /** Completes when the transport has ended or reset the connection. */
  readonly ended: Effect.Effect<void>
  readonly hasEnded: () => boolean
}

/** Opens a TCP connection to a transport, without sending anything. */
export const connect = (
  to: Address.Address,
  options: Partial<Net.TcpNetConnectOpts> = {}
): Effect.Effect<Client, Error, Scope.Scope> =>
  Effect.gen(function*() {
    const { host, port } = Address.parts(to)
    const socket = yield* Effect.acquireRelease(
      Effect.sync(() => Net.connect({ ...options, host, port }).on("error", constVoid)),
      (socket) => Effect.sync(() => socket.destroy())
    )
    let ended = false
    const waiting = new Set<() => void>()
    const end = () => {
      ended = true
      waiting.forEach((resume) => resume())
    }
    socket.on("end", end).on("close", end)
    socket.resume()
    yield* Effect.callback<void, Error>((resume) => {
      // the transport may reset the connection before the socket reports that it is connected
      const onError = (error: Error & { code?: string }) =>
        resume(error.code === "ECONNRESET" ? Effect.void : Effect.fail(error))
      socket.once("connect", () => resume(Effect.void)).once("error", onError)
    })
    return {
      socket,
      hasEnded: () => ended,
      ended: Effect.callback<void>((resume) => {
        if (ended) return resume(Effect.void)
        waiting.add(() => resume(Effect.void))
      })
    }
  })

/** Opens a TCP server that is not part of a transport. */
export const listen = (onConnection: (socket: Net.Socket) => void, options: { host?: string; port?: number } = {}) =>
  Effect.acquireRelease(
    Effect.callback<{ server: Net.Server; open: Set<Net.Socket>; address: Address.Address }, Error>((resume) => {
      const open = new Set<Net.Socket>()
      const server = Net.createServer((socket) => {
        open.add(socket)
        socket.on("error", constVoid).on("close", () => open.delete(socket))
        onConnection(socket)
      })
      const host = options.host ?? "127.0.0.1"
      server.once("error", (error) => resume(Effect.fail(error)))
      server.listen({ host, port: options.port ?? 0 }, () => {
        const { port } = server.address() as Net.AddressInfo
        resume(Effect.succeed({ server, open, address: Address.makeUnsafe({ host, port }) }))
      })
    }),
    ({ open, server }) =>
      Effect.callback<void>((resume) => {
        open.forEach((socket) => socket.destroy())
        server.close(() => resume(Effect.void))
      })
  )

/** Opens a UDP socket that is not part of a transport. */
export const udp = (options: { host?: string; port?: number } = {}) =>
  Effect.acquireRelease(
    Effect.callback<Dgram.Socket, Error>((resume) => {
      const host = options.host ?? "127.0.0.1"
      const socket = Dgram.createSocket(host.includes(":") ? "udp6" : "udp4")
      socket.once("error", (error) => resume(Effect.fail(error)))
      socket.bind({ address: host, port: options.port ?? 0 }, () => resume(Effect.succeed(socket)))
    }),
    (socket) => Effect.callback<void>((resume) => void socket.close(() => resume(Effect.void)))
  )

/** Returns a local address on which no UDP or TCP socket is listening. */
export const freeAddress = Effect.scoped(Effect.map(open(), (transport) => transport.address))
