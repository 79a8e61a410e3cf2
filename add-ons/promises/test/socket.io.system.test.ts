/** Real socket.io servers and clients on loopback. Only the network between the servers is simulated. */
import type { GossipNode } from "@effect-gossip/promises"
import { type AdapterOptions, createAdapter } from "@effect-gossip/promises/socket.io"
import { once } from "node:events"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { Server, type Socket } from "socket.io"
import { io as connectTo, type SocketOptions } from "socket.io-client"
import { describe, expect, it, onTestFinished } from "vitest"
import { scaled } from "../../../packages/core/test/support/scale.ts"
import { threeNodes } from "./support.ts"

/** A limit for requests that the tests never reach, even on a slow machine. */
const timeout = 120_000

const startServer = async (node: GossipNode, options: AdapterOptions) => {
  const http = createServer().listen(0, "127.0.0.1")
  await once(http, "listening")
  const io = new Server(http, {
    adapter: createAdapter(node, { requestsTimeout: timeout, ...options }),
    cleanupEmptyChildNamespaces: true
  })
  onTestFinished(() => io.close())

  const connect = async (namespace = "/", options: SocketOptions = {}) => {
    const url = `http://127.0.0.1:${(http.address() as AddressInfo).port}${namespace}`
    const client = connectTo(url, { ...options, transports: ["websocket"], forceNew: true, reconnection: false })
    onTestFinished(() => void client.close())
    const received: Array<Array<unknown>> = []
    client.onAny((...event) => received.push(event))
    const [socket] = await Promise.all([
      new Promise<Socket>((resolve) => io.of(namespace).once("connection", resolve)),
      new Promise<void>((resolve) => client.once("connect", resolve))
    ])
    return { client, socket, received }
  }

  return { io, connect, ...await connect() }
}

/** Starts three servers, each with one client. */
const threeServers = async (options: AdapterOptions = {}) => {
  const { cluster, lines, ...nodes } = await threeNodes()
  const a = await startServer(nodes.a, options)
  const b = await startServer(nodes.b, options)
  const c = await startServer(nodes.c, options)
  await cluster.advance(1000)

  /** Advances virtual time until a promise has settled. */
  const settle = async <A>(promise: Promise<A>): Promise<A> => {
    let isSettled = false
    const watched = promise.finally(() => {
      isSettled = true
    })
    watched.catch(() => {})
    await cluster.until(() => isSettled)
    return watched
  }

  /** Waits until all earlier broadcasts of `a` have reached the clients, and returns their events. */
  const receivedEvents = async () => {
    const servers = [a, b, c]
    a.io.emit("end")
    await cluster.until(() => servers.every(({ received }) => received.at(-1)?.[0] === "end"))
    return servers.map(({ received }) => received.splice(0).slice(0, -1))
  }

  return { cluster, lines, a, b, c, settle, receivedEvents }
}

describe("the socket.io adapter", () => {
  it("broadcasts to the clients of all servers, with binary data", async () => {
    const { a, receivedEvents } = await threeServers()

    a.io.emit("file", { content: Buffer.of(1, 2, 3) }, "name")

    const event = ["file", { content: Buffer.of(1, 2, 3) }, "name"]
    expect(await receivedEvents()).toEqual([[event], [event], [event]])
  })

  it("logs the loss of broadcasts while 64 MB wait in all namespaces together", async () => {
    const { a, cluster, lines, receivedEvents } = await threeServers()
    // The topic refuses messages of this size later, which saves the time for sending them.
    const content = Buffer.alloc(10_000_000)

    for (const namespace of [a.io.of("/"), a.io.of("/other")]) {
      namespace.to("nobody").emit("first")
      for (let count = 0; count < 4; count++) namespace.to("nobody").emit("file", content)
    }
    await cluster.advance(1000)
    a.io.emit("later")
    a.io.to("nobody").emit("file", content)

    expect(await receivedEvents()).toEqual([[["later"]], [["later"]], [["later"]]])
    expect(lines.filter(({ message }) => message.includes("limit of 64000000 bytes"))).toHaveLength(2)
  })

  it("respects rooms, exceptions and local broadcasts", async () => {
    const { a, b, receivedEvents } = await threeServers()
    await b.socket.join("room")

    a.io.to("room").emit("inside")
    a.io.except("room").emit("outside")
    a.io.local.emit("local")

    expect(await receivedEvents()).toEqual([[["outside"], ["local"]], [["inside"]], [["outside"]]])
  })

  it("serves local clients before the next statement runs", async () => {
    const { a, receivedEvents } = await threeServers()
    const batch = [1, 2]

    a.io.in(a.socket.id).socketsJoin("room")
    a.io.to("room").emit("bye", batch)
    a.socket.leave("room")
    batch.length = 0

    expect(await receivedEvents()).toEqual([[["bye", [1, 2]]], [], []])
  })

  it("throws if socket.io cannot encode a payload, and sends nothing", async () => {
    const { a, lines, receivedEvents } = await threeServers()
    const cycle: Array<unknown> = []
    cycle.push(cycle)

    for (const payload of [1n, cycle, JSON.parse("[".repeat(20_000) + "]".repeat(20_000))]) {
      expect(() => a.io.emit("chat", payload)).toThrow()
      expect(() => a.io.timeout(1).emit("chat", payload, () => {})).toThrow()
    }
    expect(() => a.io.serverSideEmit("chat", cycle)).toThrow("circular")

    expect(await receivedEvents()).toEqual([[], [], []])
    expect(lines.filter(({ level }) => level === "error")).toEqual([])
  })

  it("logs a payload that exceeds only our limit of depth, and still serves local clients", async () => {
    const { a, lines, receivedEvents } = await threeServers()
    const deep = JSON.parse("[".repeat(200) + "]".repeat(200))

    a.io.emit("chat", deep)
    a.io.serverSideEmit("chat", deep)

    expect(await receivedEvents()).toEqual([[["chat", deep]], [], []])
    expect(lines.filter(({ message }) => /could not send.*cannot be encoded/.test(message))).toHaveLength(2)
  })

  it("sends a broadcast to other servers before the broadcasts that its local listeners make", async () => {
    const { a, receivedEvents } = await threeServers()
    a.socket.onAnyOutgoing((event) => event === "first" && a.io.emit("second"))

    a.io.emit("first")

    expect((await receivedEvents())[1]).toEqual([["first"], ["second"]])
  })

  it("adds no argument to an event if a server has the option connectionStateRecovery", async () => {
    const { a, b, receivedEvents } = await threeServers()
    b.io._opts.connectionStateRecovery = {}

    a.io.emit("news")

    expect((await receivedEvents())[1]).toEqual([["news"]])
  })

  it("keeps namespaces apart, and waits only for the servers that have a namespace", async () => {
    const { a, b, cluster, receivedEvents, settle } = await threeServers()
    a.io.of("/admin")
    const admin = await b.connect("/admin")
    await cluster.advance(1000)

    a.io.of("/admin").emit("secret")

    expect(await settle(a.io.of("/admin").fetchSockets())).toMatchObject([{ id: admin.socket.id }])
    await cluster.until(() => admin.received.length === 1)
    expect(await receivedEvents()).toEqual([[], [], []])
  })

  it("makes the sockets of other servers join, leave and disconnect", async () => {
    const { a, b, cluster } = await threeServers()

    a.io.socketsJoin("room")
    await cluster.until(() => b.socket.rooms.has("room"))
    a.io.socketsLeave("room")
    await cluster.until(() => !b.socket.rooms.has("room"))
    a.io.in(b.socket.id).disconnectSockets()
    await cluster.until(() => b.client.disconnected)
  })

  it("collects the acknowledgements of all clients, or only of the local ones", async () => {
    const { a, b, c, settle } = await threeServers()
    for (const [index, { client }] of [a, b, c].entries()) client.on("ask", (answer) => answer(Buffer.of(index)))

    const answers = await settle(a.io.timeout(timeout).emitWithAck("ask"))

    expect(answers.sort(Buffer.compare)).toEqual([Buffer.of(0), Buffer.of(1), Buffer.of(2)])
    expect(await settle(a.io.local.timeout(timeout).emitWithAck("ask"))).toEqual([Buffer.of(0)])
    expect(await settle(a.io.to("nobody").timeout(timeout).emitWithAck("ask"))).toEqual([])
  })

  it("sends events to the other servers, and collects their answers", async () => {
    const { a, b, c, settle } = await threeServers()
    for (const [index, { io }] of [a, b, c].entries()) io.on("add", (number, answer) => answer(number + index))

    expect((await settle(a.io.serverSideEmitWithAck("add", 10))).sort()).toEqual([11, 12])
  })

  it("fetches the sockets of a server, even if they have more than 1 MiB", async () => {
    const { a, b, settle } = await threeServers()
    for (let count = 0; count < 4; count++) (await b.connect()).socket.data = Buffer.alloc(300_000)

    expect(await settle(a.io.fetchSockets())).toHaveLength(7)
  })

  it("fetches a socket whose data has a Map of timers or a symbol", async () => {
    const { a, b, settle } = await threeServers()
    const timer = setTimeout(() => {}, timeout)
    onTestFinished(() => clearTimeout(timer))
    b.socket.data = { user: "ada", timers: new Map([["typing", timer]]), role: Symbol("admin") }

    const sockets = await settle(a.io.in(b.socket.id).fetchSockets())

    expect(sockets.map(({ data }) => data)).toStrictEqual([{ user: "ada", timers: {} }])
  })

  it("ignores symbols and the elements of a Set in broadcasts, in events for servers, and in their answers", async () => {
    const { a, b, c, receivedEvents, settle } = await threeServers()
    const sent = { set: new Set([1]), field: Symbol("field"), list: [Symbol("element")] }
    const arrived = { set: {}, list: [null] }
    for (const { io } of [b, c]) io.on("echo", (value, answer) => answer([value, sent]))

    a.io.emit("news", sent)
    const answers = await settle(a.io.serverSideEmitWithAck("echo", sent))

    expect(answers).toStrictEqual([[arrived, arrived], [arrived, arrived]])
    expect((await receivedEvents())[1]).toStrictEqual([["news", arrived]])
  })

  it("fetches the other sockets if a client has a hostile handshake", async () => {
    const { a, b, lines, settle } = await threeServers()
    await b.connect("/", { auth: JSON.parse(`{ "deep": ${"[".repeat(200)}${"]".repeat(200)} }`) })
    await b.connect("/", { auth: JSON.parse(`{ "nested": { "__proto__": 1 } }`) })

    expect(await settle(a.io.fetchSockets())).toHaveLength(4)
    expect(lines.filter(({ message }) => message.includes("could not list one of its sockets"))).toHaveLength(1)
  })

  it("logs a broadcast that is too large", async () => {
    const { a, cluster, lines } = await threeServers()

    a.io.to("nobody").emit("file", Buffer.alloc(2 ** 20))

    await cluster.until(() =>
      lines.some(({ level, message }) => level === "error" && message.includes("could not send"))
    )
  })

  it("keeps the order of a burst, and continues after a broadcast that fails", async () => {
    const { a, b, cluster } = await threeServers()
    const numbers = Array.from({ length: 200 }, (_, index) => index)

    for (const number of numbers) {
      a.io.emit("number", number, "x".repeat(1000))
      if (number === 100) a.io.to("nobody").emit("file", Buffer.alloc(2 ** 20))
    }

    await cluster.until(() => b.received.length === numbers.length)
    expect(b.received.map(([, number]) => number)).toEqual(numbers)
  })

  it("completes waiting requests as soon as the membership knows that a server is dead", async () => {
    const { a, b, cluster, settle } = await threeServers()
    for (const { client } of [a, b]) client.on("ask", (answer) => answer("yes"))
    b.io.on("ask", (answer) => answer("yes"))
    // The client of c never answers. So c reports one client, and then dies without its acknowledgement.
    const acknowledgements = a.io.timeout(timeout).emitWithAck("ask")
    await cluster.advance(500)

    await cluster.kill("c")
    const requests = Promise.all([acknowledgements, a.io.fetchSockets(), a.io.serverSideEmitWithAck("ask")])

    const [answers, sockets, serverAnswers] = await settle(requests)
    expect([answers, sockets.length, serverAnswers]).toEqual([["yes", "yes"], 2, ["yes"]])
    expect(await a.io.of("/").adapter.serverCount()).toBe(2)
  })

  it("serves each side of a partition, and delivers the missed broadcasts afterwards", async () => {
    const { a, c, cluster, receivedEvents, settle } = await threeServers()

    await cluster.partition(["c"])
    a.io.emit("during")
    expect(await settle(a.io.fetchSockets())).toHaveLength(2)
    expect(await settle(c.io.fetchSockets())).toHaveLength(1)
    await cluster.heal()

    expect(await receivedEvents()).toEqual([[["during"]], [["during"]], [["during"]]])
    await cluster.until(async () => await a.io.of("/").adapter.serverCount() === 3)
    expect(await settle(a.io.fetchSockets())).toHaveLength(3)
  })

  it("reports a gap after a partition that outlasts the retention", async () => {
    const gaps: Array<string> = []
    const { a, cluster } = await threeServers({ onGap: (namespace) => gaps.push(namespace.name) })

    await cluster.partition(["c"])
    a.io.emit("lost")
    await cluster.advance(scaled(80_000, 120_000))
    await cluster.heal()

    await cluster.until(() => gaps.includes("/"))
  })

  it("fails a request after its timeout", async () => {
    const { a } = await threeServers({ requestsTimeout: 10 })

    // No virtual time passes, so no answer arrives.
    await expect(a.io.fetchSockets()).rejects.toMatchObject({ code: "TimedOut" })
  })

  it("no longer waits for a server that has closed", async () => {
    const { a, c, settle } = await threeServers()

    await c.io.close()

    expect(await settle(a.io.fetchSockets())).toHaveLength(2)
  })
})

describe("a namespace that socket.io has removed after its last socket", () => {
  const startRoom = async () => {
    const { a, b, ...rest } = await threeServers({ requestsTimeout: 10_000 })
    for (const { io } of [a, b]) io.of(/^\/room/)
    const [last, remote] = [await a.connect("/room"), await b.connect("/room")]
    await rest.cluster.advance(1000)
    return { ...rest, last: last.socket, remote: remote.socket }
  }

  it("answers fetchSockets in the disconnect listener", async () => {
    const { last, remote, settle } = await startRoom()
    const sockets = new Promise((resolve) => last.on("disconnect", () => resolve(last.nsp.fetchSockets())))

    last.disconnect()

    expect(await settle(sockets)).toMatchObject([{ id: remote.id }])
  })

  it("completes a request that had begun before", async () => {
    const { last, remote, settle } = await startRoom()
    remote.nsp.on("ping", (answer) => answer("pong"))
    const answers = last.nsp.serverSideEmitWithAck("ping")

    last.disconnect()

    expect(await settle(answers)).toEqual(["pong"])
  })

  it("does not wait for a server that goes", async () => {
    const { cluster, last, settle } = await startRoom()
    last.disconnect()
    const answers = last.nsp.serverSideEmitWithAck("never answered")

    await cluster.crash("b")

    expect(await settle(answers)).toEqual([])
  })
})

describe("the start of the socket.io adapter", () => {
  it("needs no call of init, which socket.io makes only since version 4.8.2", async () => {
    const { a, b, cluster } = await threeNodes()
    class WithoutInit extends createAdapter(b) {
      override init(): void {}
    }
    const sender = new Server({ adapter: createAdapter(a) })
    const received: Array<string> = []
    new Server({ adapter: WithoutInit }).on("news", (text) => received.push(text))

    await cluster.advance(1000)
    sender.serverSideEmit("news", "hello")
    await cluster.advance(1000)

    expect(received).toEqual(["hello"])
  })

  it("does not throw after the node has closed, because any client can create a dynamic namespace", async () => {
    const { a, lines } = await threeNodes()
    const io = new Server({ adapter: createAdapter(a) })
    await a.close()

    io.of("/late")

    expect(lines.at(-1)).toMatchObject({ level: "error", message: expect.stringContaining("/late") })
  })
})
