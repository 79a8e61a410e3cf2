/** Generates programs for a socket.io server, and records what real clients see of them. */
import { once } from "node:events"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { Server, type ServerOptions, type Socket } from "socket.io"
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
  toJson: () => ({ secret: 1, toJSON: () => "public" }),
  mapWithToJson: () => Object.assign(new Map([["a", 1]]), { toJSON: () => ({ a: 1 }) }),
  cycleInSet: (list: unknown) => new Set([list]),
  nested: () => nested(50),
  symbol: () => Symbol("ignored by JSON"),
  // socket.io cannot encode the remaining payloads.
  bigint: () => 1n,
  cycle: (list: unknown) => list,
  tooDeep: () => nested(20_000),
  failingToJson: () => ({ toJSON: () => JSON.parse("{") })
}

const targets = {
  all: (io: Server) => io.except([]),
  room: (io: Server, room: string) => io.to(room),
  twoRooms: (io: Server, room: string) => io.to([room, "red"]),
  except: (io: Server, room: string) => io.except(room),
  local: (io: Server, room: string) => io.local.to(room),
  others: (_io: Server, _room: string, socket: Socket) => socket.broadcast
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
    socket: pick([0, 1]),
    payload: pick(keysOf(payloads))
  }))
}

export type Program = ReturnType<typeof generateProgram>

/** Runs all steps without a pause, as one handler does. Returns the errors that the handler can catch. */
export const runProgram = (program: Program, io: Server, sockets: ReadonlyArray<Socket>): Array<string> => {
  const errors: Array<string> = []
  for (const [index, step] of program.entries()) {
    const socket = sockets[step.socket]!
    const target = targets[step.target](io, step.targetRoom, socket)
    const event = `step ${index}`
    const list: Array<unknown> = []
    list.push(payloads[step.payload](list))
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

export const startServer = async (options: Partial<ServerOptions> = {}) => {
  const http = createServer().listen(0, "127.0.0.1")
  await once(http, "listening")
  const io = new Server(http, options)
  onTestFinished(() => io.close())
  const url = `http://127.0.0.1:${(http.address() as AddressInfo).port}`

  const connect = async (room: string) => {
    const client = connectTo(url, { transports: ["websocket"], forceNew: true, reconnection: false })
    const events: Array<unknown> = []
    client.onAny((...event) => events.push(event.map((part) => typeof part === "function" ? "callback" : part)))
    const seen = new Promise((resolve) => client.once("disconnect", (reason) => resolve([...events, reason])))
    const [socket] = await Promise.all([
      new Promise<Socket>((resolve) => io.once("connection", resolve)),
      new Promise<void>((resolve) => client.once("connect", resolve))
    ])
    await socket.join(room)
    return { socket, seen }
  }

  /** Connects two new clients. `finish` disconnects them, and returns what each has seen. */
  const connectClients = async () => {
    const clients = [await connect("red"), await connect("green")]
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
