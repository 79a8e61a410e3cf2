/** One socket.io server of `pnpm add-ons bench promises`. It uses no Effect, like the applications that it stands for. */
import { on, once } from "node:events"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { setTimeout as sleep } from "node:timers/promises"
import { Server } from "socket.io"
import { cpuMillis } from "../../../lab/src/shared/usage.ts"
import type { Order, Report, Setup } from "./orders.ts"

const setup = process.env["SETUP"] as Setup
const orders = on(process, "message", { close: ["disconnect"] }) as AsyncIterable<[Order]>

/** The size of the text in a broadcast, in bytes. */
const size = 100

/** The time after which a broadcast counts as lost, and a request as failed. */
const timeoutMillis = 10_000

// -----------------------------------------------------------------------------
// the two adapters
// -----------------------------------------------------------------------------

const redisAdapter = async () => {
  const { createAdapter } = await import("@socket.io/redis-adapter")
  const { createClient } = await import("redis")
  // a timeout for each command would slow the client down
  const publisher = createClient({ url: process.env["REDIS_URL"]!, commandOptions: { timeout: 0 } })
  return createAdapter(await publisher.connect(), await publisher.duplicate().connect())
}

const gossipAdapter = async () => {
  const { join } = await import("@effect-gossip/promises")
  const { createAdapter } = await import("@effect-gossip/promises/socket.io")
  const logger = { info: () => {}, warn: () => {}, error: (_: object, message: string) => console.error(message) }
  return createAdapter(await join({ cluster: "bench", logger }), { requestsTimeout: timeoutMillis })
}

const http = createServer().listen(0, "127.0.0.1")
await once(http, "listening")
const io = new Server(http, { adapter: setup === "redis" ? await redisAdapter() : await gossipAdapter() })

// -----------------------------------------------------------------------------
// counting
// -----------------------------------------------------------------------------

let emitted = 0
let arrived = 0
let misordered = 0
let lastId = -1
let waiter: { readonly count: number; readonly resolve: () => void } | undefined

const countArrival = (text: string): void => {
  const id = Number.parseInt(text.slice(0, 12), 10)
  if (id !== lastId + 1) misordered++
  lastId = id
  arrived++
  if (arrived === waiter?.count) waiter.resolve()
}

// Both adapters pass each broadcast to the same code of socket.io, which encodes it once for all local clients. A
// broadcast counts as arrived at that point.
const encode = io.encoder.encode.bind(io.encoder)
io.encoder.encode = (packet) => {
  if (packet.data?.[0] === "text") countArrival(packet.data[1])
  return encode(packet)
}

// -----------------------------------------------------------------------------
// orders
// -----------------------------------------------------------------------------

const awaitServers = async (count: number): Promise<void> => {
  while (await io.of("/").adapter.serverCount() < count) await sleep(50)
}

const emit = (count: number): void => {
  for (let i = 0; i < count; i++) io.emit("text", String(emitted++).padEnd(size, "x"))
}

const awaitArrived = async (count: number): Promise<void> => {
  if (arrived >= count) return
  const timer = setTimeout(() => waiter?.resolve(), timeoutMillis)
  await new Promise<void>((resolve) => {
    waiter = { count, resolve }
  })
  clearTimeout(timer)
}

const lengthOf = (result: Promise<ReadonlyArray<unknown>>): Promise<number> =>
  result.then(({ length }) => length, () => 0)

const request = async (): Promise<Report["answers"]> => {
  const [sockets, acknowledgements] = await Promise.all([
    lengthOf(io.fetchSockets()),
    lengthOf(io.timeout(timeoutMillis).emitWithAck("question"))
  ])
  return { sockets, acknowledgements }
}

const { port } = http.address() as AddressInfo
for await (const [order] of orders) {
  if (order.awaitServers !== undefined) await awaitServers(order.awaitServers)
  if (order.emit !== undefined) emit(order.emit)
  if (order.awaitArrived !== undefined) await awaitArrived(order.awaitArrived)
  const answers = order.request ? await request() : undefined
  const cpuMicros = 1000 * cpuMillis()
  process.send!({ pid: process.pid, port, arrived, misordered, cpuMicros, answers } satisfies Report)
}
process.exit()
