/** A Fastify application whose processes share a chat, a flag, a rate limit and a cron job. */
import type { GossipNode } from "@effect-gossip/promises"
import { createStore } from "@effect-gossip/promises/fastify-rate-limit"
import { createAdapter } from "@effect-gossip/promises/socket.io"
import rateLimit from "@fastify/rate-limit"
import Fastify, { type FastifyServerOptions } from "fastify"
import { readFile } from "node:fs/promises"
import { Server } from "socket.io"
import { z } from "zod"

/** The shared maps of this application. The node must know their names when it joins. */
export const maps = ["flags", "jobs"]

const Message = z.object({ user: z.string().trim().min(1).max(30), text: z.string().trim().min(1).max(500) })
const FlagUpdate = z.object({ enabled: z.boolean() })
const JobRun = z.object({ process: z.string(), scheduledAt: z.iso.datetime() })

/** One process's view of the cluster. After each change, the process sends its status to the connected pages. */
export interface Status {
  readonly process: string
  readonly pid: number
  members: Array<string>
  partyMode: boolean
  lastRun: z.infer<typeof JobRun> | undefined
}

const files = [
  { url: "/", name: "index.html", type: "text/html" },
  { url: "/icon.svg", name: "icon.svg", type: "image/svg+xml" },
  { url: "/page.css", name: "page.css", type: "text/css" },
  { url: "/page.js", name: "page.js", type: "text/javascript" }
]

/** Builds the application on a node from `join`, or on a simulated one. Close the application before its node. */
export const buildApp = async (node: GossipNode, options: FastifyServerOptions = {}) => {
  const app = Fastify(options)
  const flags = node.map("flags", { schema: z.boolean() })
  const jobs = node.map("jobs", { schema: JobRun })

  // The chat. With the adapter, `io.emit` reaches the clients of all processes.

  const io = new Server(app.server, {
    adapter: createAdapter(node, { onGap: (namespace) => namespace.local.emit("gap") }),
    // Allow only WebSockets, because long polling needs a load balancer with sticky sessions.
    transports: ["websocket"]
  })

  io.on("connection", (socket) => {
    socket.on("say", (input: unknown, acknowledge: unknown) => {
      const message = Message.safeParse(input)
      if (message.success) io.emit("message", { ...message.data, process: node.name })
      // A client chooses all arguments of an event, so even the callback can be missing.
      if (typeof acknowledge === "function") acknowledge({ accepted: message.success })
    })
  })

  // The flag. Each process has a full copy of the map.

  app.put("/flags/party-mode", async (request, reply) => {
    const update = FlagUpdate.safeParse(request.body)
    if (!update.success) return reply.code(400).send({ message: z.prettifyError(update.error) })
    await flags.set("party-mode", update.data.enabled)
    return reply.code(204).send()
  })

  // The rate limit. With `createStore`, all processes count the requests of a client together.

  await app.register(rateLimit, { global: false, store: createStore(node) })

  app.post("/coffee", { config: { rateLimit: { max: 5, timeWindow: "1 minute" } } }, async () => ({
    servedBy: node.name
  }))

  // The job. All processes schedule it, and one of them runs it.

  const job = await node.cron("report", "*/5 * * * * *", async ({ scheduledAt }) => {
    await jobs.set("report", { process: node.name, scheduledAt: scheduledAt.toISOString() })
  })

  // The status. Every process learns of each change from its own node. So a process tells only its own clients, with
  // `io.local`.

  const status: Status = { process: node.name, pid: process.pid, members: [], partyMode: false, lastRun: undefined }

  const subscriptions = [
    node.onMembers((members) => {
      status.members = members.map((member) => member.name)
      io.local.emit("status", status)
    }),
    flags.subscribe(async () => {
      status.partyMode = await flags.get("party-mode") ?? false
      io.local.emit("status", status)
    }),
    jobs.subscribe(async () => {
      status.lastRun = await jobs.get("report")
      io.local.emit("status", status)
    })
  ]

  io.on("connection", (socket) => socket.emit("status", status))
  app.get("/status", async () => status)

  // The page, and the routes for a load balancer and for Prometheus.

  for (const { name, type, url } of files) {
    const content = await readFile(new URL(`public/${name}`, import.meta.url), "utf8")
    const headers = { "content-type": `${type}; charset=utf-8`, "content-security-policy": "default-src 'self'" }
    app.get(url, (_request, reply) => reply.headers(headers).send(content))
  }

  app.get("/ready", (_request, reply) => {
    const readiness = node.readiness()
    return reply.code(readiness.ready ? 200 : 503).send(readiness)
  })

  // The shutdown. Fastify runs `preClose`, waits for the running requests, and then runs `onClose`.

  // End the WebSockets first, because the HTTP server would wait for them forever. The pages then reconnect by
  // themselves, which they would not do after `io.disconnectSockets()`.
  app.addHook("preClose", async () => {
    io.engine.close()
  })

  app.addHook("onClose", async () => {
    for (const unsubscribe of subscriptions) unsubscribe()
    await io.close()
    await job.stop()
  })

  return app
}
