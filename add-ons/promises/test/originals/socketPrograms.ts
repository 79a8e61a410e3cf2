/** Generates programs for a socket.io server, and records what real clients see of them. */
import { once } from "node:events"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { type Namespace, Server, type ServerOptions, type Socket } from "socket.io"
import { io as connectTo } from "socket.io-client"
import { onTestFinished } from "vitest"
import { makePick } from "./choices.ts"

const nested = (depth: number): unknown => JSON.parse("[".repeat(depth) + "]".repeat(depth))

/** Each function returns the content for a list, and gets that list so that it can build a cycle. */
const payloads = {
  text: () => "grüße 🙂",
  numbers: () => [0, -1, 0.1, 2 ** 40, NaN, Infinity],
  holes: () => ({ missing: undefined, list: [undefined, null], method: () => {} }),
  binary: () => ({ file: Buffer.of(1, 2), bytes: Uint8Array.of(3), buffer: Uint8Array.of(4).buffer }),
  date: () => new Date(1_700_000_000_123),
  error: () => Object.assign(new Error("failed"), { code: 7 }),
  withoutJsonForm: () => [new Date(NaN), /a/, new Headers({ a: "1" }), new URLSearchParams("a=1"), [1].values()],
  reservedNames: () => ({ constructor: "Lotus", prototype: true }),
  toJson: () => ({ secret: 1, toJSON: () => "public" }),
  mapWithToJson: () => Object.assign(new Map([["a", 1]]), { toJSON: () => ({ a: 1 }) }),
  cycleInSet: (list: unknown) => new Set([list]),
  nested: () => nested(50),
  symbol: () => Symbol("ignored by JSON"),
  nothing: () => undefined,
  mapOfTimers: () => ({ timers: new Map([["typing", setTimeout(() => {})]]) }),
  // socket.io cannot encode the remaining payloads.
  bigint: () => 1n,
  cycle: (list: unknown) => list,
  tooDeep: () => nested(20_000),
  failingToJson: () => ({ toJSON: () => JSON.parse("{") })
}

const targets = {
  all: (io: Namespace) => io.except([]),
  room: (io: Namespace, room: string) => io.to(room),
  twoRooms: (io: Namespace, room: string) => io.to([room, "red"]),
  except: (io: Namespace, room: string) => io.except(room),
  local: (io: Namespace, room: string) => io.local.to(room),
  others: (_io: Namespace, _room: string, socket: Socket) => socket.broadcast
}

const keysOf = <A extends object>(record: A) => Object.keys(record) as Array<keyof A>

export const generateProgram = (seed: number) => {
  const pick = makePick(seed)
  const emits = ["broadcast", "broadcast", "broadcastWithAck", "emit"] as const
  const moves = ["join", "leave", "socketsJoin", "socketsLeave"] as const
  return Array.from({ length: pick([5, 10, 20]) }, () => ({
    action: pick([...emits, ...emits, ...emits, ...moves, ...moves, "disconnect", "disconnectSockets"]),
    target: pick(keysOf(targets)),
    targetRoom: pick(["red", "green", "blue"]),
    room: pick(["red", "green", "blue"]),
    socket: pick([0, 1, 2]),
    payload: pick(keysOf(payloads))
  }))
}

export type Program = ReturnType<typeof generateProgram>

/** Returns the payload of a step in a list. */
const makeList = (payload: keyof typeof payloads): Array<unknown> => {
  const list: Array<unknown> = []
  list.push(payloads[payload](list))
  return list
}

/**
 * Runs all steps without a pause, as one handler does. Each step acts in the namespace of its socket. Returns the
 * errors that the handler can catch.
 */
export const runProgram = (program: Program, sockets: ReadonlyArray<Socket>): Array<string> => {
  const errors: Array<string> = []
  for (const [index, step] of program.entries()) {
    const socket = sockets[step.socket]!
    const target = targets[step.target](socket.nsp, step.targetRoom, socket)
    const event = `step ${index}`
    const list = makeList(step.payload)
    const actions = {
      broadcast: () => target.emit(event, list),
      broadcastWithAck: () => target.timeout(1000).emit(event, list, () => {}),
      emit: () => socket.emit(event, list),
      join: () => socket.join(step.room),
      leave: () => socket.leave(step.room),
      disconnect: () => socket.disconnect(),
      socketsJoin: () => target.socketsJoin(step.room),
      socketsLeave: () => target.socketsLeave(step.room),
      disconnectSockets: () => target.disconnectSockets()
    }
    try {
      actions[step.action]()
    } catch (error) {
      errors.push(`${event}: ${error}`)
    }
    list.push("added after the step")
  }
  return errors
}

/**
 * The payloads for messages between servers. The Redis adapter sends these messages as JSON, so it alters or refuses
 * the other payloads. The reference lists this difference.
 */
const serverPayloads = [
  "text",
  "holes",
  "error",
  "toJson",
  "mapWithToJson",
  "cycleInSet",
  "nested",
  "symbol",
  "nothing",
  "mapOfTimers"
] as const

/** Generates steps that ask another server, or its clients. */
export const generateRequests = (seed: number) => {
  const pick = makePick(seed)
  return Array.from({ length: 6 }, () => ({
    action: pick(["fetchSockets", "serverSideEmit", "serverSideEmitWithAck", "emitWithAck"]),
    target: pick(keysOf(targets)),
    targetRoom: pick(["red", "green", "blue"]),
    socket: pick([0, 1, 2]),
    payload: pick(serverPayloads)
  }))
}

/**
 * Runs one request after the other, and returns their results. `local` has the sockets of the asking server, and
 * `remote` those of the other server.
 */
export const runRequests = async (
  requests: ReturnType<typeof generateRequests>,
  local: ReadonlyArray<Socket>,
  remote: ReadonlyArray<Socket>
): Promise<Array<unknown>> => {
  const results: Array<unknown> = []
  for (const step of requests) {
    const socket = local[step.socket]!
    const peer = remote[step.socket]!
    const target = targets[step.target](socket.nsp, step.targetRoom, socket)
    const list = makeList(step.payload)
    const actions = {
      fetchSockets: async () => {
        peer.data = { list, value: list[0] }
        const sockets = await target.fetchSockets()
        return sockets.map(({ data, id, rooms }) => ({ data, rooms: [...rooms].filter((room) => room !== id) }))
      },
      serverSideEmit: () => {
        socket.nsp.serverSideEmit("tell", ...list)
        return new Promise((resolve) => peer.nsp.once("tell", (...values) => resolve(values)))
      },
      serverSideEmitWithAck: () => {
        peer.nsp.once("ask", (value, answer) => answer({ value, list }))
        return socket.nsp.serverSideEmitWithAck("ask", list)
      },
      // The Redis adapter refuses a symbol in a broadcast.
      emitWithAck: () => target.timeout(30_000).emitWithAck("echo", step.payload === "symbol" ? [] : list)
    }
    // With the Redis adapter, a local broadcast waits for the other servers until its timeout.
    const wouldTimeOut = step.action === "emitWithAck" && step.target === "local"
    if (!wouldTimeOut) results.push(await actions[step.action]())
  }
  return results
}

export const namespaces = ["/", "/admin"] as const

export const startServer = async (options: Partial<ServerOptions> = {}) => {
  const http = createServer().listen(0, "127.0.0.1")
  await once(http, "listening")
  const io = new Server(http, options)
  onTestFinished(() => io.close())
  for (const name of namespaces) io.of(name)
  const url = `http://127.0.0.1:${(http.address() as AddressInfo).port}`

  const connect = async (namespace: string, room: string) => {
    const client = connectTo(url + namespace, { transports: ["websocket"], forceNew: true, reconnection: false })
    const events: Array<unknown> = []
    client.onAny((...event) => events.push(event.map((part) => typeof part === "function" ? "callback" : part)))
    client.on("echo", (value, answer) => answer(value))
    const seen = new Promise((resolve) => client.once("disconnect", (reason) => resolve([...events, reason])))
    const [socket] = await Promise.all([
      new Promise<Socket>((resolve) => io.of(namespace).once("connection", resolve)),
      new Promise<void>((resolve) => client.once("connect", resolve))
    ])
    await socket.join(room)
    return { socket, seen }
  }

  /** Connects three new clients. `finish` disconnects them, and returns what each has seen. */
  const connectClients = async () => {
    const clients = [await connect("/", "red"), await connect("/", "green"), await connect("/admin", "red")]
    const sockets = clients.map(({ socket }) => socket)
    const finish = () => {
      for (const socket of sockets.filter(({ connected }) => connected)) {
        socket.emit("final rooms", [...socket.rooms].filter((room) => room !== socket.id))
        socket.disconnect()
      }
      return Promise.all(clients.map(({ seen }) => seen))
    }
    return { sockets, finish }
  }

  return { io, connectClients }
}

export type TestServer = Awaited<ReturnType<typeof startServer>>
